package io.quorate.client.admin;

import java.util.List;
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
        @Nullable BackupCondition lastTest) {
  public RestorableTimes {
    ranges = Lists.copyOrEmpty(ranges);
    keyIds = Lists.copyOrEmpty(keyIds);
  }
}
