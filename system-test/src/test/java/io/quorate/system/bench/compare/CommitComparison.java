package io.quorate.system.bench.compare;

import io.quorate.cli.bench.workload.KeySpace;
import io.quorate.system.bench.DocumentTable;
import io.quorate.system.bench.Measured;
import io.quorate.system.bench.QuorateSide;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;

/**
 * This build and an older one under the same loads, by turns of a second, each in a cluster of its
 * own: what the machine does to one it does to the other. The JIT compiler optimizes each process
 * differently, which makes some percent, so each round starts new clusters, and the median round
 * counts. Started by {@code system-test/compare-commit}.
 */
public final class CommitComparison {
  /** In a few seconds a server only gets warm without the optimizing compiler. */
  private static final String QUICK_JVM = "-XX:TieredStopAtLevel=1";

  /** Of the older build's rate. */
  private static final double LEAST = 0.95;

  /** Short windows of one round scatter. */
  private static final double LEAST_QUICK = 0.8;

  private final Options options;
  private final List<Row> rows;
  private final Map<Row, List<Round>> rounds = new LinkedHashMap<>();

  private CommitComparison(Options options) {
    this.options = options;
    this.rows = Row.all().stream().filter(row -> options.wants(row.name())).toList();
  }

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

  /**
   * Measures. Exits with 1 when this build is slower than it may be.
   *
   * @param arguments the commit, the directory of its jars, and as for {@link Comparison}
   */
  public static void main(String[] arguments) throws Exception {
    List<String> list = Arrays.asList(arguments);
    String commit = list.get(0);
    Options options;
    try {
      options =
          Options.parse(list.subList(2, list.size()), Row.all().stream().map(Row::name).toList());
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage());
      System.exit(2);
      return;
    }
    CommitComparison comparison = new CommitComparison(options);
    Map<String, String> ofNow =
        options.isQuick()
            ? Map.of("QUORATE_NODE_OPTS", QUICK_JVM, "QUORATE_GATEWAY_OPTS", QUICK_JVM)
            : Map.of();
    Map<String, String> ofThen = new HashMap<>(ofNow);
    ofThen.put("QUORATE_LIB", list.get(1));
    for (int round = 1; round <= options.rounds(); round++) {
      System.out.printf("round %d of %d%n", round, options.rounds());
      try (QuorateSide then = QuorateSide.start("compare-then", ofThen);
          QuorateSide now = QuorateSide.start("compare-now", ofNow)) {
        comparison.measure(now, then);
      }
    }
    DocumentTable table =
        new DocumentTable("commit", "Measure", "This build", "Commit " + commit, "Rate", "CPU");
    boolean isFastEnough = comparison.judge(table);
    if (list.contains("--write")) {
      table.write();
    }
    System.exit(isFastEnough ? 0 : 1);
  }

  private void measure(QuorateSide now, QuorateSide then) throws IOException, InterruptedException {
    Set<KeySpace> stored = new HashSet<>();
    for (Row row : rows) {
      if (stored.add(row.load().workload().keySpace())) {
        now.fill(row.load().workload());
        then.fill(row.load().workload());
      }
    }
    for (Row row : rows) {
      System.out.println(row.title());
      rounds.computeIfAbsent(row, key -> new ArrayList<>()).add(compare(row, now, then));
    }
  }

  private Round compare(Row row, QuorateSide now, QuorateSide then)
      throws IOException, InterruptedException {
    for (QuorateSide side : List.of(then, now)) {
      Measured.warmUp(side, row.load(), options.warmUp());
    }
    List<Figures> ofNow = new ArrayList<>();
    List<Figures> ofThen = new ArrayList<>();
    // The speed of a shared machine changes within seconds; a put of a large value can take as
    // long.
    boolean isLarge = row.load().workload().valueBytes() > LoadSpec.VALUE_BYTES;
    Duration window = isLarge ? options.measured() : Duration.ofSeconds(1);
    int turns = isLarge ? 4 : options.isQuick() ? 8 : 24;
    for (int turn = 0; turn < turns; turn++) {
      // The second finds the machine warmer, or throttled, so the order alternates.
      boolean isNowFirst = turn % 2 == 0;
      for (boolean isNow : new boolean[] {isNowFirst, !isNowFirst}) {
        Measured measured = Measured.once(isNow ? now : then, row.load(), window);
        (isNow ? ofNow : ofThen).add(Figures.of(measured));
      }
    }
    Round round = Round.of(ofNow, ofThen);
    System.out.println("  rate " + ratio(round.rate()) + ", CPU " + ratio(round.cpu()));
    return round;
  }

  private boolean judge(DocumentTable table) {
    double least = options.isQuick() ? LEAST_QUICK : LEAST;
    boolean isFastEnough = true;
    for (Row row : rows) {
      List<Round> all = rounds.getOrDefault(row, List.of());
      double rate = Figures.median(all, Round::rate);
      table.add(
          row.title(),
          Figures.median(all.stream().map(Round::now).toList()).text(),
          Figures.median(all.stream().map(Round::then).toList()).text(),
          ratio(rate),
          ratio(Figures.median(all, Round::cpu)));
      if (rate < least) {
        isFastEnough = false;
        System.err.println(row.title() + ": " + ratio(rate) + " is less than " + ratio(least));
      }
    }
    return isFastEnough;
  }

  private static String ratio(double value) {
    return String.format(Locale.ROOT, "%.2f ×", value);
  }
}
