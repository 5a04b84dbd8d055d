package io.quorate.system.fault;

import io.quorate.system.fault.inject.FaultKind;
import io.quorate.system.harness.OlderBuild;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** A rolling restart of a cluster that starts with an older build and restarts with this one. */
@CommandLine.Command(
    name = "upgrade",
    description = "Upgrade a cluster from another commit, one process after the other.")
final class Upgrade extends FaultCommand {
  @Parameters(paramLabel = "COMMIT", description = "The commit to upgrade from.")
  String commit;

  @Override
  protected boolean passes() throws IOException, InterruptedException {
    FaultRun.Options options =
        FaultRun.Options.once("upgrade", seed, List.of(FaultKind.ROLLING_RESTART));
    String jars = OlderBuild.jars(commit);
    return FaultRun.run(options.withCluster(options.cluster().withOlderBuild(jars))).passes();
  }
}
