package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.proto.error.QuorateException.invalidField;

import io.quorate.gateway.json.StrictJson;
import io.quorate.model.kv.KeyOperation;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Limits;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Reads the body of {@code POST /v1/batch}. */
final class BatchReader {

  private BatchReader() {}

  /**
   * Reads a whole body.
   *
   * @throws QuorateException INVALID_ARGUMENT, KEY_TOO_LONG or PAYLOAD_TOO_LARGE
   */
  static List<KeyOperation> read(byte[] body) {
    return StrictJson.read(body, "a batch", BatchReader::body);
  }

  private static List<KeyOperation> body(StrictJson json) throws IOException {
    AtomicReference<@Nullable List<KeyOperation>> operations = new AtomicReference<>();
    json.object(name -> {
      if (!name.equals("operations")) {
        throw StrictJson.unknown(name, "operations");
      }
      operations.set(
          json.list(
              "operation",
              Limits.MAX_BATCH_OPERATIONS,
              invalid("a batch has at most " + Limits.MAX_BATCH_OPERATIONS + " operations"),
              element ->
                  element.choice(OperationMembers.ON_KEY, kind -> operation(kind, element))));
    });
    List<KeyOperation> read = operations.get();
    if (read == null) {
      throw invalidField("operations", "is missing");
    }
    return read;
  }

  private static KeyOperation operation(String kind, StrictJson json) throws IOException {
    KeyOperation operation = OperationMembers.onKey(kind, json);
    if (operation == null) {
      throw StrictJson.unknown(kind, OperationMembers.ON_KEY);
    }
    return operation;
  }
}
