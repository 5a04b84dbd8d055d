package io.quorate.cli.bulk;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.proto.file.TextFile;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The fast path of {@link RecordParser}, for lines as an export writes them: a key and then a
 * value, without escapes or spaces. Their bytes are copied without being decoded to characters. Any
 * other line, valid or not, is left to the JSON parser.
 */
record PlainLine(byte[] key, byte[] value) {
  private static final byte[] BEFORE_KEY = "{\"key\":".getBytes(US_ASCII);
  private static final byte[] BEFORE_VALUE = ",\"value\":".getBytes(US_ASCII);
  private static final byte[] BEFORE_BASE64 = "{\"base64\":".getBytes(US_ASCII);
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long EACH_BYTE = 0x0101010101010101L;
  private static final long HIGH_BITS = EACH_BYTE << 7;

  /** Returns null unless the line has the plain form. */
  static @Nullable PlainLine parse(byte[] buffer, int offset, int length) {
    // A line with further members, such as a TTL, usually ends with a number.
    if (length < 2 || !endsBytes(buffer[offset + length - 2])) {
      return null;
    }
    Cursor in = new Cursor(buffer, offset, offset + length);
    byte[] key = in.skip(BEFORE_KEY) ? in.bytes() : null;
    byte[] value = key != null && in.skip(BEFORE_VALUE) ? in.bytes() : null;
    return key != null && value != null && in.skip('}') && in.at == in.end
        ? new PlainLine(key, value)
        : null;
  }

  private static boolean endsBytes(byte last) {
    return last == '"' || last == '}';
  }

  private static final class Cursor {
    private final byte[] line;
    private final int end;
    private int at;

    Cursor(byte[] line, int at, int end) {
      this.line = line;
      this.at = at;
      this.end = end;
    }

    boolean skip(char expected) {
      boolean isThere = at < end && line[at] == expected;
      at += isThere ? 1 : 0;
      return isThere;
    }

    boolean skip(byte[] expected) {
      if (end - at < expected.length) {
        return false;
      }
      for (int i = 0; i < expected.length; i++) {
        if (line[at + i] != expected[i]) {
          return false;
        }
      }
      at += expected.length;
      return true;
    }

    /** Reads a string or a base64 object. */
    byte @Nullable [] bytes() {
      if (!skip(BEFORE_BASE64)) {
        return string();
      }
      byte[] encoded = string();
      try {
        return encoded != null && skip('}') ? Base64.getDecoder().decode(encoded) : null;
      } catch (IllegalArgumentException reportedByTheJsonParser) {
        return null;
      }
    }

    private byte @Nullable [] string() {
      if (!skip('"')) {
        return null;
      }
      int from = at;
      boolean isAscii = skipText();
      int to = at;
      return skip('"') && (isAscii || TextFile.isUtf8(line, from, to - from))
          ? Arrays.copyOfRange(line, from, to)
          : null;
    }

    /**
     * Moves to the next quote, backslash or control character, eight bytes at a time. Returns
     * whether the bytes before it are ASCII.
     */
    private boolean skipText() {
      int i = at;
      long seen = 0;
      for (; i <= end - Long.BYTES; i += Long.BYTES) {
        long word = (long) WORDS.get(line, i);
        // A subtraction sets the high bit of an ASCII byte that is below the subtracted one.
        long control = word - EACH_BYTE * ' ';
        long quote = (word ^ (EACH_BYTE * '"')) - EACH_BYTE;
        long backslash = (word ^ (EACH_BYTE * '\\')) - EACH_BYTE;
        if (((control | quote | backslash) & ~word & HIGH_BITS) != 0) {
          break;
        }
        seen |= word;
      }
      for (; i < end && line[i] != '"' && line[i] != '\\' && (line[i] & 0xFF) >= ' '; i++) {
        seen |= line[i];
      }
      at = i;
      return (seen & HIGH_BITS) == 0;
    }
  }
}
