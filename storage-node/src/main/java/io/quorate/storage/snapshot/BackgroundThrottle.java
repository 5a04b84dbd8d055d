package io.quorate.storage.snapshot;

import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Shares one rate of bytes among all snapshots that a node writes or reads at a time, and the files
 * that it rebuilds, so that they leave the disk and the CPU to requests.
 *
 * <p>Each caller books its bytes on one time line and waits until they are due: nobody starves, and
 * an idle time is not saved up for a burst. While the machine's cores are busy, callers also pause
 * between their pieces of work, the longer the busier the cores are. For any threads.
 */
public final class BackgroundThrottle {
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** Of all cores. Above it, more and more requests wait for a core. */
  private static final double BUSY = 0.5;

  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** The share of a lower sample in the load. */
  private static final double DECAY = 0.1;

  /** When all cores are busy, as a multiple of the work before it. */
  private static final double LONGEST_PAUSE = 10;

  /**
   * A thread that has done other things meanwhile has not worked for longer. It also bounds the
   * pauses, so that a restore makes progress while the cluster is overloaded.
   */
  private static final long LONGEST_WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  /** The weight of a file's blocks: all replicas, or all leaders, write theirs at the same time. */
  private static final int BLOCK_WEIGHT = 5;

  /** Files are written at least this many times as fast as the log grows, or it would pile up. */
  private static final int AHEAD_OF_LOG = 2;

  private final long bytesPerSecond;
  private final DoubleSupplier cpuLoad;
  private final LongSupplier logBytes;

  /** When each thread went on. */
  private final ThreadLocal<Long> wentOn = ThreadLocal.withInitial(System::nanoTime);

  // Guarded by this.
  private long dueNanos = System.nanoTime();
  private long lookedNanos = dueNanos;

  private double load;
  private long lookedLogBytes;
  private double logBytesPerNano;

  private BackgroundThrottle(long bytesPerSecond, DoubleSupplier cpuLoad, LongSupplier logBytes) {
    this.logBytes = logBytes;
    this.bytesPerSecond = bytesPerSecond;
    this.cpuLoad = cpuLoad;
  }

  public static BackgroundThrottle unlimited() {
    return new BackgroundThrottle(Long.MAX_VALUE, () -> 0, () -> 0);
  }

  /**
   * A throttle that gives way to requests.
   *
   * @param cpuLoad of the whole machine, from 0 to 1; 0 when there are no requests
   * @param logBytes how many were written to the node's log so far
   */
  public static BackgroundThrottle of(
      long bytesPerSecond, DoubleSupplier cpuLoad, LongSupplier logBytes) {
    if (bytesPerSecond <= 0) {
      throw new IllegalArgumentException("bytes per second: " + bytesPerSecond);
    }
    return new BackgroundThrottle(bytesPerSecond, cpuLoad, logBytes);
  }

  /**
   * Waits until so many bytes may pass.
   *
   * @throws CancellationException as soon as {@code cancelled} says so
   */
  public void pass(int bytes, BooleanSupplier cancelled) {
    pass(bytes, 1, cancelled);
  }

  /**
   * The same for work that causes more of it on other threads or nodes.
   *
   * @param weight how many times the caller's own time since its last call counts as work
   */
  public void pass(int bytes, int weight, BooleanSupplier cancelled) {
    await(book(bytes, pauseNanos(weight * workedNanos())), cancelled);
  }

  /** The same for a block of a snapshot or a backup. */
  void passBlock(int bytes, BooleanSupplier cancelled) {
    await(book(bytes, blockPauseNanos(bytes, workedNanos())), cancelled);
  }

  /** Since this thread's last pause; takes a sample too, when one is due. */
  private synchronized long workedNanos() {
    long now = System.nanoTime();
    if (now - lookedNanos >= LOOK_NANOS) {
      look(now - lookedNanos);
      lookedNanos = now;
    }
    return Math.max(0, now - wentOn.get());
  }

  private void await(long due, BooleanSupplier cancelled) {
    while (true) {
      if (cancelled.getAsBoolean()) {
        throw new CancellationException("cancelled");
      }
      long wait = due - System.nanoTime();
      if (wait <= 0) {
        wentOn.set(System.nanoTime());
        return;
      }
      LockSupport.parkNanos(Math.min(wait, SLICE_NANOS));
    }
  }

  /** Whether requests need the cores, so that only small pieces of work should be done at once. */
  public synchronized boolean isGivingWay() {
    return load > BUSY;
  }

  /**
   * Follows a rising load at once and a falling one over seconds: a pause lowers the next sample,
   * which alone would allow a burst at full speed. Without requests there is nothing to protect.
   */
  static double smoothed(double load, double sample) {
    return sample <= 0 || sample > load ? sample : load + DECAY * (sample - load);
  }

  private synchronized long pauseNanos(long workedNanos) {
    double times = LONGEST_PAUSE * Math.max(0, load - BUSY) / (1 - BUSY);
    return (long) (times * Math.min(workedNanos, LONGEST_WORK_NANOS));
  }

  /** Samples the load and the growth of the log. */
  synchronized void look(long elapsedNanos) {
    load = smoothed(load, cpuLoad.getAsDouble());
    long written = logBytes.getAsLong();
    logBytesPerNano = (written - lookedLogBytes) / (double) elapsedNanos;
    lookedLogBytes = written;
  }

  /** Longer than other pauses, as far as the log's growth allows. */
  synchronized long blockPauseNanos(int bytes, long workedNanos) {
    long usual = pauseNanos(workedNanos);
    long affordable = (long) (bytes / (AHEAD_OF_LOG * logBytesPerNano)) - workedNanos;
    return Math.max(usual, Math.min(affordable, pauseNanos(BLOCK_WEIGHT * workedNanos)));
  }

  private synchronized long book(int bytes, long pauseNanos) {
    long now = System.nanoTime();
    long rested = now + pauseNanos;
    if (bytesPerSecond == Long.MAX_VALUE) {
      return rested;
    }
    long due = dueNanos - now > 0 ? dueNanos : now;
    dueNanos = due + (long) (bytes * 1e9 / bytesPerSecond);
    return Math.max(due, rested);
  }
}
