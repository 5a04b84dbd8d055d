package io.quorate.storage.background.backup.transfer;

import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import io.quorate.model.secret.MasterKeys;
import io.quorate.model.secret.RandomBytes;
import io.quorate.model.secret.SealedException;
import io.quorate.proto.admin.BackupEnvelope;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.error.ErrorCode;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Optional;

/**
 * The body of a backup file, inside its {@link BackupEnvelope}. Integers are big-endian.
 *
 * <pre>
 *   body    := keyKind:u8 sealedKey:69 encrypted(content)     keyKind: 1 the cluster's, 2 a caller's
 *   content := length:i32 manifest (size:i64 part)*           the parts in the manifest's order
 * </pre>
 *
 * Each file has a new data key, which is sealed as {@link MasterKeys} does. The content is
 * encrypted by Tink's {@code AesGcmHkdfStreaming} with HmacSha256 and segments of 16 KiB. The name
 * of the seal has the kind of key and spaces, so no other secret of the cluster opens as such a
 * key. Therefore only a node can have written a file that opens with the cluster's key. Stateless.
 */
final class FileFormat {
  private static final int CLUSTER_KEY = 1;
  private static final int CALLER_KEY = 2;
  private static final int KEY_BYTES = 32;
  private static final int SEALED_BYTES = 69;
  private static final int SEGMENT_BYTES = 16 << 10;

  private FileFormat() {}

  /** Writes the content of a file. */
  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /**
   * The content of a file. Its stream fails on the first changed segment.
   *
   * @param isAuthentic whether a node with this cluster's backup key wrote the file
   */
  record Opened(InputStream content, boolean isAuthentic) {}

  /** Writes a whole file, and leaves the stream open. */
  static void write(
      OutputStream file, MasterKeys keys, boolean isClusterKey, long contentBytes, Content content)
      throws IOException {
    int kind = isClusterKey ? CLUSTER_KEY : CALLER_KEY;
    byte[] key = RandomBytes.of(KEY_BYTES);
    MessageDigest digest = Sha256.digest();
    OutputStream out = new DigestOutputStream(file, digest);
    try {
      AesGcmHkdfStreaming cipher = cipher(key);
      long body = 1 + SEALED_BYTES + cipher.expectedCiphertextSize(contentBytes);
      out.write(
          BackupEnvelope.head(BackupEnvelope.HEAD_BYTES + body + BackupEnvelope.DIGEST_BYTES));
      out.write(kind);
      out.write(keys.seal(sealName(kind), key));
      // A failure must not close this stream, which would authenticate the end of the content.
      OutputStream encrypted = cipher.newEncryptingStream(new KeptOpen(out), new byte[0]);
      content.writeTo(encrypted);
      encrypted.close();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES-GCM", e);
    }
    file.write(digest.digest());
  }

  /**
   * Opens the body after its kind with one of the cluster's keys, or else with one of the caller's.
   */
  static Opened open(
      int kind, InputStream body, Optional<MasterKeys> cluster, Optional<MasterKeys> caller)
      throws IOException {

    byte[] sealed = body.readNBytes(SEALED_BYTES);
    String keyId = MasterKeys.keyIdOf(sealed).orElse("");
    if ((kind != CLUSTER_KEY && kind != CALLER_KEY) || keyId.isEmpty()) {
      throw BackupEnvelope.damaged("its header is changed");
    }
    Optional<MasterKeys> own =
        cluster.filter(keys -> kind == CLUSTER_KEY && keys.keyIds().contains(keyId));
    MasterKeys keys =
        own.or(() -> caller.filter(given -> given.keyIds().contains(keyId)))
            .orElseThrow(() -> ErrorCode.BACKUP_KEY_UNKNOWN.error(unknownKey(kind, keyId, caller)));
    try {
      byte[] key = keys.open(sealName(kind), sealed);
      return new Opened(cipher(key).newDecryptingStream(body, new byte[0]), own.isPresent());
    } catch (SealedException e) {
      throw ErrorCode.BACKUP_DAMAGED.error(
          "the backup file is damaged: its header is changed; download the backup again", e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES-GCM", e);
    }
  }

  private static String unknownKey(int kind, String keyId, Optional<MasterKeys> caller) {
    String given =
        caller
            .map(keys -> "the given key is wrong (id " + String.join(", ", keys.keyIds()) + ")")
            .orElse("no key was given");
    return kind == CLUSTER_KEY
        ? "the file is encrypted with backup key %s, which this cluster lacks, and %s: upload it with the backup key of the cluster that made it (--key-file), or with its master key if it had none. If that cluster still runs, you can instead download the backup with a key of your own"
            .formatted(keyId, given)
        : "the file is encrypted with key %s, and %s: upload it with the key that it was downloaded with (--key-file)"
            .formatted(keyId, given);
  }

  private static String sealName(int kind) {
    return "backup file with key of kind " + kind;
  }

  private static AesGcmHkdfStreaming cipher(byte[] key) throws GeneralSecurityException {
    return new AesGcmHkdfStreaming(key, "HmacSha256", KEY_BYTES, SEGMENT_BYTES, 0);
  }

  private static final class KeptOpen extends FilterOutputStream {
    KeptOpen(OutputStream out) {
      super(out);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
    }

    @Override
    public void close() {}
  }
}
