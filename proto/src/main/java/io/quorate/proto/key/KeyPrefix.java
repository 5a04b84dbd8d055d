package io.quorate.proto.key;

import java.util.Arrays;

/** Converts between key prefixes and ranges. Bounds: start inclusive, end exclusive. */
public final class KeyPrefix {
  private KeyPrefix() {}

  /** The first key after all that begin with the prefix; empty when there is none. */
  public static byte[] end(byte[] prefix) {
    for (int i = prefix.length - 1; i >= 0; i--) {
      if (prefix[i] != (byte) 0xFF) {
        byte[] end = Arrays.copyOf(prefix, i + 1);
        end[i]++;
        return end;
      }
    }
    return new byte[0];
  }

  /**
   * The longest prefix that all keys of a range share, derived from its bounds.
   *
   * @param end empty: no end
   */
  public static byte[] ofRange(byte[] start, byte[] end) {
    int difference = Arrays.mismatch(start, end);
    int common = difference < 0 ? start.length : difference;
    // As in a prefix's range: if end's last byte is start's plus one, all keys share start's byte.
    boolean oneMore =
        end.length == common + 1
            && start.length > common
            && Byte.toUnsignedInt(start[common]) + 1 == Byte.toUnsignedInt(end[common]);
    return Arrays.copyOf(start, oneMore ? common + 1 : common);
  }
}
