package io.quorate.client.admin;

/** The snapshots that the members of a group keep, on all nodes that respond. */
public record GroupSnapshots(
    int count,
    @Schema("The last log index in the newest snapshot") long newestIndex,
    @Schema(format = "date-time") String newestAt,
    @Schema("The log entries after the newest snapshot") long entriesSince) {}
