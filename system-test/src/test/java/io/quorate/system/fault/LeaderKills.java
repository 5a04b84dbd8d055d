package io.quorate.system.fault;

import io.quorate.system.fault.inject.FaultKind;
import io.quorate.system.harness.ResultPage;
import io.quorate.system.harness.net.NetworkedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures how long clients go without a successful write when a leader is killed. */
@CommandLine.Command(
    name = "leader-kills",
    description = "Kill a group's leader many times (15 minutes).")
final class LeaderKills extends FaultCommand {
  @Mixin final ResultPage page = new ResultPage("internals/RELIABILITY.md");
  @Mixin final LoadRate rate = new LoadRate();

  @Option(names = "--kills", paramLabel = "N", description = "Leaders to kill (${DEFAULT-VALUE}).")
  int kills = 30;

  @Option(
      names = "--commit",
      paramLabel = "COMMIT",
      description = "Measure this commit instead of the checkout.")
  @Nullable String commit;

  @Override
  protected boolean passes() throws IOException, InterruptedException {
    rate.apply();
    NetworkedCluster.Options cluster = NetworkedCluster.Options.DEFAULT;
    RunResult result =
        FaultRun.run(
            new FaultRun.Options(
                "leader-kills",
                seed,
                List.of(FaultKind.KILL_LEADER),
                Duration.ofHours(2),
                kills,
                0,
                commit == null ? cluster : cluster.ofCommit(commit)));
    page.publish("leader-kills", new FaultReport(result).leaderKills(page.caption()));
    return result.passes();
  }
}
