package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;

/**
 * What the events of a watch may hold when a server, or a proxy in front of it, sends them: read as
 * a general reader reads it, or refused as unreadable.
 */
class WatchAnswerFuzzTest {
  private static final ObjectMapper STRICT =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  /** The first byte: even for a change, odd for the end of a stream. */
  @FuzzTest
  void whatIsReadIsWhatTheEventSays(byte[] input) {
    if (input.length == 0) {
      return;
    }
    byte[] data = Arrays.copyOfRange(input, 1, input.length);
    try {
      if ((input[0] & 1) == 0) {
        says(data, KvResponses.change(new EventReader.Event("g1:1", "change", data)));
      } else {
        QuorateException why = KvResponses.end(new EventReader.Event("g1:1", "resync", data));
        assertThat(why.detail()).isNotNull();
      }
    } catch (QuorateException unreadable) {
      assertThat(unreadable.code()).isEqualTo(ErrorCode.INTERNAL);
    }
  }

  private static void says(byte[] data, WatchEvent event) {
    JsonNode json;
    try {
      json = STRICT.readTree(data);
    } catch (IOException twiceOrTrailing) {
      // The reader of events need not care.
      return;
    }
    assertThat(event.revision()).isEqualTo(json.path("revision").asLong());
    assertThat(event.changes()).hasSize(json.path("changes").size());
    for (int i = 0; i < event.changes().size(); i++) {
      WatchEvent.Change change = event.changes().get(i);
      JsonNode item = json.path("changes").path(i);
      assertThat(change.key()).isEqualTo(bytes(item.path("key")));
      assertThat(change.isPut()).isEqualTo("put".equals(item.path("type").textValue()));
      assertThat(change.previous() != null).isEqualTo(item.has("previous"));
    }
  }

  private static byte[] bytes(JsonNode json) {
    return json.isTextual()
        ? json.textValue().getBytes(UTF_8)
        : Base64.getDecoder().decode(json.path("base64").textValue());
  }
}
