package io.quorate.storage.control.admin.tenant;

import static io.quorate.proto.error.QuorateException.invalid;

import com.cronutils.model.time.ExecutionTime;
import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.ScheduleBackupsRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.catalog.DefinitionTags;
import io.quorate.proto.catalog.JobPriorities;
import io.quorate.proto.time.TimeSpan;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Backup schedules of tenants, and the follow-up of scheduled backups. Pure. */
public final class BackupSchedules {
  /** Matches hourly schedules, which also run in an hour that daylight saving repeats. */
  private static final Pattern EVERY_HOUR = Pattern.compile("\\s*\\S+\\s+\\*\\s.*");

  private BackupSchedules() {}

  public static TenantRecord schedule(CatalogChange change, CatalogTransaction catalog) {
    ScheduleBackupsRequest request = change.getScheduleBackups();
    catalog.describe("backup.schedule", "tenant/" + request.getTenant());
    TenantRecord.Builder tenant = catalog.tenant(request.getTenant()).toBuilder();
    AuditLog.includeTenant(tenant.build(), catalog);
    if (request.getSchedule().getTrial() && tenant.getShards() == 0) {
      throw invalid(
          "cluster backups can't be test-restored: omit trial (--no-try), or schedule tenant"
              + " backups");
    }
    Optional<BackupSchedule> before = settings(tenant);
    if (request.hasSchedule()) {
      BackupSchedule wanted =
          request.getSchedule().toBuilder()
              .setCron(CronText.expression(request.getSchedule().getCron()))
              .setTimeZone(CronText.timeZone(request.getSchedule().getTimeZone()))
              .build();
      BackupSchedule present = tenant.getBackupSchedule();
      tenant.setBackupSchedule(
          next(wanted, catalog).toBuilder()
              .setLastAtMs(present.getLastAtMs())
              .setFailed(present.getFailed()));
    } else {
      tenant.clearBackupSchedule();
    }
    Optional<BackupSchedule> after = settings(tenant);
    if (!after.equals(before)) {
      DefinitionTags.require(change, before);
    }
    audit(before, after, catalog);
    catalog.put(tenant.build());
    return tenant.build();
  }

  private static Optional<BackupSchedule> settings(TenantRecord.Builder tenant) {
    return tenant.hasBackupSchedule()
        ? Optional.of(DefinitionTags.settings(tenant.getBackupSchedule()))
        : Optional.empty();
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
    try {
      ZonedDateTime now =
          Instant.ofEpochMilli(catalog.nowMs()).atZone(ZoneId.of(schedule.getTimeZone()));
      return schedule.toBuilder()
          .setNextAtMs(next(schedule.getCron(), now).toInstant().toEpochMilli())
          .build();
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
