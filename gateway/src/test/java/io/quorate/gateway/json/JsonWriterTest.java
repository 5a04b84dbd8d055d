package io.quorate.gateway.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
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
}
