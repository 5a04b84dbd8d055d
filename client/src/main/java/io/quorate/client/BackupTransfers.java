package io.quorate.client;

import io.quorate.client.admin.BackupFileRequests.BeginBackupUpload;
import io.quorate.client.admin.BackupFileRequests.CancelBackupUpload;
import io.quorate.client.admin.BackupFileRequests.DownloadBackup;
import io.quorate.client.admin.BackupFileRequests.GetBackupUpload;
import io.quorate.client.admin.BackupFileRequests.SendBackupPiece;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupUploadInfo;
import io.quorate.proto.admin.BackupEnvelope;
import io.quorate.proto.error.QuorateException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Downloads and uploads backups as encrypted files, of any size and with one piece in memory. The
 * client's timeout applies to each piece. Methods block; thread-safe.
 */
public final class BackupTransfers {
  private final Admin admin;

  BackupTransfers(Admin admin) {
    this.admin = admin;
  }

  /** Gets the progress of a transfer, on the caller's thread. */
  public interface Progress {
    /** After all bytes of an upload, this is called again and again while the cluster checks it. */
    void update(long bytesDone, long bytesTotal);
  }

  /**
   * Writes a backup's file to a stream, and compares it with its checksum. After an exception,
   * discard what was written.
   *
   * @param key 32 bytes in base64 that the file is encrypted with; null for the cluster's backup
   *     key
   * @throws IOException if the transfer breaks off
   */
  public void download(String backup, @Nullable String key, OutputStream file, Progress progress)
      throws IOException {
    try (InputStream content = admin.open(new DownloadBackup(backup, key))) {
      Copying copied = new Copying(content, file);
      BackupEnvelope body = new BackupEnvelope(copied);
      byte[] buffer = new byte[64 << 10];
      while (body.read(buffer) >= 0) {
        progress.update(copied.bytes, body.size());
      }
      progress.update(copied.bytes, body.size());
    }
  }

  /**
   * Uploads a file, and waits until the cluster has checked it. A failed upload leaves nothing.
   *
   * @param key the one that the file was downloaded with; null for the cluster's backup key
   * @return the new backup, which has an id of its own
   */
  public BackupInfo upload(InputStream file, @Nullable String key, Progress progress)
      throws IOException {
    byte[] first = file.readNBytes(BackupEnvelope.PIECE_BYTES);
    long size = BackupEnvelope.sizeOf(first);
    String upload = admin.call(new BeginBackupUpload(size, key)).uploadId();
    try {
      send(upload, size, first, file, progress);
      while (true) {
        // The node waits for the result for a while, so this loop needs no pause.
        BackupInfo backup = admin.call(new GetBackupUpload(upload)).backup();
        if (backup != null) {
          return backup;
        }
        progress.update(size, size);
      }
    } catch (IOException | RuntimeException e) {
      cancel(upload, e);
      throw e;
    }
  }

  private void send(String upload, long size, byte[] first, InputStream file, Progress progress)
      throws IOException {
    long offset = 0;
    byte[] piece = first;
    while (offset < size) {
      // Reading ahead finds a file that is too long before its last piece completes the upload.
      byte[] next = file.readNBytes(BackupEnvelope.PIECE_BYTES);
      long end = offset + piece.length;
      if (next.length == 0 ? end != size : end >= size) {
        throw BackupEnvelope.damaged(
            end < size
                ? "it has %s bytes instead of %s".formatted(end, size)
                : "it continues after its end");
      }
      BackupUploadInfo state;
      do {
        state = admin.call(new SendBackupPiece(upload, offset, piece));
      } while (state.receivedBytes() < end);
      progress.update(end, size);
      offset = end;
      piece = next;
    }
  }

  private void cancel(String upload, Exception reason) {
    try {
      admin.call(new CancelBackupUpload(upload));
    } catch (QuorateException e) {
      reason.addSuppressed(e); // The node ends an idle upload by itself.
    }
  }

  /** Copies what is read from it. */
  private static final class Copying extends FilterInputStream {
    private final OutputStream copy;
    long bytes;

    Copying(InputStream in, OutputStream copy) {
      super(in);
      this.copy = copy;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      int read = in.read(into, offset, length);
      if (read > 0) {
        copy.write(into, offset, read);
        bytes += read;
      }
      return read;
    }
  }
}
