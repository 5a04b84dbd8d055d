package io.quorate.cli.cluster;

import io.quorate.cli.CliException;
import io.quorate.cli.Shell;
import io.quorate.client.Admin;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.JobInfo;
import io.quorate.proto.access.Principal;
import java.util.Objects;
import picocli.CommandLine.Option;

/** The option of commands that remove replicas, and the backup that it makes. */
final class BackupFirst {
  @Option(
      names = "--backup-first",
      description = "Back up the cluster, and change nothing unless that succeeds.")
  boolean isRequested;

  static void run(Shell shell, Admin admin) {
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
