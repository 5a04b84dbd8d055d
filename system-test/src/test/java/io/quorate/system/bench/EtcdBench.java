package io.quorate.system.bench;

import io.quorate.cli.bench.workload.Workload;
import io.quorate.storage.replica.IncrementSchedule;
import io.quorate.system.harness.OlderBuild;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Both systems under the same loads, and optionally an older build of Quorate. All clusters run
 * from start to end, so each is warmed up only once, and one of them is under load at a time. A
 * machine's speed changes from minute to minute, so the rounds of a load follow each other
 * directly, each begins with another system, and the figures are their medians.
 */
@CommandLine.Command(
    name = "etcd",
    description = "Compare Quorate with the first etcd on the PATH (30 minutes).")
final class EtcdBench extends Benchmark {
  /** Large values stall at snapshots and write-backs, which a short measurement can miss. */
  private static final int LARGE_VALUE_FACTOR = 3;

  /** Quorate writes an increment once its writes have paused for nearly this long. */
  private static final Duration INCREMENT_DELAY =
      Duration.ofMillis(IncrementSchedule.IDLE_MS).plusSeconds(1);

  @Option(names = "--rounds", paramLabel = "N", description = "Rounds (${DEFAULT-VALUE}).")
  int rounds = 3;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "The length of one measurement (${DEFAULT-VALUE}). Large values take three times as long.")
  int seconds = 10;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description =
          "The longest warm-up for the first load (${DEFAULT-VALUE}). Each further kind of request"
              + " gets a third of it.")
  int warmUpSeconds = 60;

  @Option(
      names = "--baseline",
      paramLabel = "COMMIT",
      description = "Also measure this commit, or the jars in this directory.")
  @Nullable String baseline;

  @Parameters(paramLabel = "LOAD", description = ComparedLoad.HELP)
  List<ComparedLoad> loads = List.of(ComparedLoad.values());

  /** The kinds of request that the servers have compiled their code for. */
  private final Set<List<Object>> warmKinds = new HashSet<>();

  /** By this time, Quorate has begun the increments for all its writes so far. */
  private long incrementsDueNanos = System.nanoTime();

  @Override
  void measure() throws IOException, InterruptedException {
    String version = EtcdSide.version();
    String jars = baseline == null ? null : OlderBuild.jars(baseline);
    Comparison comparison = new Comparison();
    try (Side quorate = QuorateSide.start("compare-quorate");
        Side older =
            jars == null ? null : QuorateSide.start("compare-then", Map.of("QUORATE_LIB", jars));
        Side etcd = new EtcdSide("compare-etcd")) {
      Map<String, Side> sides = new LinkedHashMap<>();
      sides.put("Quorate", quorate);
      sides.put("etcd", etcd);
      if (older != null) {
        sides.put("baseline", older);
      }
      for (Side side : sides.values()) {
        ComparedLoad.fill(side, loads);
      }
      for (ComparedLoad load : loads) {
        System.out.println(load.title);
        Duration warmUp = nextWarmUp(load.spec);
        for (Side side : sides.values()) {
          // etcd has no JIT compiler.
          Measured.warmUp(side, load.spec, side.equals(etcd) ? Measured.SLICE : warmUp);
          loadEnded(side.equals(quorate), load.spec);
        }
        Map<Side, List<Figures>> figures = rounds(sides, quorate, load.spec);
        comparison.add(
            load,
            Figures.median(figures.get(quorate)),
            Figures.median(figures.get(etcd)),
            older == null ? null : Figures.median(figures.get(older)));
      }
    }
    ResultTable table = comparison.withEtcd();
    table.note("The other system is " + version + ".");
    page.publish("etcd", table);
    if (baseline != null) {
      System.out.println(comparison.withBaseline().text() + "\n");
    }
    List<String> behind = comparison.behind();
    System.out.println(behind.isEmpty() ? "No row is behind." : String.join("\n", behind));
  }

  private Duration nextWarmUp(LoadSpec load) {
    Workload workload = load.workload();
    if (!warmKinds.add(List.of(load.wire(), workload.mix(), load.hasLargeValues()))) {
      return Measured.SLICE;
    }
    return Duration.ofSeconds(warmKinds.size() == 1 ? warmUpSeconds : warmUpSeconds / 3);
  }

  private void loadEnded(boolean isOfQuorate, LoadSpec load) {
    if (isOfQuorate && load.workload().mix().puts() > 0) {
      incrementsDueNanos = System.nanoTime() + INCREMENT_DELAY.toNanos();
    }
  }

  private Map<Side, List<Figures>> rounds(Map<String, Side> sides, Side quorate, LoadSpec load)
      throws IOException, InterruptedException {
    Map<String, Long> allPids = new LinkedHashMap<>();
    sides.forEach(
        (name, side) -> side.pids().forEach((process, pid) -> allPids.put(name + process, pid)));
    Duration length = Duration.ofSeconds(seconds);
    Duration measured = load.hasLargeValues() ? length.multipliedBy(LARGE_VALUE_FACTOR) : length;
    List<Map.Entry<String, Side>> order = new ArrayList<>(sides.entrySet());
    Map<Side, List<Figures>> figures = new LinkedHashMap<>();
    for (int round = 1; round <= rounds; round++) {
      for (Map.Entry<String, Side> turn : order) {
        // No system pays for what the previous one has left to do.
        TimeUnit.NANOSECONDS.sleep(incrementsDueNanos - System.nanoTime());
        CpuMeter.awaitIdle(allPids);
        WriteBack.await();
        Measured result = Measured.once(turn.getValue(), load, measured);
        loadEnded(turn.getValue().equals(quorate), load);
        if (result.load().operations() == 0) {
          throw new IOException("no operation succeeded: " + result.load().errors());
        }
        System.out.println("  round " + round + ", " + turn.getKey() + ": " + result.summary());
        figures.computeIfAbsent(turn.getValue(), side -> new ArrayList<>()).add(Figures.of(result));
      }
      order.add(order.remove(0));
    }
    return figures;
  }
}
