package io.quorate.cli.bench.report;

import io.quorate.cli.bench.load.LoadResult;
import io.quorate.cli.bench.workload.OperationKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The report of a load test. {@code -o json} and {@code -o yaml} print this record with names in
 * {@code snake_case}. Fields may be added, but none changes its meaning.
 *
 * @param load the options of the test
 * @param durationSeconds the length of the measurement, without the warm-up
 * @param operations the number of successful operations
 * @param failed the number of failed operations, which {@code errors} counts by code
 * @param notStarted fixed-rate operations that found no free slot before the end; their waiting
 *     time counts in {@code latencyMs}
 * @param latencyMs the latency of successes, from their scheduled start; null if there were none
 * @param byOperation throughput and latency for each kind of operation
 * @param generatorCpuUs the generator's CPU time per operation, in microseconds
 * @param generatorBusy the CPU utilization of its threads; near 1, the generator is the bottleneck
 * @param stored the result of the load phase; null if there was none
 */
public record BenchReport(
    Asked load,
    double durationSeconds,
    long operations,
    double operationsPerSecond,
    long failed,
    long notStarted,
    @Nullable Latency latencyMs,
    List<ByOperation> byOperation,
    SortedMap<String, Long> errors,
    double generatorCpuUs,
    double generatorBusy,
    @Nullable Stored stored) {

  /**
   * The options of the test.
   *
   * @param ratePerSecond null for a closed loop
   */
  public record Asked(
      String workload,
      String protocol,
      String target,
      int connections,
      int streams,
      int threads,
      @Nullable Double ratePerSecond,
      long keys,
      int valueBytes,
      int scanRows,
      String distribution,
      long seed) {}

  /** The results of one kind of operation: put, get, scan or insert. */
  public record ByOperation(
      String operation, long operations, double operationsPerSecond, Latency latencyMs) {}

  /** The number of keys that the load phase wrote, and its duration. */
  public record Stored(long keys, double seconds) {}

  public BenchReport {
    byOperation = List.copyOf(byOperation);
    errors = new TreeMap<>(errors);
  }

  public static BenchReport of(Asked load, LoadResult result, @Nullable Stored stored) {
    double seconds = result.nanos() / 1e9;
    List<ByOperation> kinds = new ArrayList<>();
    for (Map.Entry<OperationKind, Histogram> kind : result.latencies().entrySet()) {
      long count = result.operations(kind.getKey());
      kinds.add(
          new ByOperation(
              kind.getKey().label(),
              count,
              rounded(seconds == 0 ? 0 : count / seconds),
              Latency.of(kind.getValue())));
    }
    return new BenchReport(
        load,
        rounded(seconds),
        result.operations(),
        rounded(result.perSecond()),
        result.failed(),
        result.notStarted(),
        kinds.isEmpty() ? null : Latency.of(result.latency()),
        kinds,
        result.errors(),
        rounded(result.generatorMicros()),
        rounded(result.generatorBusy(load.threads())),
        stored);
  }

  private static double rounded(double value) {
    return Math.round(value * 1e3) / 1e3;
  }
}
