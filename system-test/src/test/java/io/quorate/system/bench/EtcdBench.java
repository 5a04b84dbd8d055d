package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.harness.ResultTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Both systems under the same loads, each on new directories. A machine's speed changes from minute
 * to minute, so the systems alternate, and the figures are the medians of the rounds.
 */
@CommandLine.Command(
    name = "etcd",
    description = "Compare Quorate with the first etcd on the PATH (30 minutes).")
final class EtcdBench extends Benchmark {
  @Mixin final Timing timing = new Timing();

  @Parameters(paramLabel = "LOAD", description = ComparedLoad.HELP)
  List<ComparedLoad> loads = List.of(ComparedLoad.values());

  @Override
  void measure() throws IOException, InterruptedException {
    ResultTable table =
        new ResultTable(
            "Load",
            "Quorate, operations/s",
            "etcd, operations/s",
            "Ratio",
            "Quorate p50 / p99, ms",
            "etcd p50 / p99, ms",
            "Quorate CPU, µs",
            "etcd CPU, µs");
    table.note("The other system is " + EtcdSide.version() + ".");
    List<List<Figures>> ofEtcd = new ArrayList<>();
    List<List<Figures>> ofQuorate = new ArrayList<>();
    for (int round = 1; round <= timing.rounds(); round++) {
      System.out.printf("round %d of %d%n", round, timing.rounds());
      try (Side etcd = new EtcdSide("compare-etcd-" + round)) {
        ofEtcd.add(round(etcd));
      }
      try (Side quorate = QuorateSide.start("compare-quorate")) {
        ofQuorate.add(round(quorate));
      }
    }
    for (int i = 0; i < loads.size(); i++) {
      Figures quorate = median(ofQuorate, i);
      Figures etcd = median(ofEtcd, i);
      table.add(
          loads.get(i).title,
          quorate.rate(),
          etcd.rate(),
          cell("%.1f ×", quorate.perSecond() / etcd.perSecond()),
          quorate.latency(),
          etcd.latency(),
          quorate.cpu(),
          etcd.cpu());
    }
    page.publish("etcd", table);
  }

  /** Returns the figures of each load, in order. */
  private List<Figures> round(Side side) throws IOException, InterruptedException {
    ComparedLoad.fill(side, loads);
    // A new cluster needs longer than one load's own warm-up.
    Measured.warmUp(side, loads.get(0).spec, timing.warmUp());
    List<Figures> figures = new ArrayList<>();
    for (ComparedLoad load : loads) {
      System.out.println(load.title);
      figures.add(Figures.of(timing.measure(side, load.spec)));
    }
    return figures;
  }

  private static Figures median(List<List<Figures>> rounds, int load) {
    return Figures.median(rounds.stream().map(round -> round.get(load)).toList());
  }
}
