package io.quorate.gateway.json;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Recognizes text that can be copied into a JSON string as it is: ASCII from the space upwards,
 * without quotes and backslashes. It checks eight bytes at a time.
 */
final class PlainAscii {
  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** Multiplying a byte by this repeats it in a word. */
  private static final long ONES = 0x0101_0101_0101_0101L;

  private static final long HIGH_BITS = 0x8080_8080_8080_8080L;

  private PlainAscii() {}

  static boolean matches(byte[] text) {
    int at = 0;
    for (; at < text.length - (Long.BYTES - 1); at += Long.BYTES) {
      if (!isPlain((long) WORD.get(text, at))) {
        return false;
      }
    }
    for (; at < text.length; at++) {
      if (text[at] < ' ' || text[at] == '"' || text[at] == '\\') {
        return false;
      }
    }
    return true;
  }

  /**
   * A subtraction sets the high bit of an ASCII byte only if it borrows. Plain bytes never start a
   * borrow, so the result is exact for the word as a whole.
   */
  private static boolean isPlain(long word) {
    long controls = word - ONES * ' ';
    long quotes = (word ^ (ONES * '"')) - ONES;
    long backslashes = (word ^ (ONES * '\\')) - ONES;
    return ((word | controls | quotes | backslashes) & HIGH_BITS) == 0;
  }
}
