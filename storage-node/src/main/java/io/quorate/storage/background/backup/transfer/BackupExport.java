package io.quorate.storage.background.backup.transfer;

import io.quorate.client.admin.BackupInfo;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.store.BackupStore;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/**
 * Writes a backup of the store as one file. The parts are decrypted and encrypted again, so the
 * file reveals no key of the store, and a damaged part fails the download. Blocks.
 */
record BackupExport(BackupStore store, String backupId) {

  /**
   * Writes the file.
   *
   * @param callerKey empty for the cluster's backup key
   */
  void writeTo(OutputStream file, Optional<MasterKeys> callerKey) throws IOException {
    store.requireIdentity();
    BackupInfo backup = store.readForExport(backupId);
    if (backup.group() != null && callerKey.isPresent()) {
      throw QuorateException.invalid(
          "a group's backup can't be downloaded with a key of your own, because that file could not"
              + " be restored: omit the key (--key-file), or download a backup of a tenant or the cluster");
    }
    MasterKeys keys = callerKey.or(store::keys).orElseThrow();
    byte[] manifest = ApiJson.MAPPER.writeValueAsBytes(backup);
    Map<String, String> sums = store.sums(backupId);
    long bytes = Integer.BYTES + (long) manifest.length;
    for (BackupInfo.Part part : backup.parts()) {
      try (SeekableByteChannel plain = open(part)) {
        bytes += Long.BYTES + plain.size();
      }
    }
    FileFormat.write(
        file,
        keys,
        callerKey.isEmpty(),
        bytes,
        content -> {
          DataOutputStream out = new DataOutputStream(content);
          out.writeInt(manifest.length);
          out.write(manifest);
          for (BackupInfo.Part part : backup.parts()) {
            copy(part, sums.getOrDefault(part.file(), ""), out);
          }
        });
  }

  private SeekableByteChannel open(BackupInfo.Part part) throws IOException {
    try {
      if (!BackupStore.isPartName(part.file())
          || store.files().size(backupId, part.file()) != part.sizeBytes()) {
        throw damaged(part.file() + " has the wrong name or size");
      }
      return store.decrypt(backupId, part.file());
    } catch (NoSuchFileException e) {
      throw damaged(part.file() + " is missing");
    }
  }

  /** Decryption authenticates a part. Only an unencrypted one needs its checksum. */
  private void copy(BackupInfo.Part part, String sum, DataOutputStream out) throws IOException {
    try (SeekableByteChannel plain = open(part);
        InputStream in = Channels.newInputStream(plain)) {
      long size = plain.size();
      boolean isEncrypted = size != part.sizeBytes();
      MessageDigest digest = Sha256.digest();
      out.writeLong(size);
      long copied = in.transferTo(isEncrypted ? out : new DigestOutputStream(out, digest));
      if (copied != size
          || !(isEncrypted || HexFormat.of().formatHex(digest.digest()).equals(sum))) {
        throw damaged(part.file() + " fails its checksum");
      }
    }
  }

  private QuorateException damaged(String what) {
    return ErrorCode.BACKUP_DAMAGED.error("backup " + backupId + " can't be used: " + what);
  }
}
