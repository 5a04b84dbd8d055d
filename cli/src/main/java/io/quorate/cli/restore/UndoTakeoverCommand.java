package io.quorate.cli.restore;

import io.quorate.cli.Confirmation;
import io.quorate.cli.DryRun;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ResultCommand;
import io.quorate.client.Admin;
import io.quorate.client.admin.TakeoverRequests.UndoTakeover;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate cluster undo-takeover}: lets a replaced cluster accept writes again. */
@Command(
    name = "undo-takeover",
    header = "Accept writes again, although a rebuild has replaced this cluster.",
    description =
        "Stop the rebuilt cluster first; the command checks that for about a minute. If it returns with the same backup key, it rejects writes. Those that it has accepted are not copied.",
    footer = "  quorate cluster undo-takeover 3f9a1c52-7b1e-4c8a-9d26-5e0f4a7b8c91")
public final class UndoTakeoverCommand extends ResultCommand {
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(3);

  /** Enough for a check with the longest archive interval, which is ten minutes. */
  private static final int MAX_ATTEMPTS = 250;

  @Mixin Confirmation confirmation = new Confirmation();
  @Mixin DryRun dryRun = new DryRun();

  @Parameters(
      paramLabel = "CLUSTER",
      description = "The id of the rebuilt cluster, as quorate cluster health shows it.")
  String cluster = "";

  @Override
  public Integer call() throws InterruptedException {
    Admin admin = admin();
    dryRun.confirm(
        shell,
        confirmation,
        "This cluster would accept writes again. The writes that the rebuilt cluster has accepted are not copied.",
        cluster);
    shell.say(
        "Checking for about a minute that the rebuilt cluster does not write to the store...");
    undo(admin);
    shell.say("The takeover is undone. Check quorate cluster health, and then make a backup.");
    return ExitCode.OK;
  }

  private void undo(Admin admin) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        admin.call(new UndoTakeover(cluster));
        return;
      } catch (QuorateException e) {
        if (e.code() != ErrorCode.CHANGE_IN_PROGRESS || attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
      Thread.sleep(RETRY_INTERVAL);
    }
  }
}
