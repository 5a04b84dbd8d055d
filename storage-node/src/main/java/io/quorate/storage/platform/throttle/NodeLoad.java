package io.quorate.storage.platform.throttle;

import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Samples what background work competes with: the node's requests, the machine's CPU load and the
 * growth of the log. Thread-safe.
 */
public final class NodeLoad {
  private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /**
   * A node with fewer frames a second counts as idle. Background work can fill the cores by itself,
   * through its replicas, and a few probes or long polls are no reason to slow it down.
   */
  private static final double MIN_FRAMES_PER_SECOND = 50;

  /** The CPU load over all cores above which requests increasingly wait for a core. */
  private static final double BUSY = 0.5;

  private final LongSupplier frames;
  private final DoubleSupplier cpuLoad;
  private final LongSupplier logBytes;
  private final int cores;

  // Guarded by this.
  private Sample sample = new Sample(false, false, 0);
  private boolean started;
  private boolean isMeasuring;
  private long sampledNanos;
  private long sampledFrames;
  private long sampledLogBytes;
  private long backgroundCpuNanos;

  /**
   * @param coresBusy whether others use most of the CPU time that this node's background threads
   *     leave
   */
  record Sample(boolean servesRequests, boolean coresBusy, double logBytesPerNano) {}

  /**
   * @param frames the total number of frames and direct calls that this node has received
   * @param cpuLoad the machine's CPU load since the last call, from 0 to 1
   * @param logBytes the total bytes written to the node's log
   */
  public NodeLoad(LongSupplier frames, DoubleSupplier cpuLoad, LongSupplier logBytes, int cores) {
    this.frames = frames;
    this.cpuLoad = cpuLoad;
    this.logBytes = logBytes;
    this.cores = cores;
  }

  synchronized void addBackgroundCpu(long nanos) {
    backgroundCpuNanos += nanos;
  }

  /** Returns the latest sample, and first takes a new one if that is due. */
  synchronized Sample at(long nowNanos) {
    if (!isMeasuring && (!started || nowNanos - sampledNanos >= SAMPLE_NANOS)) {
      takeSample(nowNanos, cpuLoad.getAsDouble());
    }
    return sample;
  }

  /**
   * Runs a short wait, and returns the machine's CPU load during it. Returns empty without waiting
   * if another thread is measuring, since each reading of the load begins a new interval.
   */
  OptionalDouble cpuLoadDuring(Runnable wait, WorkClock clock) {
    synchronized (this) {
      if (isMeasuring) {
        return OptionalDouble.empty();
      }
      var _ = cpuLoad.getAsDouble();
      isMeasuring = true;
    }
    try {
      wait.run();
      synchronized (this) {
        double cpu = cpuLoad.getAsDouble();
        takeSample(clock.nanoTime(), cpu);
        // The JVM reports a negative load if it has none.
        return cpu >= 0 ? OptionalDouble.of(cpu) : OptionalDouble.empty();
      }
    } finally {
      synchronized (this) {
        isMeasuring = false;
      }
    }
  }

  private void takeSample(long nowNanos, double cpu) {
    double elapsedNanos = (double) (nowNanos - sampledNanos);
    long framesNow = frames.getAsLong();
    long logBytesNow = logBytes.getAsLong();
    if (started) {
      double background = backgroundCpuNanos / (elapsedNanos * cores);
      sample =
          new Sample(
              (framesNow - sampledFrames) * 1e9 / elapsedNanos >= MIN_FRAMES_PER_SECOND,
              cpu - background > BUSY * (1 - background),
              (logBytesNow - sampledLogBytes) / elapsedNanos);
    }
    started = true;
    sampledNanos = nowNanos;
    sampledFrames = framesNow;
    sampledLogBytes = logBytesNow;
    backgroundCpuNanos = 0;
  }
}
