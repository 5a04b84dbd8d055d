package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.cli.bench.load.LoadResult;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;

/**
 * The figures of one measurement, or the medians of several, and their cells in tables.
 *
 * @param cpuMicros of all server processes, for each operation
 * @param gatewayMicros the gateway's part of that time
 */
public record Figures(
    double perSecond,
    double p50Ms,
    double p99Ms,
    double cpuMicros,
    double gatewayMicros,
    double failedPercent) {

  static Figures of(Measured measured) {
    LoadResult load = measured.load();
    return new Figures(
        load.perSecond(),
        load.percentileMs(50),
        load.percentileMs(99),
        measured.microsPerOperation(),
        measured.cpuMicros().getOrDefault("gateway", 0L) / (double) load.operations(),
        100.0 * load.failed() / (load.operations() + load.failed()));
  }

  /** The median of each figure by itself. */
  static Figures median(List<Figures> rounds) {
    return new Figures(
        median(rounds, Figures::perSecond),
        median(rounds, Figures::p50Ms),
        median(rounds, Figures::p99Ms),
        median(rounds, Figures::cpuMicros),
        median(rounds, Figures::gatewayMicros),
        median(rounds, Figures::failedPercent));
  }

  public static <T> double median(List<T> rounds, ToDoubleFunction<T> figure) {
    double[] sorted = rounds.stream().mapToDouble(figure).sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }

  String rate() {
    return cell("%,.0f", perSecond)
        + (failedPercent > 0 ? cell(" (%.1f %% failed)", failedPercent) : "");
  }

  /** The CPU time of all servers, and in parentheses that of the gateway. */
  String cpu() {
    return cell("%,.0f", cpuMicros) + (gatewayMicros > 0 ? cell(" (%,.0f)", gatewayMicros) : "");
  }

  /** The median and the 99th percentile, in milliseconds. */
  String latency() {
    return latency(p50Ms, p99Ms);
  }

  public static String latency(Histogram nanos) {
    return latency(nanos.getValueAtPercentile(50) / 1e6, nanos.getValueAtPercentile(99) / 1e6);
  }

  private static String latency(double p50Ms, double p99Ms) {
    return cell("%,.1f / %,.1f", p50Ms, p99Ms);
  }
}
