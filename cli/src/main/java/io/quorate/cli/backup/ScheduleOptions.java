package io.quorate.cli.backup;

import io.quorate.cli.job.PriorityOption;
import io.quorate.client.admin.BackupRequests.ScheduleBackups;
import io.quorate.client.admin.BackupScheduleInfo;
import io.quorate.client.admin.JobInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code backup schedule}. An omitted option keeps its current value. */
final class ScheduleOptions {
  @Option(
      names = "--cron",
      paramLabel = "EXPRESSION",
      required = true,
      description = "When, such as '0 3 * * *' for each night at three, or @daily.")
  String cron;

  @Option(
      names = "--time-zone",
      paramLabel = "ZONE",
      description = "Such as Europe/Berlin (default for a new schedule: UTC).")
  @Nullable String timeZone;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description = "How many of the latest backups to keep (default for a new schedule: 7).")
  @Nullable Integer keep;

  @Option(
      names = "--keep-within",
      paramLabel = "AGE",
      description =
          "Also keep backups newer than AGE, such as 30d (m is minutes); 0d disables. Operators only.")
  @Nullable String keepWithin;

  @Option(
      names = "--keep-days",
      paramLabel = "N",
      description =
          "Also keep the last backup of each day, for N days (default for a new schedule without --keep: 7).")
  @Nullable Integer keepDays;

  @Option(
      names = "--keep-weeks",
      paramLabel = "N",
      description = "Also keep the last backup of each week, for N weeks.")
  @Nullable Integer keepWeeks;

  @Option(
      names = "--keep-months",
      paramLabel = "N",
      description = "Also keep the last backup of each month, for N months.")
  @Nullable Integer keepMonths;

  @Option(
      names = "--try",
      negatable = true,
      description = "Test each backup; --no-try disables it.")
  @Nullable Boolean trial;

  @Mixin PriorityOption priority = new PriorityOption();

  ScheduleBackups request(String tenant, @Nullable BackupScheduleInfo present) {
    String chosen = or(priority.name, present, BackupScheduleInfo::priority);
    return new ScheduleBackups(
            tenant,
            cron,
            or(timeZone, present, BackupScheduleInfo::timeZone),
            keep,
            keepDays,
            keepWeeks,
            keepMonths,
            Boolean.TRUE.equals(or(trial, present, BackupScheduleInfo::trial)),
            keepWithin,
            // An older gateway rejects the member, and normal is the default.
            JobInfo.NORMAL.equals(chosen) ? null : chosen)
        .retaining(present);
  }

  /** Says how an existing schedule has changed, by the names of the options. */
  static String changes(BackupScheduleInfo before, BackupScheduleInfo after) {
    List<String> changes = new ArrayList<>();
    BiConsumer<String, Function<BackupScheduleInfo, Object>> compare =
        (name, value) -> {
          if (!value.apply(before).equals(value.apply(after))) {
            changes.add(
                "%s from '%s' to '%s'".formatted(name, value.apply(before), value.apply(after)));
          }
        };
    compare.accept("cron", BackupScheduleInfo::cron);
    compare.accept("time-zone", BackupScheduleInfo::timeZone);
    compare.accept("keep", BackupScheduleInfo::keep);
    compare.accept("keep-within", one -> Objects.requireNonNullElse(one.keepWithin(), "0d"));
    compare.accept("keep-days", BackupScheduleInfo::keepDays);
    compare.accept("keep-weeks", BackupScheduleInfo::keepWeeks);
    compare.accept("keep-months", BackupScheduleInfo::keepMonths);
    compare.accept("try", BackupScheduleInfo::trial);
    compare.accept("priority", BackupScheduleInfo::priority);
    return changes.isEmpty()
        ? ScheduleSubject.name(after) + " already has this schedule"
        : "changed the schedule of %s: %s"
            .formatted(ScheduleSubject.name(after), String.join(", ", changes));
  }

  /** The request replaces the whole schedule, so an omitted option keeps its current value. */
  private static <T> @Nullable T or(
      @Nullable T given,
      @Nullable BackupScheduleInfo present,
      Function<BackupScheduleInfo, @Nullable T> rule) {
    return given != null || present == null ? given : rule.apply(present);
  }
}
