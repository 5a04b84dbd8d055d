package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** A tenant's storage usage, as of about a second ago. */
public record TenantUsage(
    String name,
    long keys,
    @Schema("Bytes of keys and their current values") long bytes,
    @Schema("Whether all groups have reported; if not, usage may be higher") boolean complete,
    @Schema("null: no limits") @Nullable StorageQuota quota,
    @Schema(
            value = "`warning` once usage reaches `warn_percent` of either limit",
            values = {"ok", "warning", "exceeded"})
        String quotaState) {}
