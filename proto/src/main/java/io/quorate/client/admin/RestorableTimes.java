package io.quorate.client.admin;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The times to which a tenant, or the whole cluster, can be restored. */
public record RestorableTimes(
    @Schema("`system`: the whole cluster") String tenant,
    int tenantId,
    @Schema(
            value = "The newest restorable time; null if there is no usable backup",
            format = "date-time")
        @Nullable String newestAt,
    @Schema("The newest usable backup") @Nullable String backupId,
    @Schema(value = "The time of that backup", format = "date-time") @Nullable String backupAt,
    @Schema(
            "Oldest first, and at most the last 1,000; only if one tenant was requested. The times between them are gaps")
        List<RestorableRange> ranges,
    @Schema(
            "The gaps in the archive since the newest usable backup; for one tenant, since its oldest")
        int gaps,
    @Schema("Their total length") long gapMs,
    @Schema("The ids of the backup keys that these times need") List<String> keyIds,
    @Schema("The last test of any backup with these keys; null if none was tested")
        @Nullable BackupCondition lastTest,
    @Schema("The gaps from `backup_at` to `newest_at`, also if one tenant was requested")
        Integer recentGaps,
    @Schema("Their total length") Long recentGapMs) {
  public RestorableTimes {
    ranges = Lists.copyOrEmpty(ranges);
    keyIds = Lists.copyOrEmpty(keyIds);
    // Servers of 0.7.0 don't send these.
    recentGaps = Objects.requireNonNullElse(recentGaps, gaps);
    recentGapMs = Objects.requireNonNullElse(recentGapMs, gapMs);
  }

  /** Creates times whose gaps all follow the newest backup. */
  public RestorableTimes(
      String tenant,
      int tenantId,
      @Nullable String newestAt,
      @Nullable String backupId,
      @Nullable String backupAt,
      List<RestorableRange> ranges,
      int gaps,
      long gapMs,
      List<String> keyIds,
      @Nullable BackupCondition lastTest) {
    this(
        tenant, tenantId, newestAt, backupId, backupAt, ranges, gaps, gapMs, keyIds, lastTest, gaps,
        gapMs);
  }
}
