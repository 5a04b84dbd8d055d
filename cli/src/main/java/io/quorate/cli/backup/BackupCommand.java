package io.quorate.cli.backup;

import io.quorate.cli.CliException;
import io.quorate.cli.CommandGroup;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.JobInfo;
import picocli.CommandLine.Command;

/** {@code quorate backup}: backups of tenants in the nodes' backup store. */
@Command(
    name = "backup",
    header = "Back up tenants and the cluster, as an operator or a tenant's owner.",
    subcommands = {
      BackupTrustCommands.Accept.class,
      BackupTrustCommands.AdoptStore.class,
      BackupCreateCommand.class,
      BackupListCommands.Delete.class,
      BackupFileCommands.Download.class,
      BackupFileCommands.Extract.class,
      BackupListCommands.ListAll.class,
      BackupScheduleCommands.Schedule.class,
      BackupScheduleCommands.Schedules.class,
      BackupListCommands.Show.class,
      BackupCheckCommands.Status.class,
      BackupCheckCommands.Try.class,
      BackupScheduleCommands.Unschedule.class,
      BackupFileCommands.Upload.class,
      BackupCheckCommands.Verify.class
    },
    footer = {
      "  quorate backup create --tenant acme",
      "  quorate backup list",
      "  quorate backup verify acme-20261231-3f9a1c-12"
    })
public final class BackupCommand extends CommandGroup {
  public static final String ID = "The backup, as `quorate backup list` shows it.";

  public static String backupIdOf(JobInfo creation) {
    return creation.target().substring(creation.target().indexOf('/') + 1);
  }

  /** Fails if an option names another tenant than the only one of a backup. */
  public static void requireOf(BackupInfo backup, String option, String tenant) {
    if (backup.shards() > 0 && !backup.tenant().equals(tenant)) {
      throw CliException.conflict(
          "%s names %s, but the backup has only the keys of %s"
              .formatted(option, tenant, backup.tenant()));
    }
  }
}
