package io.quorate.proto.key;

import io.quorate.proto.bytes.RecordText;
import java.util.Arrays;

/**
 * A half-open range of keys.
 *
 * @param start inclusive
 * @param end exclusive; empty: no end
 */
public record KeyRange(byte[] start, byte[] end) {
  public static KeyRange ofPrefix(byte[] prefix) {
    return new KeyRange(prefix, KeyPrefix.end(prefix));
  }

  /** Whether a range holds nothing but its start. */
  public static boolean isOneKey(byte[] start, byte[] end) {
    int length = start.length;
    return end.length == length + 1
        && end[length] == 0
        && Arrays.equals(start, 0, length, end, 0, length);
  }

  public boolean contains(byte[] key) {
    return Arrays.compareUnsigned(start, key) <= 0
        && (end.length == 0 || Arrays.compareUnsigned(key, end) < 0);
  }

  public boolean isEmpty() {
    return end.length > 0 && Arrays.compareUnsigned(start, end) >= 0;
  }

  /** Whether this range overlaps or adjoins a later one, so that they can be merged. */
  public boolean reaches(KeyRange next) {
    return end.length == 0 || Arrays.compareUnsigned(next.start, end) <= 0;
  }

  public boolean endsBefore(KeyRange other) {
    return end.length > 0 && (other.end.length == 0 || Arrays.compareUnsigned(end, other.end) < 0);
  }

  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
