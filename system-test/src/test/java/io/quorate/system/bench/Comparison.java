package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.harness.ResultTable;
import io.quorate.system.workload.LoadSpec;
import java.util.ArrayList;
import java.util.List;

/** Quorate's figures beside those of etcd, and the rows where it is behind. */
final class Comparison {

  /** At a fixed rate, two systems that keep up differ only by the last requests. */
  private static final double LEAST_AT_FIXED_RATE = 0.99;

  private final ResultTable table =
      new ResultTable(
          "Load",
          "Quorate, operations/s",
          "etcd, operations/s",
          "Ratio",
          "Quorate p50 / p99, ms",
          "etcd p50 / p99, ms",
          "Quorate CPU (gateway), µs",
          "etcd CPU, µs");
  private final List<String> behind = new ArrayList<>();

  void add(ComparedLoad load, Turns ours, Turns theirs) {
    add(load.title, load.spec, ours, theirs);
  }

  void add(String title, LoadSpec spec, Turns ours, Turns theirs) {
    Figures quorate = ours.median();
    Figures etcd = theirs.median();
    double ofEtcd = quorate.perSecond() / etcd.perSecond();
    table.add(
        title,
        ours.rate(),
        theirs.rate(),
        cell("%.1f ×", ofEtcd),
        quorate.latency(),
        etcd.latency(),
        quorate.cpu(),
        etcd.cpu());
    if (ofEtcd < (spec.perSecond() > 0 ? LEAST_AT_FIXED_RATE : 1)) {
      behind.add(cell("Behind etcd in throughput: %s, %.2f ×", title, ofEtcd));
    }
    if (quorate.p99Ms() > etcd.p99Ms()) {
      behind.add(
          cell(
              "Behind etcd in p99: %s, %.1f against %.1f ms",
              title, quorate.p99Ms(), etcd.p99Ms()));
    }
    // Percentiles leave out the requests that failed.
    if (quorate.failedPercent() > etcd.failedPercent()) {
      behind.add(cell("Behind etcd in failures: %s, %.2f %%", title, quorate.failedPercent()));
    }
  }

  ResultTable table() {
    return table;
  }

  /** One line for each figure in which Quorate is behind. */
  List<String> behind() {
    return List.copyOf(behind);
  }
}
