package io.quorate.cli.backup;

import io.quorate.cli.ConditionalUpdate;
import io.quorate.cli.ExitCode;
import io.quorate.cli.context.GatewayCommand;
import io.quorate.cli.context.ResultCommand;
import io.quorate.cli.output.Table;
import io.quorate.client.Admin;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.BackupRequests.ListBackupSchedules;
import io.quorate.client.admin.BackupScheduleInfo;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The commands that set, end and list the schedules of backups. */
final class BackupScheduleCommands {
  private BackupScheduleCommands() {}

  @Command(
      name = "schedule",
      header = "Schedule backups of a tenant or group; omitted options are unchanged.",
      description = {
        "To back up the whole cluster, give --cluster.",
        "The cron expression has five fields: minute, hour, day of month, month and day of week.",
        "A backup that was missed while the cluster was down runs when it is up again."
      },
      footer = {
        "  quorate backup schedule acme --cron '0 3 * * *'",
        "  quorate backup schedule acme --cron '0 * * * *' --time-zone Europe/Berlin --keep 48",
        "  quorate backup schedule acme --cron '0 3 * * *' --keep-weeks 5 --keep-months 12 --try",
        "  quorate backup schedule acme --cron '0 4 * * *' --keep-weeks 0 --no-try",
        "  quorate backup schedule --group g1 --cron @daily"
      })
  static final class Schedule extends ResultCommand {
    @Mixin ScheduleSubject subject = new ScheduleSubject();
    @Mixin ScheduleOptions schedule = new ScheduleOptions();

    @Override
    public Integer call() {
      String tenant = subject.tenant();
      Admin admin = admin();
      print(schedules(), List.of(ConditionalUpdate.retried(() -> set(admin, tenant))));
      return ExitCode.OK;
    }

    private BackupScheduleInfo set(Admin admin, String tenant) {
      BackupScheduleInfo present =
          admin.call(new ListBackupSchedules()).stream()
              .filter(subject::has)
              .findFirst()
              .orElse(null);
      BackupScheduleInfo set =
          admin.call(subject.schedule(schedule.request(tenant, present), present));
      if (present != null) {
        shell.say(ScheduleOptions.changes(present, set));
      }
      return set;
    }
  }

  @Command(
      name = "unschedule",
      header = "End the backup schedule of a tenant or group; its backups stay.",
      footer = "  quorate backup unschedule acme")
  static final class Unschedule extends GatewayCommand {
    @Mixin ScheduleSubject subject = new ScheduleSubject();

    @Override
    public Integer call() {
      AdminRequest<Void> request = subject.unschedule();
      var _ = admin().call(request);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "schedules",
      header = "List the backup schedules.",
      footer = "  quorate backup schedules")
  static final class Schedules extends ResultCommand {

    @Override
    public Integer call() {
      print(schedules(), admin().call(new ListBackupSchedules()));
      return ExitCode.OK;
    }
  }

  private static Table<BackupScheduleInfo> schedules() {
    return Table.of(BackupScheduleInfo.class)
        .text("TENANT", ScheduleSubject::name)
        .text("CRON", BackupScheduleInfo::cron)
        .text("TIME ZONE", BackupScheduleInfo::timeZone)
        .number("KEEP", BackupScheduleInfo::keep)
        .text("NEXT", BackupScheduleInfo::nextAt)
        .text("TEST RESTORE", schedule -> schedule.trial() ? "yes" : "no")
        .text("RETENTION", BackupScheduleInfo::retention)
        .text("PRIORITY", BackupScheduleInfo::priority);
  }
}
