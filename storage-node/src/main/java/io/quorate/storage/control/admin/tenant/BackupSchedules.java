package io.quorate.storage.control.admin.tenant;

import static io.quorate.proto.error.QuorateException.invalid;

import com.cronutils.model.time.ExecutionTime;
import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ScheduleBackupsRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.JobPriorities;
import io.quorate.proto.time.TimeSpan;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Backup schedules of tenants and groups. Pure. */
public final class BackupSchedules {
  /** Matches hourly schedules, which also run in an hour that daylight saving repeats. */
  private static final Pattern EVERY_HOUR = Pattern.compile("\\s*\\S+\\s+\\*\\s.*");

  private BackupSchedules() {}

  /** Sets or deletes a schedule, and adds the changed tenant or group to the response. */
  public static void schedule(
      CatalogChange change, CatalogChanged.Builder answer, CatalogTransaction catalog) {
    if (change.getScheduleBackups().getGroup().isEmpty()) {
      answer.setTenant(ofTenant(change, catalog));
    } else {
      answer.setGroup(ofGroup(change, catalog));
    }
  }

  private static GroupRecord ofGroup(CatalogChange change, CatalogTransaction catalog) {
    String groupId = change.getScheduleBackups().getGroup();
    catalog.describe("backup.schedule", "group/" + groupId);
    FormatLevels.require(FormatLevel.LONG_RUNNING, "a group's backup schedule", catalog);
    if (groupId.equals(CatalogKeys.GROUP)) {
      throw invalid("the group meta is backed up with the cluster: schedule the tenant system");
    }
    GroupRecord.Builder group = catalog.group(groupId).toBuilder();
    requireTestable(change.getScheduleBackups(), catalog);
    replaced(
            group.hasBackupSchedule() ? Optional.of(group.getBackupSchedule()) : Optional.empty(),
            change,
            catalog)
        .ifPresentOrElse(group::setBackupSchedule, group::clearBackupSchedule);
    catalog.put(group.build());
    return group.build();
  }

  private static TenantRecord ofTenant(CatalogChange change, CatalogTransaction catalog) {
    ScheduleBackupsRequest request = change.getScheduleBackups();
    catalog.describe("backup.schedule", "tenant/" + request.getTenant());
    TenantRecord.Builder tenant = catalog.tenant(request.getTenant()).toBuilder();
    AuditLog.includeTenant(tenant.build(), catalog);
    if (tenant.getShards() == 0) {
      requireTestable(request, catalog);
    }
    if (request.getIsDefault() && hasHadSchedule(tenant.build(), catalog)) {
      catalog.detail("skipped", "the cluster has had a schedule");
    } else {
      replaced(
              tenant.hasBackupSchedule()
                  ? Optional.of(tenant.getBackupSchedule())
                  : Optional.empty(),
              change,
              catalog)
          .ifPresentOrElse(tenant::setBackupSchedule, tenant::clearBackupSchedule);
    }
    catalog.put(tenant.setBackupScheduleDecided(tenant.getShards() == 0).build());
    return tenant.build();
  }

  /** A schedule that was deleted under release 0.8.0 or earlier has left only its backups. */
  private static boolean hasHadSchedule(TenantRecord system, CatalogTransaction catalog) {
    return system.getBackupScheduleDecided()
        || system.hasBackupSchedule()
        || !catalog.names(CatalogKeys.scheduledBackups(system.getTenantId()), 1).isEmpty();
  }

  /** Earlier versions can only test the backups of tenants. */
  private static void requireTestable(ScheduleBackupsRequest request, CatalogTransaction catalog) {
    if (request.getSchedule().getTrial()) {
      FormatLevels.require(
          FormatLevel.OPERATIONS, "testing the backups of a cluster or group", catalog);
    }
  }

  /** The requested schedule, with the current one's last outcome. */
  private static Optional<BackupSchedule> replaced(
      Optional<BackupSchedule> current, CatalogChange change, CatalogTransaction catalog) {
    ScheduleBackupsRequest request = change.getScheduleBackups();
    Optional<BackupSchedule> result = Optional.empty();
    if (request.hasSchedule()) {
      BackupSchedule wanted =
          request.getSchedule().toBuilder()
              .setCron(CronText.expression(request.getSchedule().getCron()))
              .setTimeZone(CronText.timeZone(request.getSchedule().getTimeZone()))
              .build();
      BackupSchedule last = current.orElse(BackupSchedule.getDefaultInstance());
      result =
          Optional.of(
              next(wanted, catalog).toBuilder()
                  .setLastAtMs(last.getLastAtMs())
                  .setFailed(last.getFailed())
                  .build());
    }
    Optional<BackupSchedule> before = current.map(DefinitionTags::settings);
    Optional<BackupSchedule> after = result.map(DefinitionTags::settings);
    if (!after.equals(before)) {
      DefinitionTags.require(change, before);
    }
    audit(before, after, catalog);
    return result;
  }

  /**
   * Changes a schedule if it exists, and returns it.
   *
   * @param groupId empty for the tenant's schedule
   */
  public static Optional<BackupSchedule> update(
      String name,
      String groupId,
      UnaryOperator<BackupSchedule> change,
      CatalogTransaction catalog) {
    if (groupId.isEmpty()) {
      return catalog
          .findTenant(name)
          .filter(TenantRecord::hasBackupSchedule)
          .map(tenant ->
              catalog.update(
                  tenant,
                  tenant.toBuilder()
                      .setBackupSchedule(change.apply(tenant.getBackupSchedule()))
                      .build()))
          .map(TenantRecord::getBackupSchedule);
    }
    Optional<GroupRecord> changed =
        catalog
            .get(CatalogKeys.group(groupId), GroupRecord.parser())
            .filter(GroupRecord::hasBackupSchedule)
            .map(group ->
                group.toBuilder()
                    .setBackupSchedule(change.apply(group.getBackupSchedule()))
                    .build());
    changed.ifPresent(catalog::put);
    return changed.map(GroupRecord::getBackupSchedule);
  }

  private static void audit(
      Optional<BackupSchedule> before, Optional<BackupSchedule> after, CatalogTransaction catalog) {
    BiConsumer<String, Function<BackupSchedule, String>> setting =
        (name, text) ->
            catalog.change(name, before.map(text).orElse(""), after.map(text).orElse(""));
    setting.accept("cron", BackupSchedule::getCron);
    setting.accept("time_zone", BackupSchedule::getTimeZone);
    setting.accept("keep", one -> count(one.getKeep()));
    setting.accept("keep_days", one -> count(one.getKeepDays()));
    setting.accept("keep_weeks", one -> count(one.getKeepWeeks()));
    setting.accept("keep_months", one -> count(one.getKeepMonths()));
    setting.accept(
        "keep_within",
        one -> one.getKeepWithinMs() == 0 ? "" : TimeSpan.text(one.getKeepWithinMs()));
    setting.accept("trial", one -> Boolean.toString(one.getTrial()));
    setting.accept("priority", one -> JobPriorities.name(one.getPriority()));
  }

  private static String count(int backups) {
    return backups == 0 ? "" : Integer.toString(backups);
  }

  /** Sets the next run to the first one after now, so that missed runs coalesce into one. */
  public static BackupSchedule next(BackupSchedule schedule, CatalogTransaction catalog) {
    return schedule.toBuilder().setNextAtMs(nextRunMs(schedule, catalog.nowMs())).build();
  }

  public static long nextRunMs(BackupSchedule schedule, long afterMs) {
    try {
      ZonedDateTime after = Instant.ofEpochMilli(afterMs).atZone(ZoneId.of(schedule.getTimeZone()));
      return next(schedule.getCron(), after).toInstant().toEpochMilli();
    } catch (IllegalArgumentException | DateTimeException e) {
      throw invalid("invalid schedule: " + e.getMessage());
    }
  }

  /**
   * The next run, as if no hour was ever skipped or repeated: a run in an hour that daylight saving
   * skips is an hour later, and one in an hour that it repeats is in the first of the two.
   */
  private static ZonedDateTime next(String cron, ZonedDateTime now) {
    ExecutionTime times = ExecutionTime.forCron(CronText.PARSER.parse(cron));
    if (EVERY_HOUR.matcher(cron).matches()) {
      return next(times, now);
    }
    ZonedDateTime local = now.withZoneSameLocal(ZoneOffset.UTC);
    ZonedDateTime next;
    do {
      local = next(times, local);
      next = local.withZoneSameLocal(now.getZone());
    } while (!next.isAfter(now));
    return next;
  }

  private static ZonedDateTime next(ExecutionTime times, ZonedDateTime after) {
    return times.nextExecution(after).orElseThrow(() -> invalid("the schedule has no next run"));
  }
}
