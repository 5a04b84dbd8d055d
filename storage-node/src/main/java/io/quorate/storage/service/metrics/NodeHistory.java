package io.quorate.storage.service.metrics;

import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.proto.metrics.MetricsHistory;
import io.quorate.proto.metrics.MetricsHistory.Buckets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongConsumer;
import java.util.stream.DoubleStream;

/** The metrics of which a storage node keeps a time series in memory. */
public final class NodeHistory {
  private static final Duration[] SYNC_BUCKETS =
      DoubleStream.of(0.1, 0.25, 0.5, 1, 2, 5, 10, 25, 50, 100, 250, 1_000)
          .mapToObj(ms -> Duration.ofNanos((long) (ms * 1_000_000)))
          .toArray(Duration[]::new);

  private NodeHistory() {}

  /**
   * Builds the time series from the node's meters.
   *
   * @param syncs registers a listener for the duration of each log sync, in nanoseconds
   * @param leaders how many groups the node leads
   * @param lag replication lag of the slowest member of those groups, in entries
   */
  public static MetricsHistory of(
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
    return new MetricsHistory(System::currentTimeMillis)
        .rate("writes", () -> operations(registry, "write"))
        .rate("reads", () -> operations(registry, "read"))
        .quantile("write_p99_ms", 0.99, () -> durations(registry, "write"))
        .quantile("read_p99_ms", 0.99, () -> durations(registry, "read"))
        .quantile("sync_p99_ms", 0.99, () -> Buckets.of(sync))
        .gauge("leaders", leaders)
        .peak("lag", lag)
        .gauge("cpu", () -> gauge(registry, "process.cpu.usage"))
        .gauge("heap_bytes", NodeHistory::heapBytes)
        .gauge("disk_free_bytes", () -> gauge(registry, "quorate_disk_free_bytes"));
  }

  private static double operations(MeterRegistry registry, String kind) {
    DistributionSummary operations =
        registry.find("quorate_data_frame_operations").tag("kind", kind).summary();
    return operations == null ? 0 : operations.totalAmount();
  }

  private static Buckets durations(MeterRegistry registry, String kind) {
    Timer durations = registry.find("quorate_data_frame_duration").tag("kind", kind).timer();
    return durations == null ? new Buckets(new double[0], new double[0], 0) : Buckets.of(durations);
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
