package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** A tenant's schedule of automatic backups, and their retention. */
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
    @Schema("Backups younger than this are also kept") @Nullable String keepWithin) {
  /** Creates a schedule without age-based retention. */
  public BackupScheduleInfo(
      String tenant,
      String cron,
      String timeZone,
      int keep,
      int keepDays,
      int keepWeeks,
      int keepMonths,
      boolean trial,
      String nextAt) {
    this(tenant, cron, timeZone, keep, keepDays, keepWeeks, keepMonths, trial, nextAt, null);
  }
}
