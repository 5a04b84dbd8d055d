package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.harness.OlderBuild;
import io.quorate.system.harness.ResultTable;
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

  /** A smaller difference in throughput is within what measurements vary. */
  private static final double LEAST = 0.95;

  private static final int LEAST_SECONDS = 8;

  @Mixin final MeasuringLoop loop = new MeasuringLoop();
  @Mixin final LoadSelection selection = new LoadSelection();

  @Option(names = "--rounds", paramLabel = "N", description = "Rounds (${DEFAULT-VALUE}).")
  int roundCount = 1;

  @Option(names = "--tls", description = "Use TLS for the clients and between the servers.")
  boolean hasTls;

  @Parameters(
      index = "0",
      paramLabel = "COMMIT",
      description =
          "The commit to compare with, or a directory of its jars. With self, the ratios show"
              + " how much two clusters of this build differ.")
  String commit;

  @Parameters(index = "1..*", paramLabel = "LOAD", description = ComparedLoad.HELP)
  List<ComparedLoad> named = List.of(ComparedLoad.HTTP_PUT_64, ComparedLoad.HTTP_GET_64);

  /**
   * One round: its turns, and the ratios of their sums. A ratio of medians would leave out what
   * costs only now and then, such as snapshots.
   */
  private record Round(Turns now, Turns then) {
    double rate() {
      return now.sum(Figures::perSecond) / then.sum(Figures::perSecond);
    }

    double cpu() {
      ToDoubleFunction<Figures> cpuTime = turn -> turn.cpuMicros() * turn.perSecond();
      return now.sum(cpuTime) / then.sum(cpuTime) / rate();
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
        loop.isQuick
            ? Map.of("QUORATE_NODE_OPTS", QUICK_JVM, "QUORATE_GATEWAY_OPTS", QUICK_JVM)
            : Map.of();
    Map<String, String> ofThen = new HashMap<>(ofNow);
    if (!commit.equals("self")) {
      ofThen.put("QUORATE_LIB", OlderBuild.jars(commit));
    }
    boolean hasEtcdPort = ComparedLoad.needEtcdPort(loads);
    Map<ComparedLoad, List<Round>> rounds = new LinkedHashMap<>();
    for (int round = 1; round <= roundCount; round++) {
      System.out.printf("round %d of %d%n", round, roundCount);
      try (Side then = QuorateSide.start("compare-then", ofThen, hasEtcdPort, hasTls);
          Side now = QuorateSide.start("compare-now", ofNow, hasEtcdPort, hasTls)) {
        ComparedLoad.fill(now, loads);
        ComparedLoad.fill(then, loads);
        for (ComparedLoad load : loads) {
          rounds.computeIfAbsent(load, key -> new ArrayList<>()).add(compare(load, now, then));
        }
      }
    }
    return report(rounds);
  }

  private Round compare(ComparedLoad load, Side now, Side then)
      throws IOException, InterruptedException {
    // A put of a large value can take a second by itself, so its turns stay whole.
    MeasuringLoop.Plan whole = loop.plan(load.spec);
    int seconds = Math.max(LEAST_SECONDS, (int) whole.total().toSeconds());
    MeasuringLoop.Plan plan =
        load.spec.hasLargeValues()
            ? whole
            : new MeasuringLoop.Plan(seconds, Duration.ofSeconds(1), false);
    List<Subject> subjects =
        List.of(
            Subject.of("the other build", then, load.spec),
            Subject.of("this build", now, load.spec));
    List<Turns> turns = loop.measure(load.title, subjects, plan);
    Round round = new Round(turns.get(1), turns.get(0));
    System.out.println(cell("  rate %.2f ×, CPU %.2f ×", round.rate(), round.cpu()));
    return round;
  }

  /** Prints the medians, and returns whether this build is fast enough. */
  private boolean report(Map<ComparedLoad, List<Round>> rounds) {
    double least = loop.isQuick || roundCount < 3 ? LEAST_QUICK : LEAST;
    ResultTable table = new ResultTable("Load", "This build", commit, "Rate", "CPU");
    List<ComparedLoad> slower = new ArrayList<>();
    rounds.forEach((load, all) -> {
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

  private static String median(List<Turns> rounds) {
    Turns all =
        new Turns(
            rounds.stream().map(Turns::median).toList(), rounds.stream().allMatch(Turns::isWarm));
    Figures median = all.median();
    return cell(
        "%s a second, p50 / p99 %s ms, %s µs CPU", all.rate(), median.latency(), median.cpu());
  }
}
