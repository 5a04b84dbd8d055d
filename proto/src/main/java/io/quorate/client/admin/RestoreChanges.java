package io.quorate.client.admin;

/** The keys that differ between a backup and the state that a restore in place replaces. */
public record RestoreChanges(
    @Schema("Deleted keys that come back") long undeleted,
    @Schema("Keys that get the backup's value or TTL") long overwritten,
    @Schema("Keys that the backup lacks, or that have expired in it") long deleted,
    @Schema(
            "Keys that are left alone because an old backup lacks their lease, or that clients changed after the job began")
        long skipped) {}
