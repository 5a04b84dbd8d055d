package io.quorate.system.workload.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.system.harness.http.Json;
import java.util.List;

/** Encodes actions for {@code POST /v1/batch}, and decodes the results. */
final class BatchCodec {
  private BatchCodec() {}

  static String body(List<Request> requests) {
    ObjectNode body = Json.object();
    ArrayNode operations = body.putArray("operations");
    for (Request request : requests) {
      add(operations.addObject(), request.key(), request.action());
    }
    return body.toString();
  }

  private static void add(ObjectNode operation, String key, Action action) {
    switch (action) {
      case Action.Read _ -> operation.putObject("get").put("key", key);
      case Action.Put put -> operation.putObject("put").put("key", key).put("value", put.value());
      case Action.PutEnding put when put.leaseId().isEmpty() -> {
        ObjectNode fields = operation.putObject("put").put("key", key).put("value", put.value());
        fields.put("ttl", put.ttlMs() / 1_000);
      }
      case Action.PutIfAbsent put ->
          operation
              .putObject("put")
              .put("key", key)
              .put("value", put.value())
              .put("if_absent", true);
      case Action.PutIfMatch put -> {
        ObjectNode fields = operation.putObject("put").put("key", key).put("value", put.value());
        fields.putArray("if_match").add(put.revision());
      }
      case Action.DeleteIfMatch delete ->
          operation.putObject("delete").put("key", key).putArray("if_match").add(delete.revision());
      case Action.Delete _ -> operation.putObject("delete").put("key", key);
      default -> throw new IllegalArgumentException("not in batches here: " + action);
    }
  }

  /** What one operation of a batch was answered. */
  static Result result(Action action, JsonNode answer) {
    int status = answer.required("status").asInt();
    return switch (status) {
      case 200, 201 ->
          action.isRead()
              ? new Result.Found(answer.required("value").textValue(), revision(answer))
              : new Result.Written(revision(answer), status == 201);
      case 204 -> new Result.Deleted();
      case 404 -> {
        if (!action.isDelete() && !action.isRead()) {
          throw new IllegalStateException(action + " in a batch answered " + answer);
        }
        yield new Result.Absent();
      }
      case 412 -> new Result.ConditionFailed(answer.required("current_revision").asLong());
      case 429, 503 -> new Result.NotApplied(answer.toString());
      case 500, 504 -> new Result.Unknown(answer.toString());
      default -> throw new IllegalStateException(action + " in a batch answered " + answer);
    };
  }

  private static long revision(JsonNode answer) {
    return answer.required("mod_revision").asLong();
  }
}
