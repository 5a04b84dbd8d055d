package io.quorate.runtime.clock;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster time at one server: the median of the voters' wall clocks, carried forward by the
 * monotonic clock.
 *
 * <p>It is the server's own wall clock while that agrees with the median. A step of a minority's
 * clocks has no effect. A step of the median, as in a cluster of one node, is followed only when it
 * has lasted a minute, and the {@link FormerTimes} then widen the bounds of each reading.
 *
 * <p>Thread-safe. Readings take no lock.
 */
public final class ClusterClock {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterClock.class);

  /** A smaller difference is drift, which is followed at once. */
  static final long STEP_MS = 2_000;

  /**
   * How far the own wall clock may be from the median and still be used. Two servers then agree
   * within twice this time, which reads of a past time rely on.
   */
  public static final long TOLERANCE_MS = 250;

  public static final long HOLD_MS = 60_000;

  /** A time that a process held possible, and for how much longer. */
  public record Saved(long timeMs, long leftMs) {}

  /**
   * @param doubt spans the other offsets that may be right
   */
  private record State(
      long offsetMs, boolean followsOwn, Optional<ClockOffset> doubt, boolean hasMajority) {}

  private record PendingJump(long offsetMs, long sinceMs) {}

  private final LongSupplier wallMs;
  private final LongSupplier monotonicMs;
  private final FormerTimes former = new FormerTimes();
  private volatile @Nullable PendingJump pending;
  private volatile boolean isSet;
  private volatile long skewMs;
  private volatile State state;

  /**
   * @param saved what {@link #save} returned in the server's previous process
   */
  public ClusterClock(LongSupplier wallMs, LongSupplier monotonicMs, List<Saved> saved) {
    this.wallMs = wallMs;
    this.monotonicMs = monotonicMs;
    long atMs = monotonicMs.getAsLong();
    saved.forEach(time -> former.load(time, atMs));
    this.state = new State(wallMs.getAsLong() - atMs, true, span(former.offsets()), false);
  }

  /** Creates the clock of a server that keeps no state. */
  public static ClusterClock ofSystem() {
    return new ClusterClock(
        System::currentTimeMillis,
        () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
        List.of());
  }

  long monotonicMs() {
    return monotonicMs.getAsLong();
  }

  public long nowMs() {
    return nowMs(state, monotonicMs.getAsLong());
  }

  /**
   * The time for checks of tokens, which follows a step of the majority at once. Gateways issue
   * tokens by their wall clocks, also in the first minute after the machines have slept.
   */
  public long tokenTimeMs() {
    PendingJump jump = pending;
    return jump == null ? nowMs() : monotonicMs.getAsLong() + jump.offsetMs();
  }

  /**
   * How far this server's wall clock was ahead at the last reading of a majority; negative if
   * behind.
   */
  public long skewMs() {
    return skewMs;
  }

  /** The largest step that was followed and is still in doubt; negative if back, 0 if none. */
  public synchronized long doubtedStepMs() {
    return isSet ? former.largestStepMs(state.offsetMs()) : 0;
  }

  private long nowMs(State known, long atMs) {
    long ownMs = wallMs.getAsLong();
    long carriedMs = atMs + known.offsetMs();
    return known.followsOwn() && Math.abs(ownMs - carriedMs) <= TOLERANCE_MS ? ownMs : carriedMs;
  }

  public ClusterTime time() {
    State known = state;
    long atMs = monotonicMs.getAsLong();
    long nowMs = nowMs(known, atMs);
    ClockOffset doubt = known.doubt().orElseGet(() -> ClockOffset.of(nowMs, atMs, atMs));
    return new ClusterTime(
        known.hasMajority() ? Math.min(nowMs, atMs + doubt.leastMs()) : 0,
        nowMs,
        Math.max(nowMs, atMs + doubt.mostMs()));
  }

  /** Whether a majority has determined the time since this process started. */
  public boolean isSet() {
    return isSet;
  }

  /**
   * Whether the time is this server's wall clock, beyond doubt, and that clock has not moved by
   * more than this since the last round.
   */
  boolean isSteady(long toleranceMs) {
    State known = state;
    return isSet
        && known.followsOwn()
        && known.doubt().isEmpty()
        && Math.abs(wallMs.getAsLong() - monotonicMs() - known.offsetMs()) <= toleranceMs;
  }

  /** Takes one round of readings of the voters' clocks. */
  public synchronized void observe(List<ClockOffset> heard, int voters) {
    ClockOffset median = ClockOffset.median(heard, voters).orElse(null);
    if (median == null) {
      return;
    }
    long atMs = monotonicMs.getAsLong();
    long ownMs = wallMs.getAsLong() - atMs;
    former.expire(atMs);
    long offsetMs = isSet ? next(median, atMs) : first(median, ownMs, voters);
    // The margin keeps a clock that is at the limit from being taken and dropped in turn.
    long limitMs = state.followsOwn() ? TOLERANCE_MS : TOLERANCE_MS / 2;
    boolean followsOwn =
        Math.abs(ownMs - offsetMs) <= limitMs
            && (pending != null || median.distanceMs(ownMs) <= limitMs);
    if (followsOwn && !state.followsOwn()) {
      LOG.info("wall clock agrees with the cluster time again");
    } else if (!followsOwn && state.followsOwn()) {
      LOG.warn(
          "wall clock differs from the cluster time, ignoring it ahead_ms={}", ownMs - offsetMs);
    }
    skewMs = ownMs - (followsOwn ? median.nearest(ownMs) : offsetMs);
    LongStream unsettled =
        isSet && pending == null
            ? LongStream.empty()
            : LongStream.of(median.leastMs(), median.mostMs());
    state =
        new State(
            followsOwn ? ownMs : offsetMs,
            followsOwn,
            span(LongStream.concat(former.offsets(), unsettled)),
            true);
  }

  private long first(ClockOffset median, long ownMs, int voters) {
    long offsetMs = median.nearest(ownMs);
    if (median.mostMs() - median.leastMs() <= STEP_MS) {
      isSet = true;
      // Several clocks can vouch for a long downtime, but not for a time before the last run.
      if (!former.returnTo(offsetMs) && voters > 1) {
        former.dropBelow(offsetMs);
      }
    }
    return offsetMs;
  }

  private long next(ClockOffset median, long atMs) {
    long currentMs = state.offsetMs();
    long wantedMs = median.nearest(currentMs);
    if (Math.abs(wantedMs - currentMs) > STEP_MS) {
      if (pending == null || median.distanceMs(pending.offsetMs()) > STEP_MS) {
        pending = new PendingJump(wantedMs, atMs);
      }
      if (atMs - pending.sinceMs() < HOLD_MS && !former.contains(wantedMs)) {
        return currentMs;
      }
      LOG.warn(
          "cluster time follows a step of the majority's clocks step_ms={}", wantedMs - currentMs);
      former.stepped(currentMs, wantedMs, atMs);
    }
    pending = null;
    return wantedMs;
  }

  private static Optional<ClockOffset> span(LongStream offsets) {
    LongSummaryStatistics all = offsets.summaryStatistics();
    return all.getCount() == 0
        ? Optional.empty()
        : Optional.of(new ClockOffset(all.getMin(), all.getMax()));
  }

  /** What the next process needs to notice that it starts with another time. */
  public synchronized List<Saved> save() {
    return Stream.concat(
            former.save(monotonicMs.getAsLong()),
            Stream.of(new Saved(nowMs(), FormerTimes.DOUBT_MS)))
        .toList();
  }
}
