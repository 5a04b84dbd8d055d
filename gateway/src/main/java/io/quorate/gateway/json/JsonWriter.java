package io.quorate.gateway.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.quorate.proto.bytes.Utf8;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Modification;
import io.quorate.proto.time.Timestamps;
import io.quorate.proto.vertx.NettyBuffers;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes JSON straight into a Vert.x buffer. Not thread-safe. */
public final class JsonWriter {
  private static final JsonFactory FACTORY = new JsonFactory();

  // The names that nearly every record has are encoded once.
  private static final SerializedString KEY = new SerializedString("key");
  private static final SerializedString VALUE = new SerializedString("value");
  private static final SerializedString MOD_REVISION = new SerializedString("mod_revision");
  private static final SerializedString CREATE_REVISION = new SerializedString("create_revision");
  private static final SerializedString VERSION = new SerializedString("version");
  private static final SerializedString MODIFIED_AT = new SerializedString("modified_at");
  private static final SerializedString MODIFIED_BY = new SerializedString("modified_by");
  private static final SerializedString USER = new SerializedString("user");

  /** What names, numbers and punctuation usually add to {@link Entry#bytes}. */
  private static final int RECORD_OVERHEAD_BYTES = 128;

  private final ByteBuf bytes;
  private final JsonGenerator json;

  /** Writes part of a response. The output is in memory, so no I/O error can occur. */
  @FunctionalInterface
  public interface Piece {
    void write(JsonWriter out, JsonGenerator json) throws IOException;
  }

  private JsonWriter(int initialBytes) throws IOException {
    bytes = Unpooled.buffer(initialBytes);
    json = FACTORY.createGenerator((OutputStream) new ByteBufOutputStream(bytes));
    json.setRootValueSeparator(null);
  }

  public static Buffer write(int initialBytes, Piece piece) {
    try {
      JsonWriter out = new JsonWriter(initialBytes);
      piece.write(out, out.json);
      out.json.close();
      return NettyBuffers.wrap(out.bytes);
    } catch (IOException e) {
      throw new IllegalStateException("writing to memory failed", e);
    }
  }

  /** Estimates the size of records as JSON, so that their buffer seldom has to grow. */
  public static int estimateBytes(List<Entry> records) {
    int total = 0;
    for (Entry entry : records) {
      total += RECORD_OVERHEAD_BYTES + entry.bytes();
    }
    return total;
  }

  /** Bytes as a member of a JsonObject, in the form that {@link #bytes} writes. */
  public static Object value(byte[] bytes) {
    return Utf8.isValid(bytes)
        ? new String(bytes, StandardCharsets.UTF_8)
        : new JsonObject().put("base64", Base64.getEncoder().encodeToString(bytes));
  }

  /** A string when the bytes are UTF-8, else an object with base64. */
  public void bytes(String name, byte[] value) throws IOException {
    json.writeFieldName(name);
    bytes(value);
  }

  private void bytes(byte[] value) throws IOException {
    if (PlainAscii.matches(value)) {
      json.writeRawUTF8String(value, 0, value.length);
    } else if (!Utf8.isValid(value)) {
      json.writeStartObject();
      json.writeStringField("base64", Base64.getEncoder().encodeToString(value));
      json.writeEndObject();
    } else if (hasLineSeparator(value)) {
      // Python splits the lines of a watch or a streamed scan there, unless they are escaped.
      json.setHighestNonEscapedChar(127).writeString(new String(value, StandardCharsets.UTF_8));
      json.setHighestNonEscapedChar(0);
    } else {
      json.writeUTF8String(value, 0, value.length);
    }
  }

  /** Whether valid UTF-8 has U+0085, U+2028 or U+2029. */
  private static boolean hasLineSeparator(byte[] text) {
    for (int i = 0; i < text.length; i++) {
      if (text[i] < 0
          && (text[i] == (byte) 0xC2
              ? text[i + 1] == (byte) 0x85
              : text[i] == (byte) 0xE2
                  && text[i + 1] == (byte) 0x80
                  && (text[i + 2] & 0xFE) == 0xA8)) {
        return true;
      }
    }
    return false;
  }

  /** Writes the members of a record into the open object. */
  public void record(Entry entry, boolean withValue) throws IOException {
    json.writeFieldName(KEY);
    bytes(entry.key());
    if (withValue) {
      json.writeFieldName(VALUE);
      bytes(entry.value());
    }
    version(json, entry.modRevision(), entry.createRevision(), entry.version());
    Entry.End end = entry.end();
    if (end.hasTtl()) {
      json.writeNumberField("expires_in_ms", end.expiresInMs());
    }
    if (end.leaseId() != 0) {
      json.writeStringField("lease", Long.toString(end.leaseId()));
    }
    modified(entry.modified());
  }

  /** Writes the time and the author of a change into the open object, as far as they are known. */
  public void modified(@Nullable Modification modified) throws IOException {
    if (modified == null) {
      return;
    }
    byte[] time = Timestamps.ascii(modified.timeMs());
    json.writeFieldName(MODIFIED_AT);
    json.writeRawUTF8String(time, 0, time.length);
    Author author = modified.author();
    if (author == null) {
      return;
    }
    json.writeFieldName(MODIFIED_BY);
    json.writeStartObject();
    if (author.isExpiry()) {
      json.writeBooleanField("expiry", true);
    } else {
      json.writeFieldName(USER);
      json.writeString(author.user());
    }
    if (!author.apiKeyId().isEmpty()) {
      json.writeStringField("api_key", author.apiKeyId());
    }
    if (author.jobId() != 0) {
      json.writeStringField("job", Long.toString(author.jobId()));
    }
    json.writeEndObject();
  }

  /** Writes the revisions and version of a key. */
  public static void version(
      JsonGenerator json, long modRevision, long createRevision, long version) throws IOException {
    json.writeFieldName(MOD_REVISION);
    json.writeNumber(modRevision);
    json.writeFieldName(CREATE_REVISION);
    json.writeNumber(createRevision);
    json.writeFieldName(VERSION);
    json.writeNumber(version);
  }

  /** Ends a line of NDJSON. */
  public void newline() throws IOException {
    json.writeRaw('\n');
  }

  /** Writes a record as an object of its own. */
  public void object(Entry entry, boolean withValue) throws IOException {
    json.writeStartObject();
    record(entry, withValue);
    json.writeEndObject();
  }
}
