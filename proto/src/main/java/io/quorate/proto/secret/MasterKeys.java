package io.quorate.proto.secret;

import io.quorate.proto.bytes.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The keys that secrets in the catalog are encrypted under, by AES-256-GCM. The first one seals;
 * the others open what was sealed before, so that a key can be replaced while all of it is in use.
 *
 * <p>A sealed secret is, in this order: the version (1), the first 8 bytes of the SHA-256 of its
 * key, a nonce of 12 bytes, and the encrypted bytes with their tag of 16. The version, the key's
 * name and the name of the record are authenticated: a secret that somebody copies to another
 * record does not open there. Immutable and thread-safe.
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
  private final SecureRandom random = new SecureRandom();

  private MasterKeys(Map<String, SecretKeySpec> keys, byte[] sealing) {
    this.keys = keys;
    this.sealing = sealing;
  }

  /**
   * Reads keys.
   *
   * @param text one key a line, each 32 bytes in base64
   * @throws SealedException when that is something else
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
    byte[] key = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return Base64.getEncoder().encodeToString(key);
  }

  /**
   * Encrypts a secret.
   *
   * @param record the name of the catalog's record that is to hold it
   */
  public byte[] seal(String record, byte[] secret) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    return seal(record, secret, nonce);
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
   * @throws SealedException when its key is not known, or it was changed or belongs elsewhere
   */
  public byte[] open(String record, byte[] sealed) {
    if (sealed.length < HEAD_BYTES + NONCE_BYTES + TAG_BYTES || sealed[0] != VERSION) {
      throw new SealedException(record + " holds no secret that this version can open");
    }
    String keyId = keyIdOf(sealed).orElse("");
    SecretKeySpec key = keys.get(keyId);
    if (key == null) {
      throw new SealedException(
          "%s is encrypted under key %s, which is not among this process's master keys, or its backup keys"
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

  /** The name of the key that a secret is encrypted under; empty when it is no sealed secret. */
  public static Optional<String> keyIdOf(byte[] sealed) {
    return sealed.length > HEAD_BYTES && sealed[0] == VERSION
        ? Optional.of(HexFormat.of().formatHex(sealed, 1, HEAD_BYTES))
        : Optional.empty();
  }

  /** Whether a secret is encrypted under the first key; others should be sealed anew. */
  public boolean isCurrent(byte[] sealed) {
    return keyIdOf(sealed).equals(Optional.of(HexFormat.of().formatHex(sealing)));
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
      // Its message would quote the key.
    }
    throw new SealedException(
        "a master key must be "
            + KEY_BYTES
            + " bytes in base64; create one with: openssl rand -base64 32");
  }

  /** The names of the keys, which tell nothing of them. */
  @Override
  public String toString() {
    return "MasterKeys" + keys.keySet();
  }
}
