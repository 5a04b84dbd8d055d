package io.quorate.storage.platform.throttle;

import io.quorate.internal.v1.JobPriority;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Paces background work, such as snapshots, backups and restores, while the node serves requests.
 * The work calls the throttle after each piece, and the throttle pauses the calling thread.
 *
 * <p>At normal priority, a piece and its pause together take {@link #STRETCH} times the piece's CPU
 * time. The work needs at least that CPU time on an idle machine, so pauses never slow it down by
 * more than this factor. Time that the thread has spent waiting for a core, the disk or replicas
 * counts towards the pause. For example, a piece that needs 4 ms of CPU time is followed by a pause
 * of 6 ms if it took 4 ms, and by no pause if a busy machine made it take 10 ms. A restore follows
 * a {@link DutyCycle} instead.
 *
 * <p>Thread-safe. Each thread is paced by itself.
 */
public final class BackgroundThrottle {
  /** Below the promised factor of 3, because work needs more CPU time on cores that it shares. */
  private static final double STRETCH = 2.5;

  /** At low priority, a piece and its pause take this many times the piece's elapsed time. */
  private static final int LOW_STRETCH = 5;

  /** While cores are free, work is slowed down only to this rate, which protects the disk. */
  private static final double GENTLE_BYTES_PER_NANO = (64 << 20) / 1e9;

  /** Files are written at least this many times as fast as the log grows, or it would pile up. */
  private static final int AHEAD_OF_LOG = 2;

  /**
   * Bounds a pause, and the waiting time that is credited to later pieces. The thread may have been
   * idle, or busy with other work, since its last call.
   */
  private static final long MAX_BALANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final NodeLoad load;
  private final WorkClock clock;
  private final ThreadLocal<Account> accounts;
  private final DutyCycle cycle;
  private final ByteLimit limit;
  private final Supplier<JobPriority> priority;

  /** What a piece of work did, which decides how it is paced at normal priority. */
  private enum Piece {
    LOCAL,
    FILE_BLOCK,
    REPLICATED
  }

  /** A thread's clocks at the end of its last piece, and the pause that it owes or has in hand. */
  private static final class Account {
    long nanos;
    long cpuNanos;
    long owedNanos;

    Account(WorkClock clock) {
      nanos = clock.nanoTime();
      cpuNanos = clock.threadCpuNanos();
    }
  }

  /** Creates a node's throttle, which has normal priority and no limit in bytes. */
  public BackgroundThrottle(NodeLoad load, WorkClock clock) {
    this(
        load,
        clock,
        ThreadLocal.withInitial(() -> new Account(clock)),
        new DutyCycle(load, clock),
        new ByteLimit(() -> 0),
        () -> JobPriority.JOB_PRIORITY_NORMAL);
  }

  private BackgroundThrottle(
      NodeLoad load,
      WorkClock clock,
      ThreadLocal<Account> accounts,
      DutyCycle cycle,
      ByteLimit limit,
      Supplier<JobPriority> priority) {
    this.load = load;
    this.clock = clock;
    this.accounts = accounts;
    this.cycle = cycle;
    this.limit = limit;
    this.priority = priority;
  }

  /** Returns a throttle that never pauses. */
  public static BackgroundThrottle unlimited() {
    return new BackgroundThrottle(new NodeLoad(() -> 0, () -> 0, () -> 0, 1), WorkClock.SYSTEM);
  }

  /**
   * Returns a throttle that also keeps to a rate, at any load and any priority.
   *
   * @param bytesPerSecond 0: no limit
   */
  public BackgroundThrottle limitedTo(LongSupplier bytesPerSecond) {
    ByteLimit rate = new ByteLimit(bytesPerSecond);
    return new BackgroundThrottle(load, clock, accounts, cycle, rate, priority);
  }

  /** Returns a throttle that reads its priority after each piece. It shares this one's limit. */
  public BackgroundThrottle withPriority(Supplier<JobPriority> current) {
    return new BackgroundThrottle(load, clock, accounts, cycle, limit, current);
  }

  /**
   * Ends a piece of work that has moved the given bytes, and pauses if requests need that.
   *
   * @throws CancellationException as soon as {@code cancelled} returns true
   */
  public void pass(int bytes, BooleanSupplier cancelled) {
    pace(bytes, Piece.LOCAL, cancelled);
  }

  /**
   * Ends a block of a snapshot or a backup. Unlike {@link #pass}, it shortens the pause at normal
   * priority as far as is needed to write the file faster than the node's log grows.
   */
  public void passBlock(int bytes, BooleanSupplier cancelled) {
    pace(bytes, Piece.FILE_BLOCK, cancelled);
  }

  /**
   * Ends a piece of a restore, most of whose work is done by the replicas. Unlike {@link #pass}, it
   * follows the {@link DutyCycle} at normal priority.
   */
  public void passReplicated(int bytes, BooleanSupplier cancelled) {
    pace(bytes, Piece.REPLICATED, cancelled);
  }

  /** Whether the work should use small batches, which delay requests less but take longer. */
  public boolean isGivingWay() {
    return priority.get() == JobPriority.JOB_PRIORITY_LOW
        && load.at(clock.nanoTime()).servesRequests();
  }

  private void pace(int bytes, Piece piece, BooleanSupplier cancelled) {
    Account account = accounts.get();
    long nowNanos = clock.nanoTime();
    long elapsedNanos = nowNanos - account.nanos;
    long cpuNanos = clock.threadCpuNanos() - account.cpuNanos;
    account.cpuNanos += cpuNanos;
    load.addBackgroundCpu(cpuNanos);
    NodeLoad.Sample now = load.at(nowNanos);
    JobPriority current = priority.get();
    if (!now.servesRequests() || current == JobPriority.JOB_PRIORITY_HIGH) {
      account.owedNanos = 0;
    } else if (current == JobPriority.JOB_PRIORITY_LOW) {
      account.owedNanos = bounded((LOW_STRETCH - 1) * elapsedNanos);
    } else if (piece == Piece.REPLICATED) {
      account.owedNanos = 0;
      cycle.pass(dueNanos -> await(dueNanos, cancelled));
    } else {
      long allowed = allowedNanos(now, bytes, cpuNanos, piece == Piece.FILE_BLOCK);
      account.owedNanos = bounded(account.owedNanos + allowed - elapsedNanos);
    }
    try {
      await(nowNanos + Math.max(account.owedNanos, limit.reserve(bytes, nowNanos)), cancelled);
    } finally {
      // A pause that took longer than was asked for shortens the next one.
      account.nanos = clock.nanoTime();
      account.owedNanos = bounded(account.owedNanos - (account.nanos - nowNanos));
    }
  }

  /** How long a piece and its pause take together at normal priority. */
  private static long allowedNanos(
      NodeLoad.Sample now, int bytes, long cpuNanos, boolean staysAheadOfLog) {
    double nanos = STRETCH * cpuNanos;
    if (!now.coresBusy()) {
      nanos = Math.min(nanos, bytes / GENTLE_BYTES_PER_NANO);
    }
    if (staysAheadOfLog && now.logBytesPerNano() > 0) {
      nanos = Math.min(nanos, bytes / (AHEAD_OF_LOG * now.logBytesPerNano()));
    }
    return (long) nanos;
  }

  private static long bounded(long nanos) {
    return Math.max(-MAX_BALANCE_NANOS, Math.min(nanos, MAX_BALANCE_NANOS));
  }

  /** A new rate limit ends the wait. */
  private void await(long dueNanos, BooleanSupplier cancelled) {
    long rate = limit.rate();
    while (rate == limit.rate()) {
      if (cancelled.getAsBoolean()) {
        throw new CancellationException("cancelled");
      }
      long waitNanos = dueNanos - clock.nanoTime();
      if (waitNanos <= 0) {
        return;
      }
      clock.sleep(Math.min(waitNanos, SLICE_NANOS));
    }
  }
}
