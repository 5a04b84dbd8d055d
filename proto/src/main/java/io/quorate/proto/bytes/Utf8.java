package io.quorate.proto.bytes;

import com.google.protobuf.UnsafeByteOperations;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.MalformedInputException;
import java.nio.charset.StandardCharsets;

/** Strict UTF-8 (RFC 3629): no overlong forms, no surrogates, no silent replacement. */
public final class Utf8 {
  private Utf8() {}

  public static boolean isValid(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes).isValidUtf8();
  }

  /**
   * Encodes a string as UTF-8.
   *
   * @throws CharacterCodingException for an unpaired surrogate, which a JSON escape can produce
   */
  public static byte[] encode(String text) throws CharacterCodingException {
    // getBytes is much faster than an encoder, but replaces an unpaired surrogate with '?'.
    byte[] lenient = text.getBytes(StandardCharsets.UTF_8);
    if (!new String(lenient, StandardCharsets.UTF_8).equals(text)) {
      throw new MalformedInputException(1);
    }
    return lenient;
  }
}
