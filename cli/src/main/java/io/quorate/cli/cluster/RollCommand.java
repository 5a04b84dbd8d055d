package io.quorate.cli.cluster;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.job.JobCommand;
import io.quorate.cli.job.JobWait;
import io.quorate.cli.job.WaitOption;
import io.quorate.client.Admin;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.ListJobs;
import io.quorate.client.admin.MemberRequests.RestartNodes;
import io.quorate.client.admin.NodeInfo;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate cluster roll}: a rolling restart. */
@Command(
    name = "roll",
    header = "Restart the nodes one after the other.",
    description = {
      "Each node transfers its leaderships and is then restarted: by the --restart command, or by",
      "hand after a prompt. The next node follows when all replicas have caught up. Run this",
      "command again to continue after an interruption; `quorate job cancel` cancels the roll."
    },
    footer = {
      "  quorate cluster roll",
      "  quorate cluster roll n2 n3 --dry-run",
      "  quorate cluster roll --restart 'ssh root@10.0.0.$${QUORATE_NODE#n} systemctl restart quorate-node'"
    })
final class RollCommand extends ResultCommand {
  @Parameters(
      paramLabel = "NODE",
      arity = "0..*",
      description = "Only these nodes, in this order (default: all).")
  List<String> nodes = List.of();

  @Option(
      names = "--restart",
      paramLabel = "COMMAND",
      description = "A shell command that restarts the node $QUORATE_NODE.")
  @Nullable String command;

  @Option(names = "--dry-run", description = "Only show the nodes, in restart order.")
  boolean dryRun;

  @Mixin WaitOption waitOption = new WaitOption();

  @Override
  public Integer call() {
    Admin admin = admin();
    Optional<JobInfo> running =
        admin.call(new ListJobs()).stream()
            .filter(job -> !job.hasEnded() && job.kind().equals("cluster.restart"))
            .findFirst();
    shell.warnIfIgnored(
        command != null && !waitOption.waits,
        "--restart",
        "no node is restarted with --no-wait; run this again without it");
    shell.warnIfIgnored(
        running.isPresent() && !nodes.isEmpty(),
        "NODE",
        "the running job restarts the nodes that it was started with");
    if (dryRun) {
      running.ifPresent(
          job -> shell.say("would continue job " + job.jobId() + " with its remaining nodes"));
      List<NodeInfo> planned =
          nodes.isEmpty() ? admin.nodes() : nodes.stream().map(admin::node).toList();
      print(ClusterCommand.nodeTable(), planned);
      return ExitCode.OK;
    }
    running.ifPresent(job -> shell.say("continuing job " + job.jobId()));
    JobInfo job = running.orElseGet(() -> admin.call(new RestartNodes(nodes)));
    return new JobWait(shell, admin, this::restart)
        .report(this, JobCommand.table(), job, waitOption.waits);
  }

  private void restart(String node) {
    if (!nodes.isEmpty() && !nodes.contains(node)) {
      throw CliException.conflict(
          "another rolling restart is in progress, and its next node is %s: finish it with quorate cluster roll, or end it with quorate job cancel"
              .formatted(node));
    }
    if (command == null) {
      shell.say("restart " + node + " now");
      return;
    }
    shell.say("restarting " + node);
    ProcessBuilder restart =
        Shell.script(command, !printsText())
            .redirectOutput(ProcessBuilder.Redirect.INHERIT)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    restart.environment().put("QUORATE_NODE", node);
    Shell.restoreLocale(restart.environment());
    try {
      int code = restart.start().waitFor();
      if (code != 0) {
        throw CliException.error(
            "the restart of %s failed with exit code %s; run this again to continue"
                .formatted(node, code));
      }
    } catch (IOException e) {
      throw CliException.error("can't run the restart command: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CliException(ExitCode.INTERRUPTED, "interrupted; the job goes on");
    }
  }
}
