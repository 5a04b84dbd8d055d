package io.quorate.storage.background.backup.create;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.ScheduledBackup;
import io.quorate.runtime.clock.ClusterTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetentionTest {
  /** Every six hours for a year, the last one on a Thursday. */
  private static final Instant NOW = Instant.parse("2026-12-31T18:10:00Z");

  private static List<ScheduledBackup> year() {
    List<ScheduledBackup> backups = new ArrayList<>();
    Instant at = Instant.parse("2026-12-31T18:00:00Z");
    for (int i = 0; i < 365 * 4; i++) {
      Instant time = at.minus(Duration.ofHours(6L * i));
      backups.add(
          ScheduledBackup.newBuilder()
              .setBackupId(time.toString())
              .setCreatedAtMs(time.toEpochMilli())
              .build());
    }
    return backups;
  }

  private static List<String> kept(BackupSchedule.Builder rules) {
    List<ScheduledBackup> backups = year();
    List<ScheduledBackup> kept = new ArrayList<>(backups);
    kept.removeAll(Retention.expired(backups, rules.build(), NOW));
    return kept.stream().map(ScheduledBackup::getBackupId).toList();
  }

  @Test
  void theLastOnesAndThoseOfDaysWeeksAndMonthsAreKept() {
    assertThat(kept(BackupSchedule.newBuilder().setKeep(2)))
        .containsExactly("2026-12-31T18:00:00Z", "2026-12-31T12:00:00Z");
    assertThat(
            kept(
                BackupSchedule.newBuilder()
                    .setKeep(1)
                    .setKeepDays(2)
                    .setKeepWeeks(2)
                    .setKeepMonths(3)))
        .containsExactly(
            "2026-12-31T18:00:00Z",
            "2026-12-30T18:00:00Z",
            "2026-12-27T18:00:00Z",
            "2026-11-30T18:00:00Z",
            "2026-10-31T18:00:00Z");
  }

  @Test
  void theYoungAreKept() {
    assertThat(
            kept(
                BackupSchedule.newBuilder()
                    .setKeep(1)
                    .setKeepWithinMs(Duration.ofHours(13).toMillis())))
        .containsExactly("2026-12-31T18:00:00Z", "2026-12-31T12:00:00Z", "2026-12-31T06:00:00Z");
  }

  @Test
  void daysAreThoseOfTheTimeZone() {
    assertThat(kept(BackupSchedule.newBuilder().setKeepDays(2).setTimeZone("Pacific/Kiritimati")))
        .containsExactly("2026-12-31T18:00:00Z", "2026-12-31T06:00:00Z");
  }

  @Test
  void wrongDatesNeitherExpireNorKeepABackup() {
    List<ScheduledBackup> backups = year().subList(0, 8);
    long nowMs = NOW.toEpochMilli();
    backups.set(1, backups.get(1).toBuilder().setCreatedAtMs(1).build());
    backups.set(6, backups.get(6).toBuilder().setCreatedAtMs(2 * nowMs).build());
    BackupSchedule rules =
        BackupSchedule.newBuilder().setKeep(1).setKeepWithinMs(86_400_000).build();

    assertThat(Retention.expired(backups, rules, ClusterTime.exactly(nowMs)))
        .extracting(ScheduledBackup::getBackupId)
        .isEqualTo(backups.stream().skip(4).map(ScheduledBackup::getBackupId).toList());
    assertThat(Retention.expired(backups, rules, new ClusterTime(nowMs, 2 * nowMs, 2 * nowMs)))
        .isEmpty();
  }

  @Test
  void aMachineThatSleepsEveryNightStillDeletesOldBackups() {
    long dayMs = 86_400_000;
    List<ScheduledBackup> made =
        Stream.of(100, 99, 98, 97, 90)
            .map(day ->
                ScheduledBackup.newBuilder()
                    .setBackupId("b" + day)
                    .setCreatedAtMs(day * dayMs)
                    .build())
            .toList();
    BackupSchedule rules =
        BackupSchedule.newBuilder().setKeep(1).setKeepWithinMs(2 * dayMs).build();

    assertThat(
            Retention.expired(made, rules, new ClusterTime(98 * dayMs, 100 * dayMs, 100 * dayMs)))
        .extracting(ScheduledBackup::getBackupId)
        .containsExactly("b90");
  }
}
