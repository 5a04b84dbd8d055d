package io.quorate.cli.backup;

import io.quorate.cli.CommandGroup;
import io.quorate.cli.Shell;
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

  /** A tenant's backup yields that tenant's keys, whichever tenant the option names. */
  public static void warnIfOfAnother(Shell shell, BackupInfo backup, String option, String tenant) {
    shell.warnIfIgnored(
        backup.shards() > 0 && !backup.tenant().equals(tenant),
        option,
        "the backup has only the keys of " + backup.tenant());
  }
}
