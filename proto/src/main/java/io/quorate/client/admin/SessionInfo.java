package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** A session of a password login. */
public record SessionInfo(
    String id,
    String username,
    @Schema("Address of the client that last renewed the session") @Nullable String address,
    @Schema(format = "date-time") @Nullable String createdAt,
    @Schema(format = "date-time") @Nullable String renewedAt,
    @Schema(format = "date-time") @Nullable String endsAt,
    @Schema("Whether it is the caller's own") boolean current) {}
