package io.quorate.cli.bench;

import io.quorate.cli.TimeSpanArgument;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.bench.load.LoadPlan;
import io.quorate.cli.bench.workload.Workload;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for the concurrency, rate and duration of a load test. */
final class LoadOptions {
  private static final int MAX_CONNECTIONS = 10_000;
  private static final int MAX_THREADS = 64;

  @Option(
      names = "--connections",
      paramLabel = "N",
      defaultValue = "64",
      description = "Number of connections (default: ${DEFAULT-VALUE}).")
  int connections;

  @Option(
      names = "--streams",
      paramLabel = "N",
      defaultValue = "1",
      description = "Concurrent gRPC calls on each connection (default: ${DEFAULT-VALUE}).")
  int streams;

  @Option(
      names = "--threads",
      paramLabel = "N",
      defaultValue = "1",
      description = "Threads of the load generator (default: ${DEFAULT-VALUE}).")
  int threads;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = {
        "Start N operations each second, and measure latency from the scheduled start",
        "(default: each connection sends the next one after a response)."
      })
  @Nullable Double rate;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "10s",
      converter = TimeSpanArgument.class,
      description = "How long to measure: 10s, 500ms, 5m (default: ${DEFAULT-VALUE}).")
  Duration duration;

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      defaultValue = "2s",
      converter = TimeSpanArgument.class,
      description = "How long to warm up before that (default: ${DEFAULT-VALUE}).")
  Duration warmUp;

  @Option(
      names = "--operations",
      paramLabel = "N",
      description = "Measure N operations instead of a duration.")
  @Nullable Long operations;

  LoadPlan plan(Workload workload, Duration timeout) {
    UsageChecks.check("--connections", connections, 1, MAX_CONNECTIONS);
    UsageChecks.check("--threads", threads, 1, Math.min(MAX_THREADS, connections));
    UsageChecks.check(
        rate == null || (rate >= 0.1 && rate <= 10_000_000),
        "--rate must be from 0.1 to 10,000,000");
    UsageChecks.check("--operations", operations, 1, Long.MAX_VALUE);
    UsageChecks.check(operations != null || !duration.isZero(), "--duration is 0");
    return new LoadPlan(
        workload,
        connections,
        threads,
        rate == null ? 0 : rate,
        warmUp,
        duration,
        operations == null ? 0 : operations,
        timeout);
  }
}
