package io.quorate.storage.data.apply.txn;

import java.nio.charset.StandardCharsets;

/** Counter values: signed 64-bit integers as decimal text, so that any client can read them. */
final class Counters {
  private static final int LONGEST = Long.toString(Long.MIN_VALUE).length();

  private Counters() {}

  /** Parses a counter; accepts leading zeros, which a user may have written. */
  static long read(byte[] value) {
    if (value.length > LONGEST) {
      throw new NumberFormatException("too long");
    }
    for (int i = 0; i < value.length; i++) {
      boolean sign = i == 0 && value[i] == '-';
      if (!sign && (value[i] < '0' || value[i] > '9')) {
        throw new NumberFormatException("not a decimal integer");
      }
    }
    return Long.parseLong(new String(value, StandardCharsets.US_ASCII));
  }

  static byte[] write(long count) {
    return Long.toString(count).getBytes(StandardCharsets.US_ASCII);
  }
}
