package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.harness.OlderBuild;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * This build and an older one under the same loads, each in a cluster of its own. The load switches
 * between them every second, so that changes of the machine's speed affect both. The JIT compiler
 * optimizes each process differently, which makes some percent, so each round starts new clusters,
 * and the median round counts.
 */
@CommandLine.Command(
    name = "commit",
    description = {
      "Compare this checkout with another commit (12 minutes, or 70 with --all --rounds 3).",
      "Fails if a rate is below 0.95 of the commit's, or below 0.8 with --quick or fewer than 3 rounds."
    })
final class CommitBench extends BenchmarkCommand {
  /** In a few seconds a server only gets warm without the optimizing compiler. */
  private static final String QUICK_JVM = "-XX:TieredStopAtLevel=1";

  /** Short windows of one round scatter. */
  private static final double LEAST_QUICK = 0.8;

  @Mixin final Timing timing = new Timing();
  @Mixin final LoadSelection selection = new LoadSelection();

  @Option(names = "--rounds", paramLabel = "N", description = "Rounds (${DEFAULT-VALUE}).")
  int roundCount = 1;

  @Parameters(
      index = "0",
      paramLabel = "COMMIT",
      description = "The commit to compare with, or a directory of its jars.")
  String commit;

  @Parameters(index = "1..*", paramLabel = "LOAD", description = ComparedLoad.HELP)
  List<ComparedLoad> named = List.of(ComparedLoad.HTTP_PUT_64, ComparedLoad.HTTP_GET_64);

  /**
   * One round: the medians of its turns, and the ratios of their sums. A ratio of medians would
   * leave out what costs only now and then, such as snapshots.
   */
  private record Round(Figures now, Figures then, double rate, double cpu) {
    static Round of(List<Figures> now, List<Figures> then) {
      double rate = sum(now, Figures::perSecond) / sum(then, Figures::perSecond);
      ToDoubleFunction<Figures> cpuTime = turn -> turn.cpuMicros() * turn.perSecond();
      double cpu = sum(now, cpuTime) / sum(then, cpuTime) / rate;
      return new Round(Figures.median(now), Figures.median(then), rate, cpu);
    }

    private static double sum(List<Figures> turns, ToDoubleFunction<Figures> figure) {
      return turns.stream().mapToDouble(figure).sum();
    }
  }

  @Override
  Requirements requirements() {
    return selection.requirements(named, 2);
  }

  @Override
  boolean passes() throws IOException, InterruptedException {
    if (roundCount < 1) {
      throw new IllegalArgumentException("--rounds must be at least 1");
    }
    List<ComparedLoad> loads = selection.of(named);
    Map<String, String> ofNow =
        timing.isQuick
            ? Map.of("QUORATE_NODE_OPTS", QUICK_JVM, "QUORATE_GATEWAY_OPTS", QUICK_JVM)
            : Map.of();
    Map<String, String> ofThen = new HashMap<>(ofNow);
    ofThen.put("QUORATE_LIB", OlderBuild.jars(commit));
    Map<ComparedLoad, List<Round>> rounds = new LinkedHashMap<>();
    for (int round = 1; round <= roundCount; round++) {
      System.out.printf("round %d of %d%n", round, roundCount);
      try (Side then = QuorateSide.start("compare-then", ofThen);
          Side now = QuorateSide.start("compare-now", ofNow)) {
        ComparedLoad.fill(now, loads);
        ComparedLoad.fill(then, loads);
        for (ComparedLoad load : loads) {
          System.out.println(load.title);
          rounds.computeIfAbsent(load, key -> new ArrayList<>()).add(compare(load.spec, now, then));
        }
      }
    }
    return report(rounds);
  }

  private Round compare(LoadSpec load, Side now, Side then)
      throws IOException, InterruptedException {
    for (Side side : List.of(then, now)) {
      Measured.warmUp(side, load, timing.warmUp());
    }
    List<Figures> ofNow = new ArrayList<>();
    List<Figures> ofThen = new ArrayList<>();
    // A put of a large value can take a second by itself.
    boolean isLarge = load.hasLargeValues();
    Duration window = isLarge ? timing.measured() : Duration.ofSeconds(1);
    int turns = isLarge ? 4 : timing.isQuick ? 8 : 24;
    for (int turn = 0; turn < turns; turn++) {
      // The second finds the machine warmer, or throttled, so the order alternates.
      boolean isNowFirst = turn % 2 == 0;
      for (boolean isNow : new boolean[] {isNowFirst, !isNowFirst}) {
        (isNow ? ofNow : ofThen).add(Figures.of(Measured.once(isNow ? now : then, load, window)));
      }
    }
    Round round = Round.of(ofNow, ofThen);
    System.out.println(cell("  rate %.2f ×, CPU %.2f ×", round.rate(), round.cpu()));
    return round;
  }

  /** Prints the medians, and returns whether this build is fast enough. */
  private boolean report(Map<ComparedLoad, List<Round>> rounds) {
    double least = timing.isQuick || roundCount < 3 ? LEAST_QUICK : Comparison.LEAST_OF_BASELINE;
    ResultTable table = new ResultTable("Load", "This build", commit, "Rate", "CPU");
    List<ComparedLoad> slower = new ArrayList<>();
    rounds.forEach(
        (load, all) -> {
          double rate = Figures.median(all, Round::rate);
          table.add(
              load.title,
              median(all.stream().map(Round::now).toList()),
              median(all.stream().map(Round::then).toList()),
              cell("%.2f ×", rate),
              cell("%.2f ×", Figures.median(all, Round::cpu)));
          if (rate < least) {
            slower.add(load);
          }
        });
    System.out.println(table.text());
    if (!slower.isEmpty()) {
      System.err.println("below " + least + " of the rate of " + commit + ": " + slower);
    }
    return slower.isEmpty();
  }

  private static String median(List<Figures> rounds) {
    Figures median = Figures.median(rounds);
    return cell("%s/s, p50 / p99 %s ms, %s µs CPU", median.rate(), median.latency(), median.cpu());
  }
}
