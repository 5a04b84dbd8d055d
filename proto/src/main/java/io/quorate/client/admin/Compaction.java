package io.quorate.client.admin;

/** The result of a compaction: the range of revisions that can still be read. */
public record Compaction(
    String groupId,
    @Schema("The oldest revision that can be read") long compactRevision,
    @Schema("The current revision") long revision) {}
