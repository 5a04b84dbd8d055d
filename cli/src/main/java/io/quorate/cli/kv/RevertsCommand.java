package io.quorate.cli.kv;

import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.Table;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.RevertInfo;
import io.quorate.client.admin.RevertRequests.ListReverts;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code quorate kv reverts}: lists the jobs of reverts. */
@Command(
    name = "reverts",
    header = "List the last reverts and their results, newest first.",
    footer = "  quorate kv reverts")
final class RevertsCommand extends ResultCommand {
  private static final Table<RevertInfo> TABLE =
      Table.of(RevertInfo.class)
          .text("JOB", revert -> revert.job().jobId())
          .text("TARGET", revert -> revert.job().target())
          .text("STATE", revert -> revert.job().state())
          .text("BY", revert -> revert.job().subject())
          .text("STARTED", revert -> revert.job().startedAt())
          .number("RESTORED", RevertInfo::restored)
          .number("DELETED", RevertInfo::deleted)
          .number("SKIPPED", RevertInfo::skipped)
          .withNote(revert -> progress(revert.job()));

  @Override
  public Integer call() {
    print(TABLE, client().admin().call(new ListReverts()));
    return ExitCode.OK;
  }

  private static @Nullable String progress(JobInfo job) {
    return job.error() != null ? job.error() : job.hasEnded() ? job.warning() : job.progress();
  }
}
