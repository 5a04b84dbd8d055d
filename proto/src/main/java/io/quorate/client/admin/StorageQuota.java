package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** What a tenant may store: keys, and bytes of keys and their present values. */
public record StorageQuota(
    @Schema(value = "null: no limit", minimum = 1) @Nullable Long maxBytes,
    @Schema(value = "null: no limit", minimum = 1) @Nullable Long maxKeys,
    @Schema(
            value = "Usage in percent of either limit at which a warning is raised; null: 80",
            minimum = 1,
            maximum = 100)
        @Nullable Integer warnPercent) {}
