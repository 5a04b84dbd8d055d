package io.quorate.storage.background.backup.transfer;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BeginTransferRequest;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.admin.BackupEnvelope;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.etcd.EtcdUpload;
import io.quorate.storage.background.backup.check.BackupCheck;
import io.quorate.storage.background.backup.store.BackupFile;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Turns an uploaded file into a backup of the store. The parts are written under the cluster's own
 * key, and read back row by row. The manifest comes last, so nothing unchecked is ever listed.
 * Blocks.
 *
 * @param nowMs when the upload began
 */
record BackupImport(
    BackupStore store,
    BeginTransferRequest request,
    AbandonedUploads abandoned,
    long nowMs,
    BackgroundThrottle throttle,
    BooleanSupplier cancelled) {
  private static final int BUFFER_BYTES = 64 << 10;

  /** Returns the new backup. After a failure, the store has nothing of it. */
  BackupInfo readFrom(InputStream file, Optional<MasterKeys> callerKey) throws IOException {
    BackupEnvelope body = new BackupEnvelope(file);
    body.requireSize(request.getUpload().getSizeBytes());
    int kind = body.read();
    return kind == EtcdUpload.KIND
        ? readSnapshot(body)
        : readBackup(FileFormat.open(kind, body, store.keys(), callerKey), body);
  }

  private BackupInfo readBackup(FileFormat.Opened opened, BackupEnvelope body) throws IOException {
    InputStream content = opened.content();
    UploadedManifest manifest = new UploadedManifest(request, opened.isAuthentic(), nowMs);
    int length = ByteBuffer.wrap(read(content, Integer.BYTES)).getInt();
    BackupInfo claimed = manifest.parse(read(content, manifest.checkedLength(length)));
    return store(
        opened.isAuthentic(),
        sums -> {
          Map<String, Long> sizes = new HashMap<>();
          for (BackupInfo.Part part : claimed.parts()) {
            try (BackupFile stored = store.create(request.getBackupId(), part.file())) {
              copyPart(content, stored);
              sums.put(part.file(), stored.sha256());
              sizes.put(part.file(), stored.size());
            }
          }
          requireEnd(content, body);
          return manifest.stored(claimed, sizes);
        });
  }

  private BackupInfo readSnapshot(BackupEnvelope body) throws IOException {
    SnapshotImport snapshot = new SnapshotImport(request, nowMs, throttle, cancelled);
    snapshot.requireTenant();
    DataInputStream content = new DataInputStream(new BufferedInputStream(body, BUFFER_BYTES));
    return store(
        true,
        sums -> {
          try (BackupFile stored = store.create(request.getBackupId(), SnapshotImport.PART)) {
            BackupInfo backup = snapshot.write(content, stored);
            sums.put(SnapshotImport.PART, stored.sha256());
            requireEnd(content, body);
            return backup;
          }
        });
  }

  private interface Parts {
    /** Stores all parts, adds their checksums by name, and returns the manifest. */
    BackupInfo write(Map<String, byte[]> sums) throws IOException;
  }

  private BackupInfo store(boolean isAuthentic, Parts parts) throws IOException {
    store.requireIdentity();
    boolean isListed = false;
    try {
      abandoned.mark(store, request.getBackupId());
      Map<String, byte[]> sums = new HashMap<>();
      BackupInfo backup = parts.write(sums);
      complete(backup, sums, isAuthentic);
      isListed = true;
      return backup;
    } finally {
      if (isListed) {
        store.cleanUp(() -> abandoned.unmark(store, request.getBackupId()));
      } else {
        store.cleanUp(() -> store.delete(request.getBackupId()));
      }
    }
  }

  private void complete(BackupInfo backup, Map<String, byte[]> sums, boolean isAuthentic) {
    UploadedRows rows =
        new UploadedRows(backup, request.getUpload().getQuota(), isAuthentic, nowMs);
    try {
      new BackupCheck(store, throttle, cancelled).requireRows(backup, rows);
    } catch (IndexOutOfBoundsException
        | NegativeArraySizeException
        | IllegalArgumentException
        | ArithmeticException e) {
      // Checksums keep damaged bytes from the decoders, but a forged file has the right ones.
      throw ErrorCode.BACKUP_DAMAGED.error(
          "the backup file can't be used: it has a malformed row", e);
    }
    BackupStore.throwIfCancelled(cancelled);
    store.complete(backup, sums);
    // The store may have been unmounted meanwhile, or swept by a node whose clock is wrong.
    store.requireFiles(
        backup.backupId(),
        backup.parts().stream()
            .collect(Collectors.toMap(BackupInfo.Part::file, BackupInfo.Part::sizeBytes)));
  }

  private static void copyPart(InputStream content, BackupFile stored) throws IOException {
    long left = ByteBuffer.wrap(read(content, Long.BYTES)).getLong();
    while (left > 0) {
      byte[] bytes = read(content, (int) Math.min(left, BUFFER_BYTES));
      stored.write(bytes, 0, bytes.length);
      left -= bytes.length;
    }
    stored.commit();
  }

  private static byte[] read(InputStream content, int length) {
    byte[] bytes = readAtMost(content, length);
    if (bytes.length < length) {
      throw BackupEnvelope.damaged("it lacks a part");
    }
    return bytes;
  }

  /** The source fails only with unchecked exceptions, so an I/O error is the cipher's. */
  private static byte[] readAtMost(InputStream content, int length) {
    try {
      return content.readNBytes(length);
    } catch (IOException e) {
      throw BackupEnvelope.damaged("its content is changed");
    }
  }

  /** The envelope compares its checksum when its end is read. */
  private static void requireEnd(InputStream content, BackupEnvelope body) throws IOException {
    if (readAtMost(content, 1).length > 0 || body.read() >= 0) {
      throw BackupEnvelope.damaged("it has more than its manifest lists");
    }
  }
}
