package io.quorate.cli.backup;

import io.quorate.cli.UsageChecks;
import io.quorate.client.admin.AdminRequest;
import io.quorate.client.admin.BackupRequests.ScheduleBackups;
import io.quorate.client.admin.BackupRequests.ScheduleGroupBackups;
import io.quorate.client.admin.BackupRequests.UnscheduleBackups;
import io.quorate.client.admin.BackupRequests.UnscheduleGroupBackups;
import io.quorate.client.admin.BackupScheduleInfo;
import io.quorate.model.access.Principal;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that select a backup schedule: a tenant, a group or the cluster. */
final class ScheduleSubject {
  @Parameters(paramLabel = "TENANT", arity = "0..1", description = "The tenant's name.")
  @Nullable String tenant;

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      description = "A Raft group, instead of a tenant.")
  @Nullable String group;

  @Option(names = "--cluster", description = "The whole cluster, instead of a tenant.")
  boolean isCluster;

  /** The tenant under which the schedule is listed. */
  String tenant() {
    UsageChecks.check(
        Stream.of(tenant != null, group != null, isCluster).filter(given -> given).count() == 1,
        "name either a TENANT, a group with --group, or the whole cluster with --cluster");
    return Objects.requireNonNullElse(tenant, Principal.SYSTEM_TENANT);
  }

  boolean has(BackupScheduleInfo schedule) {
    return schedule.tenant().equals(tenant()) && Objects.equals(schedule.group(), group);
  }

  /** The request that sets the schedule, if it is still as it was read. */
  AdminRequest<BackupScheduleInfo> schedule(
      ScheduleBackups settings, @Nullable BackupScheduleInfo read) {
    String ifMatch = read == null ? null : read.etag();
    String ifNoneMatch = read == null ? "*" : null;
    if (group == null) {
      return new ScheduleBackups(
          settings.tenant(),
          settings.cron(),
          settings.timeZone(),
          settings.keep(),
          settings.keepDays(),
          settings.keepWeeks(),
          settings.keepMonths(),
          settings.trial(),
          settings.keepWithin(),
          settings.priority(),
          ifMatch,
          ifNoneMatch);
    }
    return new ScheduleGroupBackups(
        group,
        settings.cron(),
        settings.timeZone(),
        settings.keep(),
        settings.keepDays(),
        settings.keepWeeks(),
        settings.keepMonths(),
        settings.keepWithin(),
        settings.priority(),
        ifMatch,
        ifNoneMatch,
        settings.trial());
  }

  AdminRequest<Void> unschedule() {
    String name = tenant();
    return group == null ? new UnscheduleBackups(name) : new UnscheduleGroupBackups(group);
  }

  static String name(BackupScheduleInfo schedule) {
    return schedule.group() == null ? schedule.tenant() : "group " + schedule.group();
  }
}
