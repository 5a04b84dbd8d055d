package io.quorate.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.client.JsonBytes;
import io.quorate.client.MalformedJsonException;
import io.quorate.proto.file.JsonErrors;
import io.quorate.proto.file.TextFile;
import io.quorate.proto.op.Limits;
import io.quorate.proto.queue.QueueName;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Parses one NDJSON line, as exports and scans write it, into a record. Revisions, versions, times
 * and authors are ignored. An unknown field is rejected, since it may be a typo.
 */
final class RecordParser {
  private final JsonFactory json = new JsonFactory();
  private final byte[] prefix;

  RecordParser() {
    this("");
  }

  /** Creates a parser that puts a prefix before each key. */
  RecordParser(String prefix) {
    this.prefix = prefix.getBytes(UTF_8);
  }

  /**
   * A key with its value and expiry.
   *
   * @param expiresInMs the remaining TTL; -1 for none, and {@link #EXPIRED} after its deadline
   * @param isLeased whether the key is attached to a lease, which an import can't restore
   */
  record ParsedRecord(byte[] key, byte[] value, long expiresInMs, boolean isLeased) {
    static final long EXPIRED = -2;

    /** The TTL; 0 for none. It is rounded up to the minimum, so that a key never expires early. */
    long ttlMs() {
      return expiresInMs < 0 ? 0 : Math.max(Limits.MIN_TTL_MS, expiresInMs);
    }
  }

  /** Fails at the first line that is not a record. */
  static void check(InputStream in, String name, String prefix) throws IOException {
    RecordParser parser = new RecordParser(prefix);
    LineReader reader = new LineReader(in);
    while (reader.next()) {
      try {
        if (!reader.blank()) {
          var _ = parser.parse(reader.buffer(), reader.offset(), reader.length());
        }
      } catch (MalformedJsonException e) {
        throw new CliException(
            ExitCode.ERROR,
            "%s, line %s: %s; nothing was written".formatted(name, reader.line(), e.getMessage())
                + (reader.length() <= 2
                    ? ". For records that span several lines, add --json-values"
                    : ""),
            e);
      }
    }
  }

  /** Parses one line. */
  ParsedRecord parse(byte[] buffer, int offset, int length) throws IOException {
    PlainLine plain = PlainLine.parse(buffer, offset, length);
    return plain == null
        ? parseJson(buffer, offset, length)
        : checked(plain.key(), plain.value(), -1, false);
  }

  /** Parses one line of any form. */
  ParsedRecord parseJson(byte[] buffer, int offset, int length) throws IOException {
    byte @Nullable [] key = null;
    byte @Nullable [] value = null;
    long expiresInMs = -1;
    Instant deadline = null;
    boolean hasLease = false;
    boolean isObject = false;
    try (JsonParser parser = json.createParser(buffer, offset, length)) {
      isObject = parser.nextToken() == JsonToken.START_OBJECT;
      if (!isObject) {
        throw new MalformedJsonException(InputFormat.NOT_A_RECORD);
      }
      for (String name; (name = parser.nextFieldName()) != null; ) {
        parser.nextToken();
        switch (name) {
          case "key" -> key = once(name, key, parser);
          case "value" -> value = once(name, value, parser);
          case "expires_in_ms" -> expiresInMs = remainingMs(parser);
          case "expires_at" -> deadline = deadline(parser);
          case "lease" -> {
            hasLease = parser.currentToken() != JsonToken.VALUE_NULL;
            parser.skipChildren();
          }
          case "mod_revision", "create_revision", "version", "modified_at", "modified_by" ->
              parser.skipChildren();
          case FailureMark.MEMBER ->
              throw new MalformedJsonException(
                  "`kv export`, `kv scan` or `kv convert` failed, so this input is incomplete");
          default -> throw new MalformedJsonException("unknown member \"" + name + "\"");
        }
      }
      if (parser.nextToken() != null) {
        throw new MalformedJsonException("unexpected text after the record");
      }
    } catch (JsonProcessingException | CharConversionException e) {
      String reason =
          isObject
              ? "malformed JSON" + column(e) + ": " + JsonErrors.reason(e)
              : InputFormat.NOT_A_RECORD;
      throw new MalformedJsonException(
          TextFile.isUtf8(buffer, offset, length) ? reason : TextFile.NOT_UTF_8);
    }
    if (deadline != null) {
      long leftMs = TimeUnit.MILLISECONDS.convert(Duration.between(Instant.now(), deadline));
      expiresInMs =
          leftMs <= 0
              ? ParsedRecord.EXPIRED
              : Math.min(leftMs, expiresInMs < 0 ? Limits.MAX_TTL_MS : expiresInMs);
    }
    return checked(key, value, expiresInMs, hasLease);
  }

  private static @Nullable Instant deadline(JsonParser parser) throws IOException {
    try {
      return parser.currentToken() == JsonToken.VALUE_NULL
          ? null
          : OffsetDateTime.parse(parser.getText()).toInstant();
    } catch (DateTimeParseException e) {
      throw new MalformedJsonException(
          "\"expires_at\" must be a time such as 2026-12-31T14:05:00Z");
    }
  }

  private static String column(IOException failure) {
    return failure instanceof JsonProcessingException json && json.getLocation() != null
        ? " at column " + json.getLocation().getColumnNr()
        : "";
  }

  /** Returns -1 for null. Spreadsheets and data frames write a whole number as {@code 600.0}. */
  private static long remainingMs(JsonParser parser) throws IOException {
    if (parser.currentToken() == JsonToken.VALUE_NULL) {
      return -1;
    }
    double ms = parser.currentToken().isNumeric() ? parser.getDoubleValue() : -1;
    if (ms < 0 || ms > Limits.MAX_TTL_MS || ms != Math.rint(ms)) {
      throw new MalformedJsonException(
          "\"expires_in_ms\" must be an integer from 0 to " + Limits.MAX_TTL_MS);
    }
    return (long) ms;
  }

  private static byte[] once(String name, byte @Nullable [] present, JsonParser parser)
      throws IOException {
    if (present != null) {
      throw new MalformedJsonException("\"" + name + "\" twice");
    }
    boolean isString = parser.currentToken() == JsonToken.VALUE_STRING;
    try {
      return JsonBytes.read(parser);
    } catch (MalformedJsonException e) {
      throw isString || !name.equals("value")
          ? e
          : new MalformedJsonException(
              e.getMessage() + "; --json-values stores other values as JSON text");
    }
  }

  private ParsedRecord checked(
      byte @Nullable [] key, byte @Nullable [] value, long expiresInMs, boolean hasLease)
      throws MalformedJsonException {
    if (key == null || value == null) {
      throw new MalformedJsonException("no \"" + (key == null ? "key" : "value") + "\"");
    }
    if (key.length == 0 || key.length > Limits.MAX_KEY_BYTES - prefix.length) {
      throw new MalformedJsonException(
          "the key has %s bytes, not 1 to %s"
              .formatted(key.length, Limits.MAX_KEY_BYTES - prefix.length));
    }
    if (value.length > Limits.MAX_VALUE_BYTES) {
      throw new MalformedJsonException(
          "the value has %s bytes, more than %s".formatted(value.length, Limits.MAX_VALUE_BYTES));
    }
    // Older exports have the queue keys of locks and elections without their leases.
    return new ParsedRecord(prefixed(key), value, expiresInMs, hasLease || QueueName.isPlace(key));
  }

  private byte[] prefixed(byte[] key) {
    return prefix.length == 0
        ? key
        : ByteBuffer.allocate(prefix.length + key.length).put(prefix).put(key).array();
  }
}
