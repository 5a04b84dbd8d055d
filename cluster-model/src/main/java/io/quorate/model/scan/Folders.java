package io.quorate.model.scan;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Divides the keys with a prefix into folders. A key's folder ends with the first delimiter after
 * the prefix.
 *
 * @param delimiter empty if there are no folders
 */
public record Folders(int prefixLength, byte[] delimiter) {
  public static final Folders NONE = new Folders(0, new byte[0]);

  /** The folder of a key; null if the key is directly below the prefix. */
  public byte @Nullable [] of(byte[] key) {
    int length = delimiter.length;
    for (int at = prefixLength; length > 0 && at + length <= key.length; at++) {
      if (Arrays.equals(key, at, at + length, delimiter, 0, length)) {
        return Arrays.copyOf(key, at + length);
      }
    }
    return null;
  }
}
