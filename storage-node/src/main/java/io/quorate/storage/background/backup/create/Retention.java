package io.quorate.storage.background.backup.create;

import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.ScheduledBackup;
import io.quorate.runtime.clock.ClusterTime;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.temporal.IsoFields;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Retention policy of a backup schedule: keeps the last N backups, those younger than a given age,
 * and the last one of each of N days, weeks and months. Periods without a backup do not count.
 * Stateless.
 */
final class Retention {
  private static final long MAX_DOUBT_MS = TimeUnit.HOURS.toMillis(1);

  private Retention() {}

  /**
   * Returns the backups that no rule keeps, although clocks may be or have been wrong. Rules that
   * need dates keep all backups since the earliest possible time, and everything after a step back.
   *
   * @param backups newest first, by the cluster's history
   */
  static List<ScheduledBackup> expired(
      List<ScheduledBackup> backups, BackupSchedule rules, ClusterTime time) {
    if (rules.getKeepWithinMs() == 0
        && rules.getKeepDays() == 0
        && rules.getKeepWeeks() == 0
        && rules.getKeepMonths() == 0) {
      return backups.stream().skip(rules.getKeep()).toList();
    }
    if (!time.isKnown() || time.latestMs() - time.nowMs() > MAX_DOUBT_MS) {
      return List.of();
    }
    if (time.nowMs() - time.earliestMs() > MAX_DOUBT_MS) {
      // On a machine that sleeps every night, the doubt never ends.
      int first = backups.size();
      while (first > 0 && backups.get(first - 1).getCreatedAtMs() <= time.earliestMs()) {
        first--;
      }
      return expired(
          backups.subList(first, backups.size()), rules, ClusterTime.exactly(time.earliestMs()));
    }
    // Of two dates that contradict the history, either may be the wrong one.
    Instant now = Instant.ofEpochMilli(time.earliestMs());
    Set<String> ifBehind =
        expired(redated(backups, time, true), rules, now).stream()
            .map(ScheduledBackup::getBackupId)
            .collect(Collectors.toSet());
    return expired(redated(backups, time, false), rules, now).stream()
        .filter(backup -> ifBehind.contains(backup.getBackupId()))
        .toList();
  }

  /**
   * Gives a backup the date of the next one if its own is in the future, or, with {@code
   * trustsOlder}, before that of an older backup.
   */
  private static List<ScheduledBackup> redated(
      List<ScheduledBackup> backups, ClusterTime time, boolean trustsOlder) {
    BitSet misdated = new BitSet();
    long olderMs = 0;
    for (int i = backups.size() - 1; i >= 0; i--) {
      long createdMs = backups.get(i).getCreatedAtMs();
      if (time.isFuture(createdMs) || (trustsOlder && createdMs < olderMs)) {
        misdated.set(i);
      } else {
        olderMs = createdMs;
      }
    }

    List<ScheduledBackup> result = new ArrayList<>();
    long newerMs = time.nowMs();
    for (int i = 0; i < backups.size(); i++) {
      if (!misdated.get(i)) {
        newerMs = backups.get(i).getCreatedAtMs();
      }
      result.add(backups.get(i).toBuilder().setCreatedAtMs(newerMs).build());
    }
    return result;
  }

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
