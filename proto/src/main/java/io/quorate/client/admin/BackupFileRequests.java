package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import org.jspecify.annotations.Nullable;

/**
 * Downloads and uploads of backups as encrypted files. The client's {@code BackupTransfers} sends
 * these requests, and checks the file. Files that are copied into the store may need {@link
 * AcceptBackup}.
 */
public interface BackupFileRequests {
  /** An id for the examples. */
  String UPLOAD = "n1.upload-20261231-5d41402abc4b";

  @RequiredPermission(Permission.BACKUP_CREATE)
  @AdminRoute(
      value = "GET /admin/v1/backups/{backup}/file",
      summary = "Download a backup",
      description =
          "The file is always encrypted, by default with the cluster's backup key. Its last 32"
              + " bytes are the SHA-256 of all others. The audit log records `backup.download`.")
  record DownloadBackup(
      @Schema(example = "default-20261231-0-1") String backup,
      @Schema(
              value =
                  "Encrypt with this key instead: 32 bytes in base64. It needs the right to restore"
                      + " the backup",
              maxLength = 1_024)
          @Nullable String backupKey)
      implements AdminRequest<byte[]> {
    @Override
    public String toString() {
      return "DownloadBackup[backup=" + backup + "]";
    }
  }

  @RequiredPermission(Permission.TENANT_MANAGE)
  @AdminRoute(
      value = "POST /admin/v1/backups/{backup}:accept",
      summary = "Trust a backup that the backup key does not authenticate",
      description =
          "For an unencrypted backup with its archive, or one of release 0.7.0 or earlier that has"
              + " reached the store after the upgrade. The audit log records `backup.accept`.")
  record AcceptBackup(@Schema(example = "default-20261231-0-1") String backup)
      implements AdminRequest<BackupInfo> {}

  @RequiredPermission(Permission.BACKUP_RESTORE)
  @AdminRoute(
      value = "POST /admin/v1/backup-uploads",
      summary = "Start uploading a backup file",
      description =
          "Then send the file in pieces. The backup gets a new id, and is listed once all of it has"
              + " been checked. An upload that fails, or gets no piece for 90 seconds, leaves"
              + " nothing. Owners can upload only the backup of one tenant. The audit log records"
              + " `backup.upload`.",
      status = 201)
  record BeginBackupUpload(
      @Schema(value = "The size of the whole file", example = "4096", minimum = 1) long sizeBytes,
      @Schema(
              value =
                  "The key that the file was downloaded with, or several separated by commas;"
                      + " absent: the cluster's backup key",
              maxLength = 1_024)
          @Nullable String backupKey)
      implements AdminRequest<BackupUploadInfo> {
    @Override
    public String toString() {
      return "BeginBackupUpload[sizeBytes=" + sizeBytes + "]";
    }
  }

  @RequiredPermission(Permission.BACKUP_RESTORE)
  @AdminRoute(
      value = "PUT /admin/v1/backup-uploads/{upload}",
      summary = "Send a piece of a backup file",
      description =
          "The body has at most 1 MiB. Continue at the response's `received_bytes`, which has not"
              + " advanced if the node was too busy to take the piece. A piece may be sent again.")
  record SendBackupPiece(
      @Schema(example = UPLOAD) String upload,
      @Schema(value = "The position of the piece in the file", example = "0") long offset,
      byte[] content)
      implements AdminRequest<BackupUploadInfo> {
    @Override
    public String toString() {
      return "SendBackupPiece[upload=%s, offset=%s, bytes=%s]"
          .formatted(upload, offset, content.length);
    }
  }

  @RequiredPermission(Permission.BACKUP_RESTORE)
  @AdminRoute(
      value = "GET /admin/v1/backup-uploads/{upload}",
      summary = "Show an upload",
      description =
          "An upload that has failed returns its error. The result is kept for ten minutes.")
  record GetBackupUpload(@Schema(example = UPLOAD) String upload)
      implements AdminRequest<BackupUploadInfo> {}

  @RequiredPermission(Permission.BACKUP_RESTORE)
  @AdminRoute(
      value = "DELETE /admin/v1/backup-uploads/{upload}",
      summary = "Cancel an upload",
      description = "A backup that is already listed stays.",
      status = 204)
  record CancelBackupUpload(@Schema(example = UPLOAD) String upload)
      implements AdminRequest<Void> {}
}
