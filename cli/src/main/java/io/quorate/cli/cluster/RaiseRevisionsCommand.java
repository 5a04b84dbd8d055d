package io.quorate.cli.cluster;

import io.quorate.cli.Confirmation;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.job.JobCommand;
import io.quorate.cli.job.JobWait;
import io.quorate.cli.job.WaitOption;
import io.quorate.client.Admin;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.RaiseRevisions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate cluster raise-revisions}: the step after a rollback of all disks. */
@Command(
    name = "raise-revisions",
    header = "Raise all revisions after the disks of the cluster were rolled back.",
    description = {
      "A cluster that runs on an earlier image of its disks would issue ETags, fencing tokens and",
      "job ids a second time. Run this before clients connect to it."
    },
    footer = {"  quorate cluster raise-revisions --dry-run", "  quorate cluster raise-revisions"})
final class RaiseRevisionsCommand extends ResultCommand {
  @Mixin Confirmation confirmation = new Confirmation();

  @Option(names = "--dry-run", description = "Only show the new revision.")
  boolean dryRun;

  @Option(
      names = "--above",
      paramLabel = "REVISION",
      description = "Also raise them above this revision, which clients have seen elsewhere.")
  @Nullable Long above;

  @Mixin WaitOption waitOption = new WaitOption();

  @Override
  public Integer call() {
    Admin admin = admin();
    if (dryRun) {
      JobInfo planned = admin.call(new RaiseRevisions(true, above));
      print(planned, job -> String.valueOf(job.progress()));
      JobWait.comment(shell, planned);
      return ExitCode.OK;
    }
    confirmation.ask(
        shell,
        "All groups lose their history: watches and scans must start again, locks get new fencing"
            + " tokens, and restores to a later time need a new backup.",
        "raise");
    JobInfo job = admin.call(new RaiseRevisions(false, above));
    return new JobWait(shell, admin).report(this, JobCommand.table(), job, waitOption.waits);
  }
}
