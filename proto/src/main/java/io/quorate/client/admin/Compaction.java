package io.quorate.client.admin;

/** Where a group's history begins after a compaction. */
public record Compaction(
    String groupId,
    @Schema("The oldest revision that can be read") long compactRevision,
    @Schema("The current revision") long revision) {}
