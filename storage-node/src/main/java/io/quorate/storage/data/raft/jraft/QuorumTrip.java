package io.quorate.storage.data.raft.jraft;

import io.quorate.runtime.pipeline.MinRoundTrip;
import java.util.HashMap;
import java.util.Map;

/**
 * Estimates the round trip from a leader to its nearest quorum, from the replies of its voters.
 * Only batching and pacing depend on it. Thread-safe.
 */
final class QuorumTrip {
  /** A voter that is silent for this long is no part of the quorum. */
  private static final long SILENCE_NANOS = 5_000_000_000L;

  private static final long UPDATE_NANOS = 100_000_000;

  private static final class Voter {
    final MinRoundTrip trip = new MinRoundTrip();
    long heardNanos;
  }

  // Guarded by this.
  private final Map<String, Voter> voters = new HashMap<>();

  private volatile long updatedNanos;
  private volatile long estimateNanos;

  synchronized void replied(String nodeId, long sentNanos, long nowNanos) {
    boolean isDue = voters.isEmpty() || nowNanos - updatedNanos >= UPDATE_NANOS;
    Voter voter = voters.computeIfAbsent(nodeId, id -> new Voter());
    voter.trip.add(nowNanos - sentNanos, nowNanos);
    voter.heardNanos = nowNanos;
    if (isDue) {
      voters.values().removeIf(each -> nowNanos - each.heardNanos > SILENCE_NANOS);
      long[] trips =
          voters.values().stream().mapToLong(each -> each.trip.nanos()).sorted().toArray();
      // The leader and the nearer half of its followers are a majority.
      estimateNanos = trips[(trips.length - 1) / 2];
      updatedNanos = nowNanos;
    }
  }

  /** The estimate; 0 without recent replies. */
  long nanos(long nowNanos) {
    return nowNanos - updatedNanos > SILENCE_NANOS ? 0 : estimateNanos;
  }
}
