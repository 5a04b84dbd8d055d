package io.quorate.cli.backup;

import io.quorate.cli.ExitCode;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.job.JobCommand;
import io.quorate.cli.job.JobWait;
import io.quorate.cli.job.PriorityOption;
import io.quorate.cli.job.WaitOption;
import io.quorate.cli.output.Units;
import io.quorate.client.Admin;
import io.quorate.client.admin.BackupCondition;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.GetBackup;
import io.quorate.client.admin.BackupRequests.GetBackupStatus;
import io.quorate.client.admin.BackupRequests.TryBackup;
import io.quorate.client.admin.BackupRequests.TryBackupStore;
import io.quorate.client.admin.BackupRequests.VerifyBackup;
import io.quorate.client.admin.BackupStatus;
import io.quorate.client.admin.JobInfo;
import io.quorate.model.access.Principal;
import io.quorate.proto.error.QuorateException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that find out whether backups can be restored. */
final class BackupCheckCommands {
  /** Verifying reads all of a backup. */
  private static final int TIMEOUT_SECONDS = 600;

  private static final int STATUS_TIMEOUT_SECONDS = 60;

  private BackupCheckCommands() {}

  @Command(
      name = "verify",
      header = "Read all of a backup and compare it with its checksums.",
      description = "The exit code is 6 if the backup is damaged.",
      footer = {
        "  quorate backup verify acme-20261231-3f9a1c-12",
        "  quorate backup verify acme-20261231-3f9a1c-12 --directory /backups --key-file backup.key"
      })
  static final class Verify extends ResultCommand {
    @Mixin StoreOptions store = new StoreOptions();

    @Parameters(paramLabel = "BACKUP", description = BackupCommand.ID)
    String backup;

    @Override
    public Integer call() {
      timeoutAtLeast(TIMEOUT_SECONDS);
      try {
        print(
            store.readOrCall(stored -> stored.verify(backup), this, new VerifyBackup(backup)),
            BackupCheckCommands::intact);
      } catch (QuorateException e) {
        throw BackupTransfer.withExitCode(e);
      }
      return ExitCode.OK;
    }
  }

  @Command(
      name = "try",
      header = "Test a backup of any kind, or all backups and the archive.",
      description = {
        "A test decrypts and decodes every key, as a restore does, and writes to no group.",
        "`quorate backup status` and the cluster's health show the result."
      },
      footer = {"  quorate backup try acme-20261231-3f9a1c-12", "  quorate backup try --all"})
  static final class Try extends ResultCommand {
    @Mixin WaitOption waitOption = new WaitOption();
    @Mixin PriorityOption priority = new PriorityOption();

    @Option(names = "--all", description = "Test all backups of this cluster, and its archive.")
    boolean isAll;

    @Parameters(paramLabel = "BACKUP", arity = "0..1", description = BackupCommand.ID)
    @Nullable String backup;

    @Override
    public Integer call() {
      UsageChecks.check(
          isAll == (backup == null), "name either a BACKUP, or all of them with --all");
      Admin admin = admin();
      JobInfo job =
          admin.call(
              backup == null
                  ? new TryBackupStore(priority.name)
                  : new TryBackup(backup, priority.name));
      int code = new JobWait(shell, admin).report(this, JobCommand.table(), job, waitOption.waits);
      if (waitOption.waits && code == ExitCode.OK) {
        shell.say(counts(admin, backup));
      }
      return code;
    }
  }

  @Command(
      name = "status",
      header = "Show to which times the cluster and its tenants can be restored.",
      description = {
        "For one tenant, it lists all restorable times and the gaps between them. The exit code is 6",
        "if a backup or a file of the archive can't be used."
      },
      footer = {
        "  quorate backup status",
        "  quorate backup status acme",
        "  quorate backup status --cluster"
      })
  static final class Status extends ResultCommand {

    @Option(names = "--cluster", description = "Show all times of the whole cluster.")
    boolean isCluster;

    @Parameters(
        paramLabel = "TENANT",
        arity = "0..1",
        description = "Show all times of this tenant.")
    @Nullable String tenant;

    @Override
    public Integer call() {
      UsageChecks.check(
          !isCluster || tenant == null,
          "name either a TENANT, or the whole cluster with --cluster");
      timeoutAtLeast(STATUS_TIMEOUT_SECONDS);
      BackupStatus status =
          admin().call(new GetBackupStatus(isCluster ? Principal.SYSTEM_TENANT : tenant));
      BackupStatusText.print(shell, this, status);
      return BackupStatusText.problems(status).isEmpty() ? ExitCode.OK : ExitCode.CONFLICT;
    }
  }

  private static String intact(BackupInfo backup) {
    return "%s is intact: %s keys, %s"
        .formatted(backup.backupId(), backup.keys(), Units.bytes(backup.sizeBytes()));
  }

  /** The test has passed, so a failure to get its counts does not fail the command. */
  private static String counts(Admin admin, @Nullable String backup) {
    try {
      if (backup != null) {
        return intact(admin.call(new GetBackup(backup)));
      }
      return "Backups that have passed: "
          + admin.call(new GetBackupStatus(null)).backups().stream()
              .filter(one -> one.state().equals(BackupCondition.PASSED))
              .count();
    } catch (QuorateException e) {
      return "The test has passed, but its counts are unavailable: " + e.detail();
    }
  }
}
