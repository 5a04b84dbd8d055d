package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** What a restore would do. */
public record RestorePlan(
    String backupId,
    @Schema(values = {"new_tenant", "in_place", "new_cluster"}) String kind,
    @Schema("The tenant whose keys are restored; null: all") @Nullable String source,
    @Schema("The tenant or group to restore into, if the request names one")
        @Nullable String target,
    @Schema(
            value = "The time of the backup, which is restored unless `at` is given",
            format = "date-time")
        String createdAt,
    @Schema("Keys in the whole backup; restoring one tenant or a prefix writes fewer") long keys,
    @Schema("Size of the whole backup") long sizeBytes,
    @Schema("Current keys, which are replaced or deleted where they differ") long replacedKeys,
    @Schema("A rough estimate for the whole backup and a busy cluster") long estimatedSeconds) {}
