package io.quorate.storage.throttle;

import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Rate limiter shared by a node's background I/O (snapshots and file rebuilds), so that requests
 * keep the disk and the CPU.
 *
 * <p>Each caller reserves its bytes on one schedule and waits until they are due: no caller
 * starves, and idle time is not saved up for a burst. Under high CPU load, callers also pause
 * between units of work, the longer the higher the load. Thread-safe.
 */
public final class BackgroundThrottle {
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** CPU load over all cores above which requests increasingly wait for a core. */
  private static final double BUSY = 0.5;

  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** The weight of a lower sample in the smoothed load. */
  private static final double DECAY = 0.1;

  /** The pause at full load, as a multiple of the preceding work time. */
  private static final double LONGEST_PAUSE = 10;

  /**
   * Cap on the work time counted per call, since a thread may have done other things meanwhile. It
   * also bounds the pauses, so that a restore makes progress while the cluster is overloaded.
   */
  private static final long LONGEST_WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  /** The weight of a file's blocks: all replicas, or all leaders, write theirs at the same time. */
  private static final int BLOCK_WEIGHT = 5;

  /** Files are written at least this many times as fast as the log grows, or it would pile up. */
  private static final int AHEAD_OF_LOG = 2;

  private final long bytesPerSecond;
  private final DoubleSupplier cpuLoad;
  private final LongSupplier logBytes;

  /** When each thread last resumed. */
  private final ThreadLocal<Long> wentOn = ThreadLocal.withInitial(System::nanoTime);

  // Guarded by this.
  private long dueNanos = System.nanoTime();
  private long lookedNanos = dueNanos;

  private double load;
  private long lookedLogBytes;
  private double logBytesPerNano;

  /**
   * Creates a throttle that yields to requests.
   *
   * @param cpuLoad the machine's CPU load, from 0 to 1; 0 when there are no requests
   * @param logBytes the total bytes written to the node's log
   */
  public BackgroundThrottle(long bytesPerSecond, DoubleSupplier cpuLoad, LongSupplier logBytes) {
    if (bytesPerSecond <= 0) {
      throw new IllegalArgumentException("bytes per second: " + bytesPerSecond);
    }
    this.logBytes = logBytes;
    this.bytesPerSecond = bytesPerSecond;
    this.cpuLoad = cpuLoad;
  }

  public static BackgroundThrottle unlimited() {
    return new BackgroundThrottle(Long.MAX_VALUE, () -> 0, () -> 0);
  }

  /**
   * Blocks until the rate limit admits the bytes.
   *
   * @throws CancellationException as soon as {@code cancelled} returns true
   */
  public void pass(int bytes, BooleanSupplier cancelled) {
    pass(bytes, 1, cancelled);
  }

  /**
   * Throttles work that causes more work on other threads or nodes.
   *
   * @param weight multiplies the caller's work time since its last call
   */
  public void pass(int bytes, int weight, BooleanSupplier cancelled) {
    await(book(bytes, pauseNanos(weight * workedNanos())), cancelled);
  }

  /** Throttles a block of a snapshot or a backup. */
  public void passBlock(int bytes, BooleanSupplier cancelled) {
    await(book(bytes, blockPauseNanos(bytes, workedNanos())), cancelled);
  }

  /** Returns the time since this thread's last pause, and samples the load if that is due. */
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

  /** Whether requests need the CPU, so that background work should use small batches. */
  public synchronized boolean isGivingWay() {
    return load > BUSY;
  }

  /**
   * Follows a rising load at once and a falling one over seconds: a pause lowers the next sample,
   * which alone would allow a burst at full speed. Without requests there is nothing to protect.
   */
  public static double smoothed(double load, double sample) {
    return sample <= 0 || sample > load ? sample : load + DECAY * (sample - load);
  }

  private synchronized long pauseNanos(long workedNanos) {
    double times = LONGEST_PAUSE * Math.max(0, load - BUSY) / (1 - BUSY);
    return (long) (times * Math.min(workedNanos, LONGEST_WORK_NANOS));
  }

  /** Samples the load and the growth of the log. */
  public synchronized void look(long elapsedNanos) {
    load = smoothed(load, cpuLoad.getAsDouble());
    long written = logBytes.getAsLong();
    logBytesPerNano = (written - lookedLogBytes) / (double) elapsedNanos;
    lookedLogBytes = written;
  }

  /** The pause after a block: longer than other pauses, as far as the log's growth allows. */
  public synchronized long blockPauseNanos(int bytes, long workedNanos) {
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
