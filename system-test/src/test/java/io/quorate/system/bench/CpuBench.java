package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.cli.bench.workload.Mix;
import io.quorate.system.bench.profile.LayerProfile;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** CPU time, which says more on a shared machine than operations per second do. */
@CommandLine.Command(
    name = "cpu",
    description = "Measure CPU time by process and by layer, and of idle servers (10 minutes).")
final class CpuBench extends Benchmark {
  private static final int CONNECTIONS = 64;
  private static final int IDLE_GROUPS = 16;

  enum Part {
    PROCESSES,
    LAYERS,
    IDLE
  }

  @Mixin final Timing timing = new Timing();

  @Parameters(
      paramLabel = "PART",
      description =
          "Measure only these of processes, layers, idle. For layers, set ASYNC_PROFILER to the"
              + " directory of an async-profiler.")
  List<Part> parts = List.of(Part.values());

  private final ResultTable table = new ResultTable("Work", "Gateway", "Each storage node");
  private final LayerProfile profile = new LayerProfile();

  @Override
  void measure() throws IOException, InterruptedException {
    if (parts.contains(Part.PROCESSES) || parts.contains(Part.LAYERS)) {
      try (QuorateSide side = QuorateSide.start("cpu")) {
        side.fill(LoadSpec.workload(Mix.PUTS));
        operation(side, "put", LoadSpec.http(Mix.PUTS, CONNECTIONS));
        operation(side, "get", LoadSpec.http(Mix.GETS, CONNECTIONS));
      }
    }
    if (parts.contains(Part.IDLE)) {
      idle();
    }
    if (parts.contains(Part.PROCESSES) || parts.contains(Part.IDLE)) {
      page.publish("cpu", table);
    }
    profile.publish(page, "layers");
  }

  private void operation(Side side, String name, LoadSpec load)
      throws IOException, InterruptedException {
    // A new cluster needs longer than one load's own warm-up.
    Measured.warmUp(side, load, timing.warmUp());
    Measured measured = timing.measure(side, load);
    if (parts.contains(Part.PROCESSES)) {
      double operations = measured.load().operations();
      table.add(
          cell("One HTTP %s, %d connections", name, CONNECTIONS),
          cell("%.1f µs", mean(measured.cpuMicros(), true) / operations),
          cell("%.1f µs", mean(measured.cpuMicros(), false) / operations));
    }
    if (parts.contains(Part.LAYERS)) {
      var unused =
          profile.add(
              "One " + name,
              side.pids(),
              () -> Measured.once(side, load, timing.measured()),
              result -> result.load().operations());
    }
  }

  private void idle() throws IOException, InterruptedException {
    Duration window = timing.measured().multipliedBy(6);
    try (QuorateSide side = QuorateSide.start("cpu-idle", IDLE_GROUPS)) {
      System.out.println("leaving the servers idle for " + 5 * window.toSeconds() + " s");
      // A minute after their start, more than half of what idle servers do is compiling.
      Thread.sleep(4 * window.toMillis());
      CpuMeter meter = new CpuMeter(side.pids());
      Thread.sleep(window.toMillis());
      Map<String, Long> micros = meter.usedMicros();
      Map<String, Long> bytes = new HashMap<>();
      for (Map.Entry<String, Long> process : side.pids().entrySet()) {
        bytes.put(process.getKey(), ProcessUsage.residentBytes(process.getValue()));
      }
      Function<Boolean, String> usage =
          ofGateway ->
              cell(
                  "%.1f %% of a core, %.0f MB resident",
                  100 * mean(micros, ofGateway) / (window.toNanos() / 1e3),
                  mean(bytes, ofGateway) / (1 << 20));
      table.add("Idle with " + IDLE_GROUPS + " groups", usage.apply(true), usage.apply(false));
    }
  }

  /** The gateway's figure, or the mean of the storage nodes' figures. */
  private static double mean(Map<String, Long> byProcess, boolean ofGateway) {
    return byProcess.entrySet().stream()
        .filter(process -> process.getKey().equals("gateway") == ofGateway)
        .mapToLong(Map.Entry::getValue)
        .average()
        .orElseThrow();
  }
}
