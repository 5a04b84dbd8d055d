package io.quorate.storage.background.backup;

import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.ScheduledBackup;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.temporal.IsoFields;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Retention policy of a backup schedule: keeps the last N backups, those younger than a given age,
 * and the last one of each of N days, weeks and months. Periods without a backup do not count.
 * Stateless.
 */
final class Retention {
  private Retention() {}

  /**
   * Returns the backups that no rule keeps.
   *
   * @param backups the schedule's backups, newest first
   * @param now the reference time for ages
   */
  static List<ScheduledBackup> expired(
      List<ScheduledBackup> backups, BackupSchedule rules, Instant now) {
    ZoneId zone = ZoneId.of(rules.getTimeZone().isEmpty() ? "UTC" : rules.getTimeZone());
    Function<ScheduledBackup, LocalDate> day =
        backup -> LocalDate.ofInstant(Instant.ofEpochMilli(backup.getCreatedAtMs()), zone);
    Set<ScheduledBackup> kept =
        new HashSet<>(backups.subList(0, Math.min(backups.size(), rules.getKeep())));
    Instant youngSince = now.minusMillis(rules.getKeepWithinMs());
    backups.stream()
        .filter(backup -> Instant.ofEpochMilli(backup.getCreatedAtMs()).isAfter(youngSince))
        .forEach(kept::add);
    keep(backups, rules.getKeepDays(), day, kept);
    keep(backups, rules.getKeepWeeks(), day.andThen(Retention::week), kept);
    keep(backups, rules.getKeepMonths(), day.andThen(YearMonth::from), kept);
    return backups.stream().filter(backup -> !kept.contains(backup)).toList();
  }

  private static List<Integer> week(LocalDate day) {
    return List.of(day.get(IsoFields.WEEK_BASED_YEAR), day.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR));
  }

  /** Keeps the newest backup of each of the newest periods. */
  private static <T> void keep(
      List<ScheduledBackup> backups,
      int periods,
      Function<ScheduledBackup, T> periodOf,
      Set<ScheduledBackup> kept) {
    Set<T> seen = new HashSet<>();
    for (ScheduledBackup backup : backups) {
      if (seen.size() < periods && seen.add(periodOf.apply(backup))) {
        kept.add(backup);
      }
    }
  }
}
