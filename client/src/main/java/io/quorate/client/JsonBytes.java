package io.quorate.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.bytes.Utf8;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Keys and values in JSON: a string when they are UTF-8, else {@code {"base64":"…"}}.
 *
 * <p>Output is canonical (RFC 8785 §3.2.2.2): only what JSON requires is escaped, always in the
 * same way. So the same records always export to the same bytes. UTF-8 is copied without decoding.
 */
public final class JsonBytes {
  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] BASE64_OPEN = "{\"base64\":\"".getBytes(StandardCharsets.US_ASCII);
  private static final int SHORT_BYTES = 512;

  private JsonBytes() {}

  /** Writes {@code bytes} as a string, or as a base64 object if they are not valid UTF-8. */
  public static void write(ByteSink out, byte[] bytes) {
    if (!isUtf8(bytes)) {
      writeBase64(out, bytes);
      return;
    }
    out.write('"');
    int from = 0;
    for (int i = 0; i < bytes.length; i++) {
      byte b = bytes[i];
      if (b >= 0 && (b < 0x20 || b == '"' || b == '\\')) {
        out.write(bytes, from, i - from);
        escape(out, b);
        from = i + 1;
      }
    }
    out.write(bytes, from, bytes.length - from);
    out.write('"');
  }

  /**
   * As {@link #write}, but a long value with many control characters becomes base64 too. Their
   * escapes take six bytes each, so a valid value could exceed the limit of a request.
   */
  static void writeBounded(ByteSink out, byte[] bytes) {
    int controls = 0;
    if (bytes.length > SHORT_BYTES) {
      for (byte b : bytes) {
        controls += (b >= 0 && b < 0x20) ? 1 : 0;
      }
    }
    if (controls > bytes.length / 10) {
      writeBase64(out, bytes);
    } else {
      write(out, bytes);
    }
  }

  private static void writeBase64(ByteSink out, byte[] bytes) {
    out.write(BASE64_OPEN);
    out.write(Base64.getEncoder().encode(bytes));
    out.write('"');
    out.write('}');
  }

  private static void escape(ByteSink out, byte b) {
    out.write('\\');
    switch (b) {
      case '\b' -> out.write('b');
      case '\t' -> out.write('t');
      case '\n' -> out.write('n');
      case '\f' -> out.write('f');
      case '\r' -> out.write('r');
      case '"', '\\' -> out.write(b);
      default -> {
        out.write('u');
        out.write('0');
        out.write('0');
        out.write(HEX[b >> 4]);
        out.write(HEX[b & 15]);
      }
    }
  }

  /**
   * Reads the value at the parser's current token.
   *
   * @throws MalformedJsonException if it is neither a string nor a base64 object, or is a string
   *     that can't be encoded as UTF-8
   */
  public static byte[] read(JsonParser parser) throws IOException {
    return parser.currentToken() == JsonToken.VALUE_STRING
        ? text(parser.getText())
        : read(Json.MAPPER.<JsonNode>readTree(parser));
  }

  static byte[] read(JsonNode json) throws MalformedJsonException {
    if (!ApiJson.isBytes(json)) {
      throw new MalformedJsonException("expected a string or {\"base64\":\"…\"}");
    }
    if (json.isTextual()) {
      return text(json.textValue());
    }
    try {
      return Base64.getDecoder().decode(json.get("base64").textValue());
    } catch (IllegalArgumentException e) {
      throw new MalformedJsonException("malformed base64: " + e.getMessage());
    }
  }

  private static byte[] text(String text) throws MalformedJsonException {
    try {
      return Utf8.encode(text);
    } catch (CharacterCodingException e) {
      throw new MalformedJsonException("a string has an unpaired surrogate");
    }
  }

  /** Whether the bytes are well-formed UTF-8. */
  public static boolean isUtf8(byte[] bytes) {
    return Utf8.isValid(bytes);
  }
}
