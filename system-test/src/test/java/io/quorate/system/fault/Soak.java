package io.quorate.system.fault;

import io.quorate.system.fault.inject.FaultKind;
import io.quorate.system.harness.ResultPage;
import io.quorate.system.harness.net.NetworkedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** All kinds of faults for a long time. A quarter of the rounds have two faults at once. */
@CommandLine.Command(name = "soak", description = "Inject random faults of all kinds.")
final class Soak extends FaultCommand {
  private static final double OVERLAPPING_SLOTS = 0.25;

  @Mixin final ResultPage page = new ResultPage("internals/RELIABILITY.md");
  @Mixin final LoadRate rate = new LoadRate();

  @Option(
      names = "--minutes",
      paramLabel = "N",
      description = "How long to run (${DEFAULT-VALUE}).")
  int minutes = 30;

  @Option(names = "--faults", paramLabel = "N", description = "Stop after this many faults.")
  int faults = Integer.MAX_VALUE;

  @Option(
      names = "--kinds",
      paramLabel = "KIND",
      split = ",",
      description = "Inject only these of ${COMPLETION-CANDIDATES}.")
  List<FaultKind> kinds = List.of(FaultKind.values());

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Storage nodes (${DEFAULT-VALUE}). Membership changes need 5.")
  int nodes = 3;

  @Override
  protected boolean passes() throws IOException, InterruptedException {
    rate.apply();
    RunResult result =
        FaultRun.run(
            new FaultRun.Options(
                "soak",
                seed,
                kinds,
                Duration.ofMinutes(minutes),
                faults,
                OVERLAPPING_SLOTS,
                NetworkedCluster.Options.DEFAULT.withNodes(nodes).withSmallDisk("n3")));
    page.publish("soak", new FaultReport(result).soak(page.caption()));
    return result.passes();
  }
}
