package io.quorate.system.bench;

import io.quorate.system.bench.fleet.FleetOptions;
import io.quorate.system.bench.fleet.FleetResults;
import io.quorate.system.bench.fleet.FleetRun;
import io.quorate.system.harness.ResultPage;
import java.io.IOException;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

/** Many control planes on one cluster of each system. The systems run one after the other. */
@CommandLine.Command(
    name = "fleet",
    description = {
      "Run imitated Kubernetes control planes on Quorate and on etcd (12 minutes). It needs Go.",
      "Fails if a part could not be measured, or a plane saw a wrong result."
    })
final class FleetBench extends BenchmarkCommand {
  @Mixin final ResultPage page = new ResultPage(Benchmark.PAGE);
  @Mixin final FleetOptions options = new FleetOptions();

  @Override
  Requirements requirements() {
    // The clients of 100 planes take about 1 GiB, and etcd takes as much for them.
    return new Requirements(6, 4 + options.mostPlanes() / 50);
  }

  @Override
  boolean passes() throws IOException, InterruptedException {
    FleetResults results = FleetRun.measureAll(options);
    results.publish(page);
    results.failures().forEach(System.err::println);
    return results.failures().isEmpty();
  }
}
