package io.quorate.gateway.json;

import static io.quorate.proto.error.QuorateException.invalid;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.quorate.proto.bytes.Utf8;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.file.JsonErrors;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses a request body as strict JSON: duplicate members, unknown members, wrong types and
 * trailing bytes are rejected. A caller could wrongly rely on a member that is silently ignored.
 *
 * <p>An error has the path of the value as its field. While a value is read, it is the parser's
 * current token.
 */
public record StrictJson(JsonParser json) {
  private static final JsonFactory FACTORY =
      JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  /** Reads a value, and leaves the parser at its last token. */
  @FunctionalInterface
  public interface Value<T> {
    T read(StrictJson json) throws IOException;
  }

  /** Reads the value of a member, or throws {@link #unknown}. */
  @FunctionalInterface
  public interface Member {
    void read(String name) throws IOException;
  }

  /**
   * Reads a whole body.
   *
   * @param what describes the expected content in errors, such as "a batch"
   * @throws QuorateException INVALID_ARGUMENT for malformed JSON, and whatever the reader throws
   */
  public static <T> T read(byte[] body, String what, Value<T> value) {
    try (JsonParser parser = FACTORY.createParser(body)) {
      StrictJson json = new StrictJson(parser);
      parser.nextToken();
      T result = value.read(json);
      if (parser.nextToken() != null) {
        throw invalid("there is something after the end of " + what);
      }
      return result;
    } catch (IOException e) {
      throw ErrorCode.INVALID_ARGUMENT.error(
          "the body is not valid JSON for " + what + ": " + JsonErrors.reason(e), e);
    }
  }

  /** Reads an object, member by member. */
  public void object(Member member) throws IOException {
    expect(JsonToken.START_OBJECT, "an object");
    while (json.nextToken() != JsonToken.END_OBJECT) {
      String name = json.currentName();
      json.nextToken();
      try {
        member.read(name);
      } catch (QuorateException e) {
        throw e.within(name);
      }
    }
  }

  /** Reads a value whose type depends on the name of its member. */
  @FunctionalInterface
  public interface Choice<T> {
    T read(String name) throws IOException;
  }

  /** Reads an object that has one member, whose name says what it is. */
  public <T> T choice(String known, Choice<T> choice) throws IOException {
    List<T> read = new ArrayList<>(1);
    object(name -> {
      if (!read.isEmpty()) {
        throw invalid("it must be one of " + known + ", not several");
      }
      read.add(choice.read(name));
    });
    if (read.isEmpty()) {
      throw invalid("it needs one of " + known);
    }
    return read.get(0);
  }

  /**
   * Reads a list; an error in an element includes that element's index.
   *
   * @param name of an element, such as "operation"
   * @param tooMany thrown instead of reading more than {@code max}
   */
  public <T> List<T> list(String name, int max, QuorateException tooMany, Value<T> value)
      throws IOException {
    expect(JsonToken.START_ARRAY, "a list");
    List<T> all = new ArrayList<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      if (all.size() == max) {
        throw tooMany;
      }
      try {
        all.add(value.read(this));
      } catch (QuorateException e) {
        throw e.prefixed(name + " " + all.size() + ": ").within("[" + all.size() + "]");
      }
    }
    return all;
  }

  /** A string as UTF-8, or the bytes of an object with base64. */
  public byte[] bytes() throws IOException {
    if (json.currentToken() == JsonToken.VALUE_STRING) {
      return utf8(json.getText());
    }
    expect(JsonToken.START_OBJECT, "a string or {\"base64\": …}");
    json.nextToken();
    if (!"base64".equals(json.currentName())) {
      throw notOnlyBase64();
    }
    json.nextToken();
    expect(JsonToken.VALUE_STRING, "a string of base64");
    byte[] bytes = base64(json.getText());
    if (json.nextToken() != JsonToken.END_OBJECT) {
      throw notOnlyBase64();
    }
    return bytes;
  }

  private static QuorateException notOnlyBase64() {
    return invalid(
        "a key or value is a string, so serialize the object; for binary data, send an object with 'base64' as its only member");
  }

  private static byte[] utf8(String text) {
    try {
      return Utf8.encode(text);
    } catch (CharacterCodingException e) {
      throw ErrorCode.INVALID_ARGUMENT.error(
          "invalid string: it has an unpaired surrogate; send other bytes as base64", e);
    }
  }

  private static byte[] base64(String text) {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_ARGUMENT.error("invalid base64 string", e);
    }
  }

  public boolean isNumber() {
    return json.currentToken() != null && json.currentToken().isNumeric();
  }

  public boolean isText() {
    return json.currentToken() == JsonToken.VALUE_STRING;
  }

  public String text(String what) throws IOException {
    expect(JsonToken.VALUE_STRING, what);
    return json.getText();
  }

  /** Reads a 64-bit integer; the caller checks whether it may be negative. */
  public long number(String what) throws IOException {
    expect(JsonToken.VALUE_NUMBER_INT, what);
    return json.getLongValue();
  }

  public boolean flag(String name) {
    JsonToken token = json.currentToken();
    if (token != JsonToken.VALUE_TRUE && token != JsonToken.VALUE_FALSE) {
      throw invalid("'" + name + "' must be true or false");
    }
    return token == JsonToken.VALUE_TRUE;
  }

  private void expect(JsonToken wanted, String what) {
    if (json.currentToken() != wanted) {
      throw invalid("expected " + what);
    }
  }

  public static QuorateException unknown(@Nullable String name, String known) {
    return invalid("unknown member '" + name + "'; known here are " + known);
  }
}
