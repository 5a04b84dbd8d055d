package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.harness.ResultTable;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** What servers use while they get no requests. */
@CommandLine.Command(
    name = "idle",
    description = "Measure the CPU time and the memory of idle servers (6 minutes).")
final class IdleBench extends Benchmark {
  /** A minute after their start, more than half of what idle servers do is compiling. */
  private static final Duration SETTLING = Duration.ofMinutes(4);

  private static final Duration WINDOW = Duration.ofMinutes(1);

  @Option(names = "--groups", paramLabel = "N", description = "Groups (${DEFAULT-VALUE}).")
  int groups = 16;

  @Override
  void measure() throws IOException, InterruptedException {
    try (QuorateSide side = QuorateSide.start("idle", groups)) {
      Thread.sleep(SETTLING.toMillis());
      CpuMeter meter = new CpuMeter(side.pids());
      Thread.sleep(WINDOW.toMillis());
      Map<String, Long> micros = meter.usedMicros();
      ResultTable table = new ResultTable("Process", "Share of a core", "Resident memory, MB");
      for (Map.Entry<String, Long> process : side.pids().entrySet()) {
        table.add(
            process.getKey(),
            cell("%.1f%%", 100 * micros.get(process.getKey()) / (WINDOW.toNanos() / 1e3)),
            cell("%d", ProcessUsage.residentBytes(process.getValue()) >> 20));
      }
      print(table);
    }
  }
}
