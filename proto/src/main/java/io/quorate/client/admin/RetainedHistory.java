package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** The old versions of a tenant's keys that its groups keep. They don't count toward its quota. */
public record RetainedHistory(
    long bytes,
    @Schema("From when on all groups have the tenant's history; null before the first compaction")
        @Nullable String since) {}
