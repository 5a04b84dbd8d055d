package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.harness.ResultTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Quorate's figures beside those of etcd and of a baseline, and the rows where it is behind. */
final class Comparison {
  /** Of an older build's throughput: a smaller difference is within what measurements vary. */
  static final double LEAST_OF_BASELINE = 0.95;

  /** At a fixed rate, two systems that keep up differ only by the last requests. */
  private static final double LEAST_AT_FIXED_RATE = 0.99;

  private final ResultTable withEtcd =
      new ResultTable(
          "Load",
          "Quorate, operations/s",
          "etcd, operations/s",
          "Ratio",
          "Quorate p50 / p99, ms",
          "etcd p50 / p99, ms",
          "Quorate CPU, µs",
          "etcd CPU, µs");
  private final ResultTable withBaseline =
      new ResultTable(
          "Load",
          "Quorate, operations/s",
          "Baseline, operations/s",
          "Ratio",
          "Quorate p50 / p99, ms",
          "Baseline p50 / p99, ms",
          "Quorate CPU, µs",
          "Baseline CPU, µs");
  private final List<String> behind = new ArrayList<>();

  void add(ComparedLoad load, Figures quorate, Figures etcd, @Nullable Figures baseline) {
    double ofEtcd = quorate.perSecond() / etcd.perSecond();
    addRow(withEtcd, load, quorate, etcd, cell("%.1f ×", ofEtcd));
    if (ofEtcd < (load.spec.perSecond() > 0 ? LEAST_AT_FIXED_RATE : 1)) {
      behind.add(cell("Behind etcd in throughput: %s, %.2f ×", load.title, ofEtcd));
    }
    if (quorate.p99Ms() > etcd.p99Ms()) {
      behind.add(
          cell(
              "Behind etcd in p99: %s, %.1f against %.1f ms",
              load.title, quorate.p99Ms(), etcd.p99Ms()));
    }
    // Percentiles leave out the requests that failed.
    if (quorate.failedPercent() > etcd.failedPercent()) {
      behind.add(cell("Behind etcd in failures: %s, %.2f %%", load.title, quorate.failedPercent()));
    }
    if (baseline != null) {
      double ofBaseline = quorate.perSecond() / baseline.perSecond();
      addRow(withBaseline, load, quorate, baseline, cell("%.2f ×", ofBaseline));
      if (ofBaseline < LEAST_OF_BASELINE) {
        behind.add(cell("Behind the baseline in throughput: %s, %.2f ×", load.title, ofBaseline));
      }
    }
  }

  private static void addRow(
      ResultTable table, ComparedLoad load, Figures quorate, Figures other, String ratio) {
    table.add(
        load.title,
        quorate.rate(),
        other.rate(),
        ratio,
        quorate.latency(),
        other.latency(),
        quorate.cpu(),
        other.cpu());
  }

  ResultTable withEtcd() {
    return withEtcd;
  }

  ResultTable withBaseline() {
    return withBaseline;
  }

  /** One line for each figure in which Quorate is behind. */
  List<String> behind() {
    return List.copyOf(behind);
  }
}
