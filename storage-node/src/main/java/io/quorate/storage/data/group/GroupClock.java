package io.quorate.storage.data.group;

import io.quorate.runtime.clock.ClusterClock;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.data.mvcc.Position;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The group time: the clock by which a group's keys and leases expire.
 *
 * <p>Nothing may expire early, and wall clocks jump. So the leader's wall clock counts only for a
 * group without entries. After that, each leader resumes from the timestamp of the last applied
 * entry, adds the {@link ElapsedTime} since then, and advances it by its monotonic clock. The time
 * is paused while there is no leader, and for the first election timeout of each leader. Lease
 * holders cannot reach a leader then, so their leases last that much longer.
 *
 * <p>Thread-safe. Only a leader can issue timestamps.
 */
public final class GroupClock {
  private final long electionTimeoutMs;
  private final LongSupplier wallClockMs;
  private final Supplier<ClusterTime> clusterTime;
  private final LongSupplier nanoTime;
  private final TaskTimer timer;
  private final ElapsedTime elapsed = new ElapsedTime();
  private volatile @Nullable Leadership leadership;

  /** The group time and the monotonic time at the start of a leadership term. */
  private record Leadership(long term, long baseMs, long startedNanos) {}

  /**
   * A timestamp in group time.
   *
   * @param term the term in which this replica leads; the timestamp is valid in that term only
   */
  record Stamp(long term, long ms) {}

  private static final Stamp NONE = new Stamp(0, 0);

  /**
   * Creates a clock that is stopped until this replica first becomes leader.
   *
   * @param wallClockMs Unix time
   * @param nanoTime monotonic time
   */
  public GroupClock(long electionTimeoutMs, LongSupplier wallClockMs, LongSupplier nanoTime) {
    this(electionTimeoutMs, wallClockMs, nanoTime, TaskTimer.SYSTEM);
  }

  /** As the other constructor, with a timer that runs by {@code nanoTime}. */
  public GroupClock(
      long electionTimeoutMs, LongSupplier wallClockMs, LongSupplier nanoTime, TaskTimer timer) {
    this(
        electionTimeoutMs,
        wallClockMs,
        () -> ClusterTime.exactly(wallClockMs.getAsLong()),
        nanoTime,
        timer);
  }

  /** Creates a clock whose Unix time is the cluster time. */
  public GroupClock(long electionTimeoutMs, ClusterClock cluster) {
    this(electionTimeoutMs, cluster::nowMs, cluster::time, System::nanoTime, TaskTimer.SYSTEM);
  }

  private GroupClock(
      long electionTimeoutMs,
      LongSupplier wallClockMs,
      Supplier<ClusterTime> clusterTime,
      LongSupplier nanoTime,
      TaskTimer timer) {
    this.clusterTime = clusterTime;
    this.timer = timer;
    this.electionTimeoutMs = electionTimeoutMs;
    this.wallClockMs = wallClockMs;
    this.nanoTime = nanoTime;
  }

  /**
   * Starts the clock when this replica becomes leader.
   *
   * @param lastStampMs the timestamp of the last applied entry, 0 when there is none
   */
  void started(long term, long lastStampMs) {
    // A follower can take an election timeout to notice that its leader is gone.
    long ledMs = Math.max(0, elapsed.ms() - electionTimeoutMs);
    long baseMs = lastStampMs == 0 ? wallClockMs.getAsLong() : lastStampMs + ledMs;
    leadership = new Leadership(term, baseMs, nanoTime.getAsLong());
  }

  /** To be called whenever this replica has applied entries, or loaded a snapshot. */
  void applied() {
    elapsed.applied(nanoTime.getAsLong());
  }

  void sample(boolean hasLeader) {
    elapsed.sample(hasLeader, nanoTime.getAsLong());
  }

  void stopped() {
    leadership = null;
  }

  /** Monotonic time; also for measurements outside the replicated state, such as latencies. */
  public long nanoTime() {
    return nanoTime.getAsLong();
  }

  /** Unix time, for time marks; positive. Nothing expires by it. */
  public long wallMs() {
    return Math.max(1, wallClockMs.getAsLong());
  }

  /** Unix time with its bounds, for decisions by age. */
  public ClusterTime clusterTime() {
    return clusterTime.get();
  }

  public TaskTimer timer() {
    return timer;
  }

  boolean isLeading() {
    return leadership != null;
  }

  /** The timestamp for an entry proposed now; term 0 when this replica is not the leader. */
  Stamp now() {
    Leadership present = leadership;
    return present == null
        ? NONE
        : new Stamp(present.term(), present.baseMs() + Math.max(0, runningMs(present)));
  }

  /** This replica's best estimate of the group time, for the remaining TTLs in read results. */
  long nowMs(Position position) {
    return Math.max(position.stampMs(), now().ms());
  }

  /** The delay until that group time, 0 when it has passed. */
  long delayMsUntil(long ms) {
    Leadership present = leadership;
    return present == null ? 0 : Math.max(0, ms - present.baseMs() - runningMs(present));
  }

  /** Negative while the clock is paused. */
  private long runningMs(Leadership present) {
    long elapsedNanos = nanoTime.getAsLong() - present.startedNanos();
    return TimeUnit.NANOSECONDS.toMillis(elapsedNanos) - electionTimeoutMs;
  }
}
