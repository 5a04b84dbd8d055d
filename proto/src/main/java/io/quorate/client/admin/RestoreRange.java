package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** The times to which a tenant can be restored. */
public record RestoreRange(
    @Schema("Null if none was named and there is no backup") @Nullable String tenant,
    @Schema("Whether changes are archived; otherwise only the states of backups can be restored")
        boolean archive,
    @Schema(
            value = "The oldest backup since the archive's last known gap; the range ends now",
            format = "date-time")
        @Nullable String earliest,
    @Schema("The requested time as a timestamp, or `latest`") @Nullable String at,
    @Schema("The last usable backup before that time") @Nullable String backupId,
    @Schema("Why a later backup was skipped; null if none was") @Nullable String warning) {}
