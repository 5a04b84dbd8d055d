package io.quorate.client.admin;

/** A snapshot that a replica keeps. */
public record SnapshotInfo(
    String snapshotId,
    String groupId,
    String nodeId,
    @Schema("The last log entry that it covers") long index,
    long term,
    long revision,
    long keys,
    long sizeBytes,
    @Schema("Checksum of the content, 16 hex digits") String checksum,
    @Schema(format = "date-time") String createdAt) {}
