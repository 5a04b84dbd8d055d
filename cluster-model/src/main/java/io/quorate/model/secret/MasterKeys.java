package io.quorate.model.secret;

import io.quorate.proto.bytes.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The master keys that encrypt (seal) the catalog's secrets, with AES-256-GCM. The first key
 * encrypts; the others only decrypt, so that keys can be rotated without downtime.
 *
 * <p>A sealed secret is, in this order: the version (1), the key id (the first 8 bytes of the key's
 * SHA-256), a 12-byte nonce, and the ciphertext with its 16-byte tag. The version, the key id and
 * the record's name are authenticated, so a secret copied to another record fails to decrypt.
 * Immutable and thread-safe.
 */
public final class MasterKeys {
  private static final byte VERSION = 1;
  private static final int KEY_BYTES = 32;
  private static final int KEY_ID_BYTES = 8;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final int HEAD_BYTES = 1 + KEY_ID_BYTES;
  private static final int MAX_KEYS = 16;

  private final Map<String, SecretKeySpec> keys;
  private final byte[] sealing;

  private MasterKeys(Map<String, SecretKeySpec> keys, byte[] sealing) {
    this.keys = keys;
    this.sealing = sealing;
  }

  /**
   * Parses master keys.
   *
   * @param text one key per line, each 32 bytes in base64
   * @throws SealedException if the text is not in that format
   */
  public static MasterKeys parse(String text) {
    List<String> lines = text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
    if (lines.isEmpty() || lines.size() > MAX_KEYS) {
      throw new SealedException("there must be 1 to " + MAX_KEYS + " master keys, one a line");
    }
    Map<String, SecretKeySpec> keys = new LinkedHashMap<>();
    byte[] first = new byte[0];
    for (String line : lines) {
      byte[] key = decode(line);
      byte[] id = Arrays.copyOf(Sha256.of(key), KEY_ID_BYTES);
      first = keys.isEmpty() ? id : first;
      keys.put(HexFormat.of().formatHex(id), new SecretKeySpec(key, "AES"));
    }
    return new MasterKeys(keys, first);
  }

  /** A new key, as a line that {@link #parse} reads. */
  public static String newKey() {
    return Base64.getEncoder().encodeToString(RandomBytes.of(KEY_BYTES));
  }

  /**
   * Encrypts a secret.
   *
   * @param record the name of the catalog record that will hold it
   */
  public byte[] seal(String record, byte[] secret) {
    return seal(record, secret, RandomBytes.of(NONCE_BYTES));
  }

  /** A nonce must never be used twice: only a test may choose it. */
  byte[] seal(String record, byte[] secret, byte[] nonce) {
    ByteBuffer sealed =
        ByteBuffer.allocate(HEAD_BYTES + NONCE_BYTES + secret.length + TAG_BYTES)
            .put(VERSION)
            .put(sealing)
            .put(nonce);
    SecretKeySpec key = keys.values().iterator().next();
    try {
      return sealed
          .put(cipher(Cipher.ENCRYPT_MODE, key, record, sealed.array()).doFinal(secret))
          .array();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES-GCM", e);
    }
  }

  /**
   * Decrypts a secret.
   *
   * @param record the name of the record that holds it
   * @throws SealedException if its key is unknown, or it was modified or belongs to another record
   */
  public byte[] open(String record, byte[] sealed) {
    if (sealed.length < HEAD_BYTES + NONCE_BYTES + TAG_BYTES || sealed[0] != VERSION) {
      throw new SealedException(record + " holds no secret that this version can open");
    }
    String keyId = keyIdOf(sealed).orElse("");
    SecretKeySpec key = keys.get(keyId);
    if (key == null) {
      throw new SealedException(
          "%s is encrypted under key %s, which is not among this process's master keys: add it to cluster.master_key_file, or for a backup to backup.key_file if that is set"
              .formatted(record, keyId));
    }
    int start = HEAD_BYTES + NONCE_BYTES;
    try {
      return cipher(Cipher.DECRYPT_MODE, key, record, sealed)
          .doFinal(sealed, start, sealed.length - start);
    } catch (GeneralSecurityException e) {
      throw new SealedException(
          record + " can't be decrypted: it was modified, or copied from another record", e);
    }
  }

  /** The id of the key that encrypted a secret; empty if the bytes are not a sealed secret. */
  public static Optional<String> keyIdOf(byte[] sealed) {
    return sealed.length > HEAD_BYTES && sealed[0] == VERSION
        ? Optional.of(HexFormat.of().formatHex(sealed, 1, HEAD_BYTES))
        : Optional.empty();
  }

  /** Whether a secret is encrypted with the first key. Otherwise it should be re-encrypted. */
  public boolean isCurrent(byte[] sealed) {
    return keyIdOf(sealed).equals(Optional.of(HexFormat.of().formatHex(sealing)));
  }

  /** The key with an id, from which this package derives other keys. */
  Optional<SecretKeySpec> key(String keyId) {
    return Optional.ofNullable(keys.get(keyId));
  }

  private static Cipher cipher(int mode, SecretKeySpec key, String record, byte[] sealed)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(8 * TAG_BYTES, sealed, HEAD_BYTES, NONCE_BYTES));
    cipher.updateAAD(sealed, 0, HEAD_BYTES);
    cipher.updateAAD(record.getBytes(StandardCharsets.UTF_8));
    return cipher;
  }

  private static byte[] decode(String line) {
    try {
      byte[] key = Base64.getDecoder().decode(line);
      if (key.length == KEY_BYTES) {
        return key;
      }
    } catch (IllegalArgumentException notBase64) {
      // Ignored: its message would quote the key.
    }
    throw new SealedException(
        "a master key must be "
            + KEY_BYTES
            + " bytes in base64; create one with: openssl rand -base64 32");
  }

  /**
   * The ids of the keys, which reveal nothing about them: the one that encrypts, then the others
   * sorted.
   */
  public List<String> keyIds() {
    return Stream.concat(keys.keySet().stream().limit(1), keys.keySet().stream().skip(1).sorted())
        .toList();
  }

  /** Shows only the key ids, which reveal nothing about the keys. */
  @Override
  public String toString() {
    return "MasterKeys" + keys.keySet();
  }
}
