package io.quorate.system.bench;

import io.quorate.cli.bench.workload.Workload;
import io.quorate.storage.replica.IncrementSchedule;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/** Warms several running systems up for a load, and measures them in turns. */
final class Rounds {
  /** Large values stall at snapshots and write-backs, which a short measurement can miss. */
  private static final int LARGE_VALUE_FACTOR = 3;

  /** Quorate writes an increment once its writes have paused for nearly this long. */
  static final Duration INCREMENT_DELAY =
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

  /** The kinds of request that the servers have compiled their code for. */
  private final Set<List<Object>> warmKinds = new HashSet<>();

  /** By this time, Quorate has begun the increments for all its writes so far. */
  private long incrementsDueNanos = System.nanoTime();

  /** Returns the medians of each system. */
  Map<Side, Figures> measure(Map<String, Side> sides, Side quorate, Side etcd, LoadSpec load)
      throws IOException, InterruptedException {
    Duration warmUp = nextWarmUp(load, quorate);
    for (Side side : sides.values()) {
      // etcd has no JIT compiler.
      Measured.warmUp(side, load, side.equals(etcd) ? Measured.SLICE : warmUp);
      loadEnded(side.equals(quorate), load);
    }
    Map<Side, Figures> medians = new HashMap<>();
    rounds(sides, quorate, load)
        .forEach((side, figures) -> medians.put(side, Figures.median(figures)));
    return medians;
  }

  private Duration nextWarmUp(LoadSpec load, Side quorate) {
    Workload workload = load.workload();
    if (!warmKinds.add(List.of(quorate, load.wire(), workload.mix(), load.hasLargeValues()))) {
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
