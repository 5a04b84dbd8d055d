package io.quorate.client.admin;

import io.quorate.proto.time.TimeSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A schedule of automatic backups, and their retention. */
public record BackupScheduleInfo(
    String tenant,
    String cron,
    String timeZone,
    int keep,
    int keepDays,
    int keepWeeks,
    int keepMonths,
    boolean trial,
    @Schema(format = "date-time") String nextAt,
    @Schema("Backups younger than this are also kept") @Nullable String keepWithin,
    @Schema("All rules of retention in words") String retention,
    @Schema(
            value = "Of its backups and their tests",
            values = {JobInfo.LOW, JobInfo.NORMAL, JobInfo.HIGH})
        String priority,
    @Nullable String etag,
    @Schema("The group that it backs up; the tenant is then `system`") @Nullable String group)
    implements Tagged {
  /** Derives the words from the rules if they are missing, as they are from an older gateway. */
  public BackupScheduleInfo {
    priority = Objects.requireNonNullElse(priority, JobInfo.NORMAL);
    if (retention == null || retention.isEmpty()) {
      List<String> rules = new ArrayList<>(List.of("the last " + keep));
      if (keepWithin != null) {
        TimeSpan.parseMs(keepWithin)
            .ifPresent(ms -> rules.add("all younger than " + TimeSpan.words(ms)));
      }
      addPeriodic(rules, keepDays, "day");
      addPeriodic(rules, keepWeeks, "week");
      addPeriodic(rules, keepMonths, "month");
      retention = String.join(", ", rules);
    }
  }

  private static void addPeriodic(List<String> rules, int count, String period) {
    if (count > 0) {
      rules.add("one a %s for %s %s%s".formatted(period, count, period, count == 1 ? "" : "s"));
    }
  }
}
