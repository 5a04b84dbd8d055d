package io.quorate.system.bench;

import io.quorate.system.harness.CommandGroup;
import picocli.CommandLine;

/** The main class of {@code system-test/bench}. */
@CommandLine.Command(
    name = "system-test/bench",
    description = {
      "Run a benchmark. The method is in docs/internals/BENCHMARKS.md.",
      "The deadline is 30 minutes, or 180 if arguments select what is measured."
    },
    subcommands = {
      EtcdBench.class,
      FleetBench.class,
      ZonesBench.class,
      SickBench.class,
      LargeBench.class,
      AgeBench.class,
      CommitBench.class,
      IdleBench.class,
      ScalingBench.class,
      WatchBench.class,
      NoisyBench.class,
      NeighboursBench.class,
      BackupBench.class,
      ReplacementBench.class,
      MoveBench.class,
      ErasureBench.class,
      RestartBench.class,
      CliBench.class,
      TenantsBench.class,
      TestServerBench.class,
    })
public final class Benchmarks extends CommandGroup {
  public static void main(String[] arguments) {
    new Benchmarks().run(arguments);
  }
}
