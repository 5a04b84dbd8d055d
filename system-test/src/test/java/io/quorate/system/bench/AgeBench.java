package io.quorate.system.bench;

import io.quorate.system.bench.age.AgeResults;
import io.quorate.system.bench.age.AgeRuns;
import io.quorate.system.bench.age.Scale;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.ResultTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Shows whether costs and sizes depend on what a store once contained. */
@CommandLine.Command(
    name = "age",
    description = {
      "Measure costs and sizes during 5 million changes, beside the first etcd on the PATH (10 minutes).",
      "Fails if a load's CPU time rises above 1.2 times that of the first tenth, or a size keeps growing."
    })
final class AgeBench extends BenchmarkCommand {
  enum Part {
    MIXED,
    LARGE
  }

  @Option(
      names = "--parts",
      split = ",",
      paramLabel = "PART",
      description = "Run only mixed (all loads) or large (the queue beside 3 million other keys).")
  Set<Part> parts = EnumSet.allOf(Part.class);

  @Option(names = "--quick", description = "Try the loads briefly. Only a wrong response fails.")
  boolean isQuick;

  @Override
  boolean passes() throws Exception {
    AgeRuns runs = new AgeRuns(isQuick ? Scale.QUICK : Scale.FULL);
    boolean isLevel = true;
    if (parts.contains(Part.MIXED)) {
      AgeResults results = runs.mixed();
      report(results);
      isLevel &= results.judge();
    }
    if (parts.contains(Part.LARGE)) {
      int keys = isQuick ? 30_000 : 3_000_000;
      AgeResults results = runs.queueBeside(keys);
      ResultTable table = results.table();
      table.note(ResultTable.cell("The tenant has %,d other keys.", keys));
      Benchmark.print(table);
      isLevel &= results.judge();
    }
    return isLevel || isQuick;
  }

  private static void report(AgeResults results) throws IOException, InterruptedException {
    Path chart = Distribution.find().root().resolve("system-test/target/age.svg");
    Files.writeString(chart, results.svg());
    ResultTable table = results.table();
    table.note("The other system is " + EtcdSide.version() + ".");
    table.note("A chart of each figure is in " + chart + ".");
    Benchmark.print(table);
  }
}
