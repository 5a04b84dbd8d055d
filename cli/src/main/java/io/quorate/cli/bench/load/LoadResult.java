package io.quorate.cli.bench.load;

import io.quorate.cli.bench.workload.OperationKind;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/**
 * The results of the operations in a measurement window.
 *
 * @param nanos the window's length
 * @param latencies in nanoseconds, of successes and, as a lower bound, of unstarted operations
 * @param errors operations that failed, by code
 * @param unstarted open-loop operations that found no free slot before the end
 * @param generatorCpuNanos CPU time of the load loops
 */
public record LoadResult(
    long nanos,
    Map<OperationKind, Histogram> latencies,
    SortedMap<String, Long> errors,
    Map<OperationKind, Long> unstarted,
    long generatorCpuNanos) {

  /** The number of successful operations. */
  public long operations() {
    return latencies.keySet().stream().mapToLong(this::operations).sum();
  }

  /** The number of successful operations of one kind. */
  public long operations(OperationKind kind) {
    Histogram timed = latencies.get(kind);
    return timed == null ? 0 : timed.getTotalCount() - unstarted.getOrDefault(kind, 0L);
  }

  public long notStarted() {
    return unstarted.values().stream().mapToLong(Long::longValue).sum();
  }

  public long failed() {
    return errors.values().stream().mapToLong(Long::longValue).sum();
  }

  public double perSecond() {
    return nanos == 0 ? 0 : operations() * 1e9 / nanos;
  }

  /** The latency histogram of all kinds together. */
  public Histogram latency() {
    Histogram all = new Histogram(LoadStatistics.MAX_LATENCY_NANOS, LoadStatistics.DIGITS);
    latencies.values().forEach(all::add);
    return all;
  }

  public double percentileMs(double percentile) {
    return latency().getValueAtPercentile(percentile) / 1e6;
  }

  /** The CPU utilization of the generator's threads, from 0 to 1. */
  public double generatorBusy(int threads) {
    return nanos == 0 ? 0 : (double) generatorCpuNanos / nanos / threads;
  }

  /** The generator's CPU time per operation, in microseconds. */
  public double generatorMicros() {
    long all = operations() + failed();
    return all == 0 ? 0 : generatorCpuNanos / 1e3 / all;
  }

  /** Aggregates the statistics of load loops. Not thread-safe. */
  static final class Builder {
    private final Map<OperationKind, Histogram> latencies = new EnumMap<>(OperationKind.class);
    private final SortedMap<String, Long> errors = new TreeMap<>();
    private final Map<OperationKind, Long> unstarted = new EnumMap<>(OperationKind.class);

    void add(OperationKind kind, Histogram interval) {
      latencies
          .computeIfAbsent(
              kind, k -> new Histogram(LoadStatistics.MAX_LATENCY_NANOS, LoadStatistics.DIGITS))
          .add(interval);
    }

    void addErrors(String code, long count) {
      if (count > 0) {
        errors.merge(code, count, Long::sum);
      }
    }

    void addNotStarted(OperationKind kind, long count) {
      unstarted.merge(kind, count, Long::sum);
    }

    void add(LoadResult part) {
      part.latencies.forEach(this::add);
      part.errors.forEach(this::addErrors);
      part.unstarted.forEach(this::addNotStarted);
    }

    LoadResult build(long nanos, long generatorCpuNanos) {
      return new LoadResult(nanos, latencies, errors, unstarted, generatorCpuNanos);
    }
  }
}
