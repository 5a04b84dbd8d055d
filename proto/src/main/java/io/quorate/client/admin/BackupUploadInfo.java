package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** The upload of a backup file. When all bytes are received, the cluster checks the backup. */
public record BackupUploadInfo(
    String uploadId,
    long sizeBytes,
    long receivedBytes,
    @Schema("The new backup, once it is checked and listed") @Nullable BackupInfo backup) {}
