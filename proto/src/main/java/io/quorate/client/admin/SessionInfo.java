package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/** A session of a password login or of single sign-on. */
public record SessionInfo(
    String id,
    String username,
    @Schema("Address of the client that last renewed the session") @Nullable String address,
    @Schema(format = "date-time") @Nullable String createdAt,
    @Schema(format = "date-time") @Nullable String renewedAt,
    @Schema(format = "date-time") @Nullable String endsAt,
    @Schema("Whether it is the caller's own") boolean current,
    @Schema("What the issuer calls the user. It is not unique, and users may be able to choose it")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable String displayName) {}
