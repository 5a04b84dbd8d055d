package io.quorate.storage.service.metrics;

import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.runtime.metrics.CumulativeHistogram;
import io.quorate.runtime.metrics.Metric;
import io.quorate.runtime.metrics.MetricSource;
import io.quorate.runtime.metrics.MetricsSampler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongConsumer;
import java.util.stream.DoubleStream;

/** The metrics of a storage node of which the cluster keeps time series. */
public final class NodeSampler {
  private static final Duration[] SYNC_BUCKETS =
      DoubleStream.of(0.1, 0.25, 0.5, 1, 2, 5, 10, 25, 50, 100, 250, 1_000)
          .mapToObj(ms -> Duration.ofNanos((long) (ms * 1_000_000)))
          .toArray(Duration[]::new);

  private NodeSampler() {}

  /**
   * Builds the sampler of the node's meters.
   *
   * @param syncs registers a listener for the duration of each log sync, in nanoseconds
   * @param leaders how many groups the node leads
   * @param lag replication lag of the slowest member of those groups, in entries
   */
  public static MetricsSampler of(
      MeterRegistry registry,
      Consumer<LongConsumer> syncs,
      DoubleSupplier leaders,
      DoubleSupplier lag) {
    Timer sync =
        Timer.builder("quorate_log_sync_duration")
            .description("Until appended log entries are on disk")
            .serviceLevelObjectives(SYNC_BUCKETS)
            .register(registry);
    syncs.accept(nanos -> sync.record(nanos, TimeUnit.NANOSECONDS));
    return new MetricsSampler(MetricSource.NODE, System::currentTimeMillis)
        .rate(Metric.WRITES, () -> operations(registry, "write"))
        .rate(Metric.READS, () -> operations(registry, "read"))
        .quantile(Metric.WRITE_P99_MS, 0.99, () -> durations(registry, "write"))
        .quantile(Metric.READ_P99_MS, 0.99, () -> durations(registry, "read"))
        .quantile(Metric.SYNC_P99_MS, 0.99, () -> CumulativeHistogram.of(sync))
        .gauge(Metric.LEADERS, leaders)
        .gauge(Metric.LAG, lag)
        .gauge(Metric.CPU, () -> gauge(registry, "process.cpu.usage"))
        .gauge(Metric.HEAP_BYTES, NodeSampler::heapBytes)
        .gauge(Metric.DISK_FREE_BYTES, () -> gauge(registry, "quorate_disk_free_bytes"));
  }

  private static double operations(MeterRegistry registry, String kind) {
    DistributionSummary operations =
        registry.find("quorate_data_frame_operations").tag("kind", kind).summary();
    return operations == null ? 0 : operations.totalAmount();
  }

  private static CumulativeHistogram durations(MeterRegistry registry, String kind) {
    Timer durations = registry.find("quorate_data_frame_duration").tag("kind", kind).timer();
    return durations == null ? CumulativeHistogram.EMPTY : CumulativeHistogram.of(durations);
  }

  private static double gauge(MeterRegistry registry, String name) {
    Gauge gauge = registry.find(name).gauge();
    return gauge == null ? Double.NaN : gauge.value();
  }

  private static double heapBytes() {
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }
}
