package io.quorate.cli.backup;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.job.JobCommand;
import io.quorate.cli.job.JobWait;
import io.quorate.cli.job.PriorityOption;
import io.quorate.cli.job.WaitOption;
import io.quorate.cli.output.Format;
import io.quorate.client.Admin;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.CreateGroupBackup;
import io.quorate.client.admin.BackupRequests.GetBackup;
import io.quorate.client.admin.BackupRequests.TryBackup;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.ListJobs;
import io.quorate.model.access.Principal;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate backup create}: backs up a tenant, a group or the cluster. */
@Command(
    name = "create",
    header = "Back up a tenant, a group, or the whole cluster.",
    description = {
      "Reads and writes continue during the backup. A cluster backup contains all tenants with",
      "their keys, users, roles and API keys. With -o json, the result has the new backup's id."
    },
    footer = {
      "  quorate backup create --tenant acme",
      "  quorate backup create --cluster --try --keep 7",
      "  quorate backup create --cluster --no-wait"
    })
final class BackupCreateCommand extends ResultCommand {
  /** The scope of a backup: a tenant, a group or the cluster. */
  static final class Scope {
    @Option(
        names = "--tenant",
        paramLabel = "TENANT",
        description = "The tenant whose keys are backed up.")
    private @Nullable String tenant;

    @Option(names = "--cluster", description = "Back up all tenants.")
    @SuppressWarnings("unused") // implied when the other options are absent
    private boolean isCluster;

    @Option(
        names = "--group",
        paramLabel = "GROUP",
        description = "Back up the keys that all tenants have in one Raft group.")
    private @Nullable String group;

    AdminRequest<JobInfo> request(@Nullable String priority, @Nullable Integer keep) {
      return group == null
          ? new CreateBackup(
              tenant == null ? Principal.SYSTEM_TENANT : tenant, null, priority, keep)
          : new CreateGroupBackup(group, priority, keep);
    }
  }

  private static final int MAX_ATTEMPTS = 3;

  @ArgGroup(multiplicity = "1")
  Scope scope;

  @Mixin WaitOption waitOption = new WaitOption();
  @Mixin PriorityOption priority = new PriorityOption();

  @Option(
      names = "--keep",
      paramLabel = "N",
      description =
          "Keep the last N of the backups that you have made of the same subject with --keep, and delete the older ones.")
  @Nullable Integer keep;

  @Option(names = "--try", description = "Test the new backup, as `quorate backup try` does.")
  boolean tests;

  @Override
  public Integer call() {
    if (tests && !waitOption.waits) {
      throw CliException.usage("--try must wait for the backup; omit --no-wait");
    }
    Admin admin = admin();
    JobInfo job = begin(admin);
    String backupId = BackupCommand.backupIdOf(job);
    if (waitOption.waits) {
      JobWait wait = new JobWait(shell, admin);
      job = wait.untilEnded(job);
      JobWait.comment(shell, job);
      if (tests && job.state().equals("ok")) {
        job = wait.untilEnded(admin.call(new TryBackup(backupId, priority.name)));
        JobWait.comment(shell, job);
      }
      if (job.state().equals("ok")) {
        BackupTables.print(
            this, backupId, BackupTables.table(), admin.call(new GetBackup(backupId)));
        return ExitCode.OK;
      }
    }
    BackupTables.print(this, backupId, JobCommand.table(), job);
    if (job.error() != null && format() != Format.TABLE) {
      // A script reads the result, and its log gets only this.
      shell.say("error: " + job.description() + " failed: " + job.error());
    }
    return waitOption.waits ? ExitCode.CONFLICT : ExitCode.OK;
  }

  /** A schedule may begin a backup at any moment, such as right after a cluster's first write. */
  private JobInfo begin(Admin admin) {
    for (int attempt = 1; ; attempt++) {
      try {
        return admin.call(scope.request(priority.name, keep));
      } catch (QuorateException e) {
        if (e.code() != ErrorCode.CHANGE_IN_PROGRESS
            || !waitOption.waits
            || attempt == MAX_ATTEMPTS) {
          throw e;
        }
        admin.call(new ListJobs()).stream()
            .filter(job -> !job.hasEnded() && job.kind().equals("backup.create"))
            .forEach(new JobWait(shell, admin)::untilEnded);
      }
    }
  }
}
