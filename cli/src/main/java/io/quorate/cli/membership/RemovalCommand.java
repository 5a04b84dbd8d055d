package io.quorate.cli.membership;

import io.quorate.cli.CliException;
import io.quorate.cli.backup.BackupCommand;
import io.quorate.cli.backup.LastBackup;
import io.quorate.cli.job.JobWait;
import io.quorate.client.Admin;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MembershipPlan;
import io.quorate.model.access.Principal;
import java.util.Objects;
import picocli.CommandLine.Option;

/** A membership change that removes replicas. It names the last backup, and can make one first. */
abstract class RemovalCommand extends MembershipCommand {
  @Option(
      names = "--backup-first",
      description = "Back up the cluster, and change nothing unless that succeeds.")
  boolean backsUpFirst;

  /** Whether the plan deletes copies of data, so that the last backup matters. */
  boolean removesReplicas(MembershipPlan plan) {
    return hasWork(plan);
  }

  @Override
  void annotate(Admin admin, MembershipPlan plan) {
    if (removesReplicas(plan)) {
      shell.say("last backup of the cluster: " + LastBackup.ofCluster(admin).text());
    }
  }

  @Override
  void prepare(Admin admin) {
    if (!backsUpFirst) {
      return;
    }
    JobInfo job =
        new JobWait(shell, admin).untilEnded(admin.call(new CreateBackup(Principal.SYSTEM_TENANT)));
    if (!job.state().equals("ok")) {
      throw CliException.conflict(
          "the backup did not succeed, so no members were changed: "
              + Objects.requireNonNullElse(job.error(), job.state()));
    }
    shell.say("created the backup " + BackupCommand.backupIdOf(job));
  }
}
