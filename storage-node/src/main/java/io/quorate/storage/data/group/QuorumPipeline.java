package io.quorate.storage.data.group;

import io.quorate.runtime.pipeline.Pipeline;
import io.quorate.storage.data.raft.RaftReplica;
import java.util.concurrent.TimeUnit;

/**
 * The {@link Pipeline} of a leader's entries, or of its read rounds, with its timer. Used under its
 * owner's lock.
 */
final class QuorumPipeline {
  private final Pipeline pipeline = new Pipeline();
  private final RaftReplica replica;
  private final GroupClock clock;
  private final Runnable retry;
  private volatile boolean isRetryScheduled;

  /**
   * @param retry runs on the timer's thread, when a batch that was too early may leave
   */
  QuorumPipeline(RaftReplica replica, GroupClock clock, Runnable retry) {
    this.replica = replica;
    this.clock = clock;
    this.retry = retry;
  }

  int depth() {
    return Pipeline.depth(replica.quorumTripNanos());
  }

  /** Whether a further batch may leave now. Schedules the retry if it is only too early. */
  boolean admits(int inFlight) {
    long waitNanos = pipeline.waitNanos(inFlight, replica.quorumTripNanos(), clock.nanoTime());
    // Rounding down lets frames pass that a gateway has already spaced.
    long waitMs = TimeUnit.NANOSECONDS.toMillis(waitNanos);
    if (waitMs > 0 && waitNanos != Pipeline.FULL && !isRetryScheduled) {
      isRetryScheduled = true;
      clock.timer().after(waitMs, this::due);
    }
    return waitMs == 0;
  }

  private void due() {
    isRetryScheduled = false;
    retry.run();
  }

  void sent() {
    pipeline.sent(clock.nanoTime());
  }
}
