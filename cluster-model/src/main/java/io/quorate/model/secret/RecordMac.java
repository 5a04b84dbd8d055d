package io.quorate.model.secret;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Authenticates a record of the backup store, with HMAC-SHA256 under a key that is derived from a
 * backup key and the record's purpose. A tag for one purpose is invalid for any other. It does not
 * cover the file's name, so the record must state where it belongs.
 *
 * <p>A tag is, in this order: the version (1), the key id (8 bytes), and the MAC (32 bytes) of the
 * version, the key id and the record. Immutable and thread-safe.
 *
 * @param purpose the kind of record, such as {@code manifest}; it can never change after a release
 */
public record RecordMac(String purpose) {
  public static final int TAG_BYTES = 41;
  private static final byte VERSION = 1;
  private static final int HEAD_BYTES = 9;
  private static final String ALGORITHM = "HmacSHA256";

  /** Creates a tag under the first key. */
  public byte[] sign(MasterKeys keys, byte[] record) {
    return sign(keys, keys.keyIds().get(0), record);
  }

  /**
   * Creates a tag under one of the keys.
   *
   * @throws SealedException if there is no key with that id
   */
  public byte[] sign(MasterKeys keys, String keyId, byte[] record) {
    SecretKeySpec key =
        keys.key(keyId).orElseThrow(() -> new SealedException("there is no key " + keyId));
    byte[] label = ("quorate record mac: " + purpose).getBytes(StandardCharsets.UTF_8);
    Mac mac = hmac(hmac(key.getEncoded()).doFinal(label));
    ByteBuffer tag = ByteBuffer.allocate(TAG_BYTES).put(VERSION);
    mac.update(tag.put(HexFormat.of().parseHex(keyId)).array(), 0, HEAD_BYTES);
    return tag.put(mac.doFinal(record)).array();
  }

  /**
   * Verifies a tag.
   *
   * @return the id of the key that authenticates the record; empty if the record or the tag was
   *     changed, or if the key is unknown, which {@link #keyIdOf} distinguishes
   */
  public Optional<String> verify(MasterKeys keys, byte[] record, byte[] tag) {
    return keyIdOf(tag)
        .filter(keyId -> keys.key(keyId).isPresent())
        .filter(keyId -> MessageDigest.isEqual(sign(keys, keyId, record), tag));
  }

  /** The key id that a tag claims, unverified; empty if the bytes are no tag of this version. */
  public static Optional<String> keyIdOf(byte[] tag) {
    return tag.length == TAG_BYTES && tag[0] == VERSION
        ? Optional.of(HexFormat.of().formatHex(tag, 1, HEAD_BYTES))
        : Optional.empty();
  }

  private static Mac hmac(byte[] key) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(key, ALGORITHM));
      return mac;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has HMAC-SHA256", e);
    }
  }
}
