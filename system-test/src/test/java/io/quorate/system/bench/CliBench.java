package io.quorate.system.bench;

import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ResultTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The CPU time of short commands, with the launcher and the start of the JVM. */
@CommandLine.Command(
    name = "cli",
    description = "Measure the CPU time of `kv get` and `--help` (1 minute).")
final class CliBench extends Benchmark {
  private static final int RUNS = 9;

  @Override
  void measure() throws Exception {
    try (DevCluster cluster =
        DevCluster.start("cli", new DevCluster.Options(1, 1, Map.of(), false))) {
      Cli cli = new Cli(cluster, cluster.session());
      cli.runInProcess("kv", "put", "key", "value").orFail();
      ResultTable table = new ResultTable("Command", "Median CPU time, s", "Highest, s");
      for (String command : List.of("kv get key", "--help")) {
        double[] seconds = new double[RUNS];
        for (int i = 0; i < RUNS; i++) {
          seconds[i] = cpuSeconds(cli, command);
        }
        Arrays.sort(seconds);
        table.add(
            command,
            ResultTable.cell("%.2f", seconds[RUNS / 2]),
            ResultTable.cell("%.2f", seconds[RUNS - 1]));
      }
      print(table);
    }
  }

  private static double cpuSeconds(Cli cli, String arguments) throws Exception {
    List<String> timed =
        new ArrayList<>(List.of("bash", "-c", "TIMEFORMAT='%U %S'; time \"$@\" 2>&1", "time"));
    timed.addAll(cli.command(arguments.split(" ")));
    String times = Command.run(timed, cli.environment(), Duration.ofMinutes(1)).orFail().err();
    return Stream.of(times.strip().replace(',', '.').split(" "))
        .mapToDouble(Double::parseDouble)
        .sum();
  }
}
