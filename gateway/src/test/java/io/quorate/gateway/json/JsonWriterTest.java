package io.quorate.gateway.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.proto.bytes.Utf8;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Modification;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonWriterTest {
  @ParameterizedTest
  @ValueSource(ints = {0x85, 0x2028, 0x2029})
  void unicodeLineSeparatorsAreEscaped(int separator) {
    String text = "ä😀" + Character.toString(separator);
    Buffer written =
        JsonWriter.write(
            64,
            (out, json) -> {
              json.writeStartObject();
              out.bytes("split", text.getBytes(UTF_8));
              out.bytes("plain", "Århus".getBytes(UTF_8));
              json.writeEndObject();
            });

    assertThat(written.toString()).doesNotContain(Character.toString(separator)).contains("Århus");
    assertThat(new JsonObject(written).getString("split")).isEqualTo(text);
  }

  @Test
  void randomRecordsAreWrittenAsJacksonWritesThem() {
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      byte[] key = text(random, 40);
      // Some values exceed Jackson's buffer.
      byte[] value = text(random, i % 20 == 0 ? 20_000 : 300);
      long revision = random.nextLong(Long.MAX_VALUE);
      long timeMs = random.nextLong(1L << 43);
      String user = "u" + new String(text(random, 10), UTF_8);
      Modification modified = new Modification(timeMs, new Author(user, "", 0));
      Entry entry = new Entry(key, value, revision, 7, 3, Entry.End.NEVER, modified);
      Buffer expected =
          JsonWriter.write(
              64,
              (out, json) -> {
                json.writeStartObject();
                writeWithJackson(json, "key", key);
                writeWithJackson(json, "value", value);
                json.writeNumberField("mod_revision", revision);
                json.writeNumberField("create_revision", 7);
                json.writeNumberField("version", 3);
                json.writeStringField("modified_at", Instant.ofEpochMilli(timeMs).toString());
                json.writeObjectFieldStart("modified_by");
                json.writeStringField("user", user);
                json.writeEndObject();
                json.writeEndObject();
              });

      assertThat(write(entry).getBytes()).as("record %d", i).isEqualTo(expected.getBytes());
    }
  }

  @Test
  void aUsualRecordFitsItsEstimateClosely() {
    byte[] text = "x".repeat(128).getBytes(UTF_8);
    Modification modified = new Modification(1_700_000_000_123L, new Author("admin", "", 0));
    Entry entry = new Entry(text, text, 123_456_789, 12_345_678, 12, Entry.End.NEVER, modified);
    int length = write(entry).length();

    assertThat(JsonWriter.estimateBytes(List.of(entry))).isBetween(length, length * 11 / 10);
  }

  private static Buffer write(Entry entry) {
    return JsonWriter.write(64, (out, json) -> out.object(entry, true));
  }

  /** Letters, half of the time with one arbitrary byte among them. */
  private static byte[] text(Random random, int maxLength) {
    byte[] text = new byte[random.nextInt(maxLength + 1)];
    for (int i = 0; i < text.length; i++) {
      text[i] = (byte) ('a' + random.nextInt(26));
    }
    if (text.length > 0 && random.nextBoolean()) {
      text[random.nextInt(text.length)] = (byte) random.nextInt(256);
    }
    return text;
  }

  private static void writeWithJackson(JsonGenerator json, String name, byte[] value)
      throws IOException {
    json.writeFieldName(name);
    if (Utf8.isValid(value)) {
      json.writeUTF8String(value, 0, value.length);
    } else {
      json.writeStartObject();
      json.writeStringField("base64", Base64.getEncoder().encodeToString(value));
      json.writeEndObject();
    }
  }
}
