package io.quorate.gateway.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.quorate.client.admin.Schema;
import io.quorate.gateway.http.RequestReader;
import io.quorate.model.kv.KeyOperation;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.TxnStep;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Bodies of batches. What is accepted is what a general reader finds in the same bytes, and comes
 * back when it is written again; whatever is not is refused with a code.
 */
class BatchReaderFuzzTest {

  @FuzzTest
  void whatIsAcceptedIsWhatTheBodySays(byte[] body) {
    small(body);
    List<KeyOperation> operations;
    try {
      operations = BatchReader.read(body);
    } catch (QuorateException refused) {
      assertThat(refused.code().httpStatus()).isBetween(400, 499);
      assertThat(refused.detail()).isNotEmpty();
      return;
    }
    JsonObject json = (JsonObject) Json.decodeValue(Buffer.buffer(body));
    JsonArray listed = json.getJsonArray("operations");
    assertThat(operations).hasSize(listed.size());
    for (int i = 0; i < operations.size(); i++) {
      assertSays(listed.getJsonObject(i), operations.get(i));
    }
    List<KeyOperation> again = BatchReader.read(json.toBuffer().getBytes());
    assertThat(again).usingRecursiveComparison().isEqualTo(operations);
  }

  private static void assertSays(JsonObject json, KeyOperation operation) {
    assertThat(json.size()).isOne();
    switch (operation) {
      case KeyOperation.Put put -> {
        JsonObject fields = json.getJsonObject("put");
        assertThat(put.value()).isEqualTo(bytes(fields.getValue("value")));
        assertCondition(fields, put.key(), put.condition());
      }
      case KeyOperation.Update update -> {
        if (update.step() instanceof TxnStep.Append append) {
          assertThat(append.suffix())
              .isEqualTo(bytes(json.getJsonObject("append").getValue("value")));
        } else {
          assertThat(((TxnStep.Increment) update.step()).by())
              .isEqualTo(json.getJsonObject("increment").getLong("by", 1L));
        }
        assertCondition(
            (JsonObject) json.iterator().next().getValue(), update.key(), update.condition());
      }
      case KeyOperation.Delete delete ->
          assertCondition(json.getJsonObject("delete"), delete.key(), delete.condition());
      default -> assertCondition(json.getJsonObject("get"), operation.key(), Condition.ALWAYS);
    }
  }

  private static void assertCondition(JsonObject fields, byte[] key, Condition condition) {
    assertThat(key).isEqualTo(bytes(fields.getValue("key"))).isNotEmpty();
    if (fields.containsKey("if_match")) {
      long[] listed =
          fields.getJsonArray("if_match").stream()
              .mapToLong(n -> ((Number) n).longValue())
              .toArray();
      assertThat(((Condition.Revisions) condition).revisions()).isEqualTo(listed);
    } else {
      boolean absent = fields.getBoolean("if_absent", false);
      assertThat(condition).isEqualTo(absent ? Condition.ABSENT : Condition.ALWAYS);
    }
  }

  private static byte[] bytes(Object json) {
    return json instanceof JsonObject object
        ? Base64.getDecoder().decode(object.getString("base64"))
        : ((String) json).getBytes(UTF_8);
  }

  private record Named(@Schema(maxLength = 8) @Nullable String name) {}

  /** The same bytes as the body of one of the routes with a few members. */
  private static void small(byte[] body) {
    try {
      String name = RequestReader.read(Named.class, body).name();
      if (name != null) {
        assertThat(name).hasSizeBetween(1, 8);
      }
    } catch (QuorateException refused) {
      assertThat(refused.code().httpStatus()).isEqualTo(400);
    }
  }
}
