package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.bench.profile.LayerProfile;
import io.quorate.system.harness.ResultTable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The throughput of a cluster that gets its full load directly after its start. */
record ColdStart(List<Figures> windows) {
  static final ComparedLoad LOAD = ComparedLoad.HTTP_PUT_64;
  private static final int WINDOW_SECONDS = 15;
  private static final int WINDOWS = 4;

  /** Measures a cluster that has served no load yet, and waits until it is idle again. */
  static ColdStart measure(Side side, MeasuringLoop loop) throws IOException, InterruptedException {
    Subject subject = Subject.of(side.name(), side, LOAD.spec);
    List<Figures> windows = new ArrayList<>();
    LayerProfile.Work<ColdStart> work =
        () -> {
          for (int i = 0; i < (loop.isQuick ? 1 : WINDOWS); i++) {
            windows.add(
                loop.once("seconds " + label(i), subject, Duration.ofSeconds(WINDOW_SECONDS)));
          }
          return new ColdStart(windows);
        };
    ColdStart result =
        subject.hasCompilers()
            ? loop.profile.run("After a start", side.pids(), work, ColdStart::operations)
            : work.run();
    loop.settle(List.of(subject));
    return result;
  }

  private long operations() {
    return Math.round(windows.stream().mapToDouble(Figures::perSecond).sum() * WINDOW_SECONDS);
  }

  private static String label(int window) {
    return window * WINDOW_SECONDS + " to " + (window + 1) * WINDOW_SECONDS;
  }

  /** Quorate's windows beside those of etcd, and beside its own warm rate. */
  ResultTable table(ColdStart etcd, Turns warm) {
    ResultTable table =
        new ResultTable(
            "Seconds after the start",
            "Quorate, puts/s",
            "etcd, puts/s",
            "Ratio to etcd's best",
            "Quorate p50 / p99, ms",
            "etcd p50 / p99, ms",
            "Share of Quorate's warm rate");
    // etcd needs no warm-up, so its slower windows show only a slower machine.
    double best = etcd.windows.stream().mapToDouble(Figures::perSecond).max().orElseThrow();
    for (int i = 0; i < windows.size(); i++) {
      Figures ours = windows.get(i);
      Figures theirs = etcd.windows.get(i);
      table.add(
          label(i),
          ours.rate(),
          theirs.rate(),
          cell("%.1f ×", ours.perSecond() / best),
          ours.latency(),
          theirs.latency(),
          cell("%.0f%%", 100 * ours.perSecond() / warm.median().perSecond())
              + (warm.isWarm() ? "" : " (not warm)"));
    }
    return table;
  }
}
