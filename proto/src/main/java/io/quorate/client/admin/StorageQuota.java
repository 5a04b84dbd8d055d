package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** A tenant's storage quota: the number of keys, and the bytes of keys and current values. */
public record StorageQuota(
    @Schema(value = "null: no limit", minimum = 1) @Nullable Long maxBytes,
    @Schema(value = "null: no limit", minimum = 1) @Nullable Long maxKeys,
    @Schema(
            value = "Usage in percent of either limit at which a warning is raised; null: 80",
            minimum = 1,
            maximum = 100)
        @Nullable Integer warnPercent) {}
