package io.quorate.proto.file;

import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Decodes user-written text: UTF-8 or UTF-16, with or without a byte-order mark. All line endings
 * become newlines. Other encodings are rejected, since guessing a legacy code page could store
 * characters other than those typed.
 */
public final class TextFile {
  /** The error message for undecodable text, with its remedy. */
  public static final String NOT_UTF_8 =
      "this is not UTF-8; save the text as UTF-8, or convert it, for example with iconv";

  private static final byte[] MARK = "\ufeff".getBytes(StandardCharsets.UTF_8);

  private TextFile() {}

  /** Reads a file. A decoding error gives the position of the first invalid character. */
  public static String read(Path file) throws IOException {
    return decode(file + ", ", Files.readAllBytes(file));
  }

  /**
   * Decodes a text.
   *
   * @param place the prefix of the error message, such as {@code "roles.txt, "}
   */
  public static String decode(String place, byte[] bytes) throws IOException {
    CharBuffer buffer = CharBuffer.allocate(bytes.length);
    CoderResult end =
        charset(bytes, bytes.length).newDecoder().decode(ByteBuffer.wrap(bytes), buffer, true);
    String text = buffer.flip().toString();
    if (text.startsWith("\ufeff")) {
      text = text.substring(1);
    }
    text = text.replace("\r\n", "\n").replace('\r', '\n');
    if (end.isError()) {
      long line = text.chars().filter(c -> c == '\n').count() + 1;
      int column = text.codePointCount(text.lastIndexOf('\n') + 1, text.length()) + 1;
      throw new IOException(place + "line " + line + ", column " + column + ": " + NOT_UTF_8);
    }
    return text;
  }

  /** Detects the encoding: UTF-16 has a byte-order mark, or a zero byte in its first character. */
  public static Charset charset(byte[] start, int length) {
    int first = length < 2 ? 0 : ((start[0] & 0xff) << 8) | (start[1] & 0xff);
    if (first == 0xfffe || (first > 0xff && (first & 0xff) == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    if (first == 0xfeff || (first > 0 && first <= 0xff)) {
      return StandardCharsets.UTF_16BE;
    }
    return StandardCharsets.UTF_8;
  }

  /** Converts text to UTF-8 without a byte-order mark. Non-Unicode bytes are left unchanged. */
  public static byte[] toUtf8(byte[] bytes) {
    Charset charset = charset(bytes, bytes.length);
    byte[] utf8 =
        charset.equals(StandardCharsets.UTF_8)
            ? bytes
            : new String(bytes, charset).getBytes(StandardCharsets.UTF_8);
    return Arrays.mismatch(utf8, MARK) == MARK.length
        ? Arrays.copyOfRange(utf8, MARK.length, utf8.length)
        : utf8;
  }

  public static boolean isUtf8(byte[] bytes, int offset, int length) {
    return UnsafeByteOperations.unsafeWrap(bytes, offset, length).isValidUtf8();
  }
}
