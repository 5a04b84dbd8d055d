package io.quorate.gateway.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.json.JsonWriter;
import io.quorate.model.access.Principal;
import io.quorate.model.kv.KeyOperation;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import java.io.IOException;
import java.util.List;

/** {@code POST /v1/batch}: many independent operations. */
public record BatchRoute(DataPlane plane) {
  private static final int MIN_OPERATION_BYTES = "{\"get\":{\"key\":\"k\"}}".length();

  /**
   * Handles a request.
   *
   * @throws QuorateException if the request is rejected before its body is read
   */
  public void handle(Exchange exchange) {
    Principal caller = plane.requirePost(exchange, Permission.DATA_USE, "a batch");
    RequestKey requestKey = RequestKey.of(caller, exchange);
    plane.read(exchange, Limits.MAX_REQUEST_BYTES, body -> run(exchange, caller, requestKey, body));
  }

  private void run(Exchange exchange, Principal caller, RequestKey requestKey, byte[] body) {
    long deadlineNanos = plane.deadline();
    plane.runMany(
        exchange,
        body,
        Math.min(Limits.MAX_BATCH_OPERATIONS, body.length / MIN_OPERATION_BYTES),
        permit -> {
          List<KeyOperation> operations = BatchReader.read(body);
          return BatchExecution.run(plane, caller, requestKey, operations, permit, deadlineNanos)
              .onSuccess(results -> respond(exchange, operations, results));
        });
  }

  private void respond(Exchange exchange, List<KeyOperation> operations, List<Object> results) {
    plane.object(
        exchange,
        bytes(results),
        (out, json) -> {
          json.writeArrayFieldStart("results");
          for (int i = 0; i < results.size(); i++) {
            json.writeStartObject();
            result(out, json, operations.get(i), KeyOperation.Update.resultOf(results.get(i)));
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }

  private static int bytes(List<Object> results) {
    int bytes = 64 + 96 * results.size();
    for (Object result : results) {
      if (result instanceof ReadResult.Found found) {
        bytes += found.entry().value().length;
      }
    }
    return bytes;
  }

  private static void result(
      JsonWriter out, JsonGenerator json, KeyOperation operation, Object result)
      throws IOException {
    if (result instanceof KeyOperation.Update.Incremented counter) {
      result(out, json, operation, counter.written());
      json.writeNumberField("value", counter.value());
    } else if (result instanceof Outcome.Written written) {
      json.writeNumberField("status", written.created() ? 201 : 200);
      JsonWriter.version(json, written.modRevision(), written.createRevision(), written.version());
    } else if (result instanceof Outcome.Deleted deleted && deleted.count() > 0) {
      json.writeNumberField("status", 204);
      json.writeNumberField("revision", deleted.revision());
    } else if (result instanceof Outcome.Deleted) {
      error(json, ErrorCode.NOT_FOUND.error("there is no such key"));
    } else if (result instanceof Outcome outcome) {
      error(json, Refusals.of(outcome));
      if (outcome instanceof Outcome.ConditionFailed failed) {
        json.writeNumberField("current_revision", failed.modRevision());
      }
    } else if (result instanceof ReadResult.Found found) {
      json.writeNumberField("status", 200);
      out.record(found.entry(), !((KeyOperation.Get) operation).withoutValue());
    } else if (result instanceof ReadResult read) {
      error(json, Refusals.of(read));
    } else if (result instanceof QuorateException error) {
      error(json, error);
    }
  }

  private static void error(JsonGenerator json, QuorateException error) throws IOException {
    json.writeNumberField("status", error.code().httpStatus());
    json.writeStringField("code", error.code().code());
    json.writeStringField("detail", error.detail());
  }
}
