package io.quorate.storage.cluster.rpc;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.runtime.metrics.LatencyCounts;
import java.util.concurrent.TimeUnit;

/**
 * Meters of data frames: the operations in each, and the latency until its reply is encoded.
 * Recorded once per frame, not per operation. Thread-safe.
 */
public final class FrameMeters {
  private final DistributionSummary operations;
  private final Timer duration;
  private final Counter began;

  /**
   * @param kind {@code write}, {@code read} or {@code watch}
   */
  public FrameMeters(MeterRegistry registry, String kind) {
    this.began = counter(registry, kind);
    this.operations =
        DistributionSummary.builder("quorate_data_frame_operations")
            .description("Operations in a frame. Each key of a sorted block counts as one")
            .tag("kind", kind)
            .serviceLevelObjectives(1, 4, 16, 64, 256, 1_024)
            .register(registry);
    this.duration =
        Timer.builder("quorate_data_frame_duration")
            .description("From the frame's arrival to its reply")
            .tag("kind", kind)
            .serviceLevelObjectives(LatencyCounts.bounds())
            .register(registry);
  }

  public static Counter counter(MeterRegistry registry, String kind) {
    return Counter.builder("quorate_data_frames")
        .description("Frames and direct calls that reached a group of this node")
        .tag("kind", kind)
        .register(registry);
  }

  /** Counts a frame, and returns the start time to pass to {@link #answered}. */
  public long began() {
    began.increment();
    return System.nanoTime();
  }

  public void answered(long beganNanos, int count) {
    operations.record(count);
    duration.record(System.nanoTime() - beganNanos, TimeUnit.NANOSECONDS);
  }
}
