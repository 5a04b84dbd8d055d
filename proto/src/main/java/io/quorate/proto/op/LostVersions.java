package io.quorate.proto.op;

import java.util.List;
import java.util.zip.CRC32C;

/**
 * The keys and prefixes whose kept versions may be missing without a trace. Digests stand for them,
 * so that a purged name is not stored. A collision only makes a revert more cautious.
 */
public record LostVersions(List<Long> digests) {
  public static final int MAX_DIGESTS = 64;

  /** The digest of the empty prefix. */
  public static final long ALL_KEYS = 0;

  public LostVersions {
    digests = List.copyOf(digests);
  }

  /**
   * The length and the checksum of a key or a prefix, as {@link io.quorate.proto.key.KeptNames}
   * encodes it.
   */
  public static long digest(byte[] names) {
    return digest(names, names.length);
  }

  private static long digest(byte[] names, int length) {
    CRC32C checksum = new CRC32C();
    checksum.update(names, 0, length);
    return ((long) length << Integer.SIZE) | checksum.getValue();
  }

  /** Whether one loss includes an encoded key, or all of an encoded prefix. */
  public boolean covers(byte[] names) {
    for (long digest : digests) {
      long length = digest >>> Integer.SIZE;
      if (length <= names.length && digest == digest(names, (int) length)) {
        return true;
      }
    }
    return false;
  }
}
