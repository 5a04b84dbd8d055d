package io.quorate.gateway.kv;

import io.quorate.gateway.json.StrictJson;
import io.quorate.model.kv.KeyOperation;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reads the body of {@code POST /v1/txn}. */
final class TxnReader {
  private static final String OPERATIONS = OperationMembers.ON_KEY + ", range, delete_range";

  private List<Compare> compares = List.of();
  private List<TxnStep> success = List.of();
  private List<TxnStep> failure = List.of();

  /** The comparisons that stand for the conditions of operations. */
  private final List<Compare> conditions = new ArrayList<>();

  private TxnReader() {}

  /**
   * Reads a whole body.
   *
   * @throws QuorateException naming the error and its location
   */
  static Txn read(byte[] body) {
    return StrictJson.read(body, "a transaction", json -> new TxnReader().txn(json));
  }

  private Txn txn(StrictJson json) throws IOException {
    json.object(name -> {
      switch (name) {
        case "compare" -> compares = list(json, name, ComparisonReader::read);
        case "success" -> success = steps(json, name);
        case "failure" -> failure = steps(json, name);
        default -> throw StrictJson.unknown(name, "compare, success, failure");
      }
    });
    return new Txn(
        Stream.concat(compares.stream(), conditions.stream()).toList(), success, failure);
  }

  private List<TxnStep> steps(StrictJson json, String name) throws IOException {
    return list(json, name, step -> step.choice(OPERATIONS, kind -> step(name, kind, step)));
  }

  private static <T> List<T> list(StrictJson json, String name, StrictJson.Value<T> value)
      throws IOException {
    return json.list(
        name,
        Limits.MAX_WIDE_OPERATIONS,
        ErrorCode.TOO_MANY_OPERATIONS.error(
            "'" + name + "' has more than " + Limits.MAX_WIDE_OPERATIONS + " elements"),
        value);
  }

  private TxnStep step(String branch, String kind, StrictJson json) throws IOException {
    KeyOperation operation = OperationMembers.onKey(kind, json);
    if (operation == null) {
      return rangeStep(kind, json);
    }
    if (branch.equals("failure") && !(operation.condition() instanceof Condition.Always)) {
      throw QuorateException.invalid(
          "'if_match' and 'if_absent' are comparisons, so only operations in 'success' can have them");
    }
    conditions.addAll(KeyOperation.compares(operation.key(), operation.condition()));
    return operation.step();
  }

  private static TxnStep rangeStep(String kind, StrictJson json) throws IOException {
    return switch (kind) {
      case "delete_range" -> OperationMembers.read(json, "prefix, start, end").deletedRange();
      case "range" ->
          OperationMembers.read(json, "prefix, start, end, limit, keys_only, reverse").readRange();
      default ->
          throw ErrorCode.OPERATION_UNKNOWN.error(
              "unknown operation '" + kind + "'; known are " + OPERATIONS);
    };
  }
}
