package io.quorate.storage.service.metrics;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.proto.frame.NodeTimes;
import io.quorate.runtime.metrics.LineLimiter;
import io.quorate.storage.data.group.EntryObserver;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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

  private static final int KEPT_STALLS = 64;

  private record Stall(long startNanos, long endNanos) {}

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

  private final LongSupplier slowMs;
  private final LongSupplier pausedMs;
  private final LongSupplier nanoTime;
  private final LineLimiter writeLines;
  private final LineLimiter syncLines;
  private final Map<Cause, Counter> counts = new EnumMap<>(Cause.class);
  private final Deque<Stall> stalls = new ArrayDeque<>();
  private volatile long pausedMsAtSyncStart;

  /**
   * @param slowMs writes and syncs that take at least this long are reported; 0: none
   */
  public SlowWrites(LongSupplier slowMs, MeterRegistry registry) {
    this(slowMs, registry, new CollectorPauses()::totalMs, System::nanoTime);
  }

  /**
   * @param pausedMs the total time for which garbage collections have paused the process
   */
  SlowWrites(
      LongSupplier slowMs, MeterRegistry registry, LongSupplier pausedMs, LongSupplier nanoTime) {
    this.slowMs = slowMs;
    this.pausedMs = pausedMs;
    this.nanoTime = nanoTime;
    this.writeLines = new LineLimiter(nanoTime);
    this.syncLines = new LineLimiter(nanoTime);
    for (Cause cause : Cause.values()) {
      counts.put(
          cause,
          Counter.builder("quorate_slow_writes")
              .description(
                  "Operations in applied log entries that took longer than log.slow_write_ms at this leader")
              .tag("waited_for", cause.label())
              .register(registry));
    }
  }

  /** Records the start of a sync of the Raft log. Syncs don't overlap. */
  public void syncStarts() {
    pausedMsAtSyncStart = pausedMs.getAsLong();
  }

  /** Records a sync that has just ended. */
  public void synced(long nanos) {
    long ms = NANOSECONDS.toMillis(nanos);
    if (ms >= thresholdMs() / STALL_DIVISOR) {
      long nowNanos = nanoTime.getAsLong();
      keep(new Stall(nowNanos - nanos, nowNanos));
    }
    if (ms >= thresholdMs()) {
      long gcMs = Math.min(ms, pausedMs.getAsLong() - pausedMsAtSyncStart);
      syncLines.write(
          skipped -> LOG.warn("slow log sync ms={} gc_ms={} skipped={}", ms, gcMs, skipped));
    }
  }

  private synchronized void keep(Stall stall) {
    if (stalls.size() == KEPT_STALLS) {
      stalls.removeFirst();
    }
    stalls.addLast(stall);
  }

  /**
   * How long this node's disk stalled between an entry's proposal and its commit. A stall that
   * outlasted the commit did not delay it, because the followers were a quorum without this node.
   */
  private synchronized long stalledMs(long proposedNanos, long loggedMicros) {
    long nanos = 0;
    for (Stall stall : stalls) {
      long end = stall.endNanos() - proposedNanos;
      // The entry reads the clock a moment later than this class, hence the extra millisecond.
      if (end > 0 && NANOSECONDS.toMillis(end) <= loggedMicros / 1_000 + 1) {
        nanos += end - Math.max(0, stall.startNanos() - proposedNanos);
      }
    }
    return NANOSECONDS.toMillis(nanos);
  }

  @Override
  public Observation proposed() {
    long pausedBefore = pausedMs.getAsLong();
    long proposedNanos = nanoTime.getAsLong();
    return (groupId, operations, bytes, times) -> {
      if (times.totalMicros() / 1_000 >= thresholdMs()) {
        long syncMs = stalledMs(proposedNanos, times.loggedMicros());
        long gcMs = pausedMs.getAsLong() - pausedBefore;
        report(
            groupId, operations, bytes, times.totalMicros() / 1_000, Waits.of(times, syncMs, gcMs));
      }
    };
  }

  private void report(String groupId, int operations, long bytes, long ms, Waits waits) {
    Cause cause = waits.cause();
    Objects.requireNonNull(counts.get(cause)).increment(operations);
    writeLines.write(skipped ->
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

  private long thresholdMs() {
    long ms = slowMs.getAsLong();
    return ms == 0 ? Long.MAX_VALUE : ms;
  }
}
