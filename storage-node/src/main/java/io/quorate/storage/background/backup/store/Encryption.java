package io.quorate.storage.background.backup.store;

import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.model.secret.RandomBytes;
import io.quorate.model.secret.SealedException;
import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Optional;

/**
 * Envelope encryption of backup files with AES-256-GCM, in segments for random access. Each file
 * begins with its own data key, wrapped by a master key:
 *
 * <pre>
 *   file := magic:i64 sealedKey:69 segments
 * </pre>
 *
 * {@code sealedKey} has the format of {@link MasterKeys}; the segments are those of Tink's {@code
 * AesGcmHkdfStreaming} with HmacSha256 and 16 KiB each. Both authenticate the backup and file name.
 *
 * <p>Format 2 is that of a part whose manifest must have a MAC. It differs only in the magic, and
 * in the name under which the key is sealed, so a part can't be passed off as one of format 1.
 */
record Encryption(MasterKeySource keys) {
  /** "QSEAL" and the format. */
  private static final long MAGIC = 0x5153_4541_4C00_0001L;

  private static final long MAGIC_WITH_MAC = MAGIC + 1;

  private static final int KEY_BYTES = 32;
  private static final int SEALED_BYTES = 69;
  private static final int HEAD_BYTES = Long.BYTES + SEALED_BYTES;

  /**
   * Kept small: the JIT compiles the cipher only after many calls, one per segment, and it is a
   * hundred times slower until then.
   */
  private static final int SEGMENT_BYTES = 16 << 10;

  /** What a file says about itself, which only its decryption proves. */
  record Header(String keyId, boolean needsMac) {
    /** That of a file without encryption. */
    static final Header NONE = new Header(BackupStore.NO_KEY, false);
  }

  record Opened(SeekableByteChannel plaintext, Header header) {}

  /**
   * Returns an encrypting stream.
   *
   * @param name the backup and file name
   */
  OutputStream encrypt(OutputStream file, String name, boolean needsMac) throws IOException {
    byte[] key = RandomBytes.of(KEY_BYTES);
    byte[] sealed = keys.require().seal(sealName(name, needsMac), key);
    file.write(
        ByteBuffer.allocate(HEAD_BYTES)
            .putLong(needsMac ? MAGIC_WITH_MAC : MAGIC)
            .put(sealed)
            .array());
    try {
      return cipher(key).newEncryptingStream(file, authenticated(name));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES-GCM", e);
    }
  }

  /**
   * Returns a channel of the file's plaintext, encrypted or not. The file is closed with that
   * channel, or at once on a failure.
   */
  Opened decrypt(SeekableByteChannel file, String name) throws IOException {
    try {
      ByteBuffer head = head(file);
      Header header = header(head);
      return new Opened(
          header.equals(Header.NONE)
              ? file
              : plaintext(file, name, sealedKey(head), header.needsMac()),
          header);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  static Header headerOf(SeekableByteChannel file) throws IOException {
    return header(head(file));
  }

  /** Reads the header, and returns to the start of the file. */
  private static ByteBuffer head(SeekableByteChannel file) throws IOException {
    ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
    while (head.hasRemaining() && file.read(head) >= 0) {
      // Read until the header is complete or the file ends.
    }
    file.position(0);
    return head.flip();
  }

  private static Header header(ByteBuffer head) {
    long magic = head.limit() < HEAD_BYTES ? 0 : head.getLong(0);
    return magic == MAGIC || magic == MAGIC_WITH_MAC
        ? new Header(MasterKeys.keyIdOf(sealedKey(head)).orElse(""), magic == MAGIC_WITH_MAC)
        : Header.NONE;
  }

  private static byte[] sealedKey(ByteBuffer head) {
    byte[] key = new byte[HEAD_BYTES - Long.BYTES];
    head.get(Long.BYTES, key);
    return key;
  }

  /** No file name has a space. */
  private static String sealName(String name, boolean needsMac) {
    return needsMac ? "authenticated " + name : name;
  }

  private SeekableByteChannel plaintext(
      SeekableByteChannel file, String name, byte[] sealed, boolean needsMac) throws IOException {
    Optional<MasterKeys> present = keys.keys();
    if (present.isEmpty()) {
      throw ErrorCode.BACKUP_KEY_UNKNOWN.error(
          "can't decrypt %s: it is encrypted under the key %s, but no key is given; give the cluster's backup key, or its master key if it has none"
              .formatted(name, MasterKeys.keyIdOf(sealed).orElse("")));
    }
    long size = file.size();
    try {
      byte[] key = present.get().open(sealName(name, needsMac), sealed);
      return cipher(key).newSeekableDecryptingChannel(file, authenticated(name));
    } catch (IOException e) {
      // Tink has read nothing yet: it only checks the size.
      throw ErrorCode.BACKUP_DAMAGED.error(
          "can't decrypt %s: it is truncated at %s bytes".formatted(name, size), e);
    } catch (SealedException e) {
      String keyId = MasterKeys.keyIdOf(sealed).orElse("");
      if (keyId.isEmpty() || present.get().keyIds().contains(keyId)) {
        throw ErrorCode.BACKUP_DAMAGED.error(
            "can't decrypt %s: its header is changed, or it is a copy of another file"
                .formatted(name),
            e);
      }
      throw ErrorCode.BACKUP_KEY_UNKNOWN.error(
          "can't decrypt %s: it is encrypted under key %s, which this node lacks; add that key on a further line of backup.key_file. If the node that wrote the file had no backup key, it is that cluster's master key"
              .formatted(name, keyId),
          e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES-GCM", e);
    }
  }

  private static StreamingAead cipher(byte[] key) throws GeneralSecurityException {
    return new AesGcmHkdfStreaming(key, "HmacSha256", KEY_BYTES, SEGMENT_BYTES, HEAD_BYTES);
  }

  private static byte[] authenticated(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }
}
