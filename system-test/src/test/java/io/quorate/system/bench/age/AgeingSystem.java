package io.quorate.system.bench.age;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.bench.age.AgeLoad.Work;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjDoubleConsumer;

/** Running servers with their loads, and the figures so far. Tenth 0 is the warm-up. */
final class AgeingSystem {
  private final String name;
  private final Footprint footprint;
  private final List<AgeLoad> loads;
  private final Runnable liveDataCheck;
  private final Map<String, Trend> costs = new LinkedHashMap<>();
  private final Map<String, Trend> sizes = new LinkedHashMap<>();
  private final long[] changes = new long[Trend.TENTHS + 1];
  private final double[] micros = new double[Trend.TENTHS + 1];
  private ThreadTimes lastReading;

  AgeingSystem(String name, Footprint footprint, List<AgeLoad> loads, Runnable liveDataCheck)
      throws IOException {
    this.name = name;
    this.footprint = footprint;
    this.loads = loads;
    this.liveDataCheck = liveDataCheck;
    this.lastReading = ThreadTimes.of(footprint.pids());
  }

  /** Runs one slice of each load. */
  void runRound(int tenth) throws Exception {
    micros[tenth] += readMicros();
    for (AgeLoad load : loads) {
      Work work = load.slice().run();
      double used = readMicros();
      micros[tenth] += used;
      changes[tenth] += work.changes();
      cost(load.title()).add(tenth, used / work.operations());
    }
    footprint.sampleFiles(sizesOf(tenth));
  }

  /** Checks the live data, and completes and prints the figures of a tenth. */
  void endTenth(int tenth) throws IOException, InterruptedException {
    micros[tenth] += readMicros();
    cost("All work, per change").add(tenth, micros[tenth] / changes[tenth]);
    liveDataCheck.run();
    footprint.sampleMemory(sizesOf(tenth));
    trends()
        .forEach((title, trend) ->
            System.out.println(
                cell("  %-8s %-38s %9s", name, title, Trend.format(trend.at(tenth)))));
    lastReading = ThreadTimes.of(footprint.pids());
  }

  private double readMicros() throws IOException {
    ThreadTimes earlier = lastReading;
    lastReading = ThreadTimes.of(footprint.pids());
    return lastReading.microsSince(earlier);
  }

  private Trend cost(String title) {
    return costs.computeIfAbsent(title + ", µs", key -> new Trend(Trend.Kind.COST));
  }

  private ObjDoubleConsumer<String> sizesOf(int tenth) {
    return (title, size) ->
        sizes.computeIfAbsent(title, key -> new Trend(Trend.Kind.SIZE)).add(tenth, size);
  }

  String name() {
    return name;
  }

  long warmChanges() {
    return Arrays.stream(changes).skip(1).sum();
  }

  Map<String, Trend> trends() {
    Map<String, Trend> all = new LinkedHashMap<>(costs);
    all.putAll(sizes);
    return all;
  }
}
