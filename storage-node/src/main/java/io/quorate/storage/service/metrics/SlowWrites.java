package io.quorate.storage.service.metrics;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.proto.frame.NodeTimes;
import io.quorate.proto.metrics.LineLimiter;
import io.quorate.storage.data.group.EntryObserver;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and counts slow writes with what they waited for, and logs slow syncs of the Raft log.
 *
 * <p>A leader does not know why its followers are late, so each node also reports its own syncs.
 * Thread-safe.
 */
public final class SlowWrites implements EntryObserver {
  private static final Logger LOG = LoggerFactory.getLogger(SlowWrites.class);

  /**
   * A busy node syncs all the time, so the sum of all syncs would explain any delay. Only a sync
   * that takes this part of the threshold counts as a stall.
   */
  private static final int STALL_DIVISOR = 4;

  private enum Cause {
    GC,
    QUEUE,
    SYNC,
    QUORUM,
    APPLY;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private record Waits(long queueMs, long syncMs, long quorumMs, long applyMs, long gcMs) {
    static Waits of(NodeTimes times, long stalledMs, long gcMs) {
      long logMs = times.loggedMicros() / 1_000;
      long syncMs = Math.min(stalledMs, logMs);
      return new Waits(
          times.queuedMicros() / 1_000,
          syncMs,
          logMs - syncMs,
          times.appliedMicros() / 1_000,
          gcMs);
    }

    Cause cause() {
      long longestMs = Math.max(Math.max(queueMs, syncMs), Math.max(quorumMs, applyMs));
      // A pause is not a step of its own: it lengthens the step that it interrupts.
      if (2 * gcMs >= longestMs) {
        return Cause.GC;
      } else if (queueMs == longestMs) {
        return Cause.QUEUE;
      } else if (syncMs == longestMs) {
        return Cause.SYNC;
      }
      return quorumMs == longestMs ? Cause.QUORUM : Cause.APPLY;
    }
  }

  private final long slowMs;
  private final LongSupplier pausedMs;
  private final LineLimiter writeLines;
  private final LineLimiter syncLines;
  private final Map<Cause, Counter> counts = new EnumMap<>(Cause.class);
  private final AtomicLong stalledMs = new AtomicLong();
  private final AtomicLong pausedMsAtLastSync;

  /**
   * @param slowMs writes and syncs that take at least this long are reported; 0: none
   */
  public SlowWrites(long slowMs, MeterRegistry registry) {
    this(slowMs, registry, new CollectorPauses()::totalMs, System::nanoTime);
  }

  /**
   * @param pausedMs the total time for which garbage collections have paused the process
   */
  SlowWrites(long slowMs, MeterRegistry registry, LongSupplier pausedMs, LongSupplier nanoTime) {
    this.slowMs = slowMs == 0 ? Long.MAX_VALUE : slowMs;
    this.pausedMs = pausedMs;
    this.pausedMsAtLastSync = new AtomicLong(pausedMs.getAsLong());
    this.writeLines = new LineLimiter(nanoTime);
    this.syncLines = new LineLimiter(nanoTime);
    for (Cause cause : Cause.values()) {
      counts.put(
          cause,
          Counter.builder("quorate_slow_writes")
              .description("Writes that took longer than log.slow_write_ms at this leader")
              .tag("waited_for", cause.label())
              .register(registry));
    }
  }

  /** Records a sync of the Raft log that has just ended. */
  public void synced(long nanos) {
    long ms = NANOSECONDS.toMillis(nanos);
    long paused = pausedMs.getAsLong();
    long gcMs = Math.min(ms, paused - pausedMsAtLastSync.getAndSet(paused));
    if (ms >= slowMs / STALL_DIVISOR) {
      stalledMs.addAndGet(ms);
    }
    if (ms >= slowMs) {
      syncLines.write(
          skipped -> LOG.warn("slow log sync ms={} gc_ms={} skipped={}", ms, gcMs, skipped));
    }
  }

  @Override
  public Observation proposed() {
    long stalledBefore = stalledMs.get();
    long pausedBefore = pausedMs.getAsLong();
    return (groupId, operations, bytes, times) -> {
      if (times.totalMicros() / 1_000 >= slowMs) {
        long syncMs = stalledMs.get() - stalledBefore;
        long gcMs = pausedMs.getAsLong() - pausedBefore;
        report(
            groupId, operations, bytes, times.totalMicros() / 1_000, Waits.of(times, syncMs, gcMs));
      }
    };
  }

  private void report(String groupId, int operations, long bytes, long ms, Waits waits) {
    Cause cause = waits.cause();
    Objects.requireNonNull(counts.get(cause)).increment(operations);
    writeLines.write(
        skipped ->
            LOG.warn(
                "slow write group={} waited_for={} operations={} bytes={} ms={} queue_ms={}"
                    + " sync_ms={} quorum_ms={} apply_ms={} gc_ms={} skipped={}",
                groupId,
                cause.label(),
                operations,
                bytes,
                ms,
                waits.queueMs(),
                waits.syncMs(),
                waits.quorumMs(),
                waits.applyMs(),
                waits.gcMs(),
                skipped));
  }
}
