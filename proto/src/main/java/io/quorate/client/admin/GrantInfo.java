package io.quorate.client.admin;

import io.quorate.proto.bytes.RecordText;
import io.quorate.proto.key.KeyPrefix;
import java.util.Arrays;

/**
 * A role's read and write permissions on a key range. Arrays are not copied.
 *
 * @param start inclusive
 * @param end exclusive; empty: no end
 */
public record GrantInfo(boolean read, boolean write, byte[] start, byte[] end) {

  /** A grant for all keys with the prefix. An empty prefix matches every key. */
  public static GrantInfo ofPrefix(boolean read, boolean write, byte[] prefix) {
    return new GrantInfo(read, write, prefix, KeyPrefix.end(prefix));
  }

  public boolean isPrefix() {
    return Arrays.equals(end, KeyPrefix.end(start));
  }

  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
