package io.quorate.gateway.kv;

import io.quorate.gateway.json.StrictJson;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import java.io.IOException;
import java.util.List;

/** Reads the body of {@code POST /v1/txn}. */
final class TxnReader {
  private static final String OPERATIONS =
      "get, put, delete, delete_range, increment, append, range";

  private List<Compare> compares = List.of();
  private List<TxnStep> success = List.of();
  private List<TxnStep> failure = List.of();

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
    json.object(
        name -> {
          switch (name) {
            case "compare" -> compares = list(json, name, ComparisonReader::read);
            case "success" -> success = steps(json, name);
            case "failure" -> failure = steps(json, name);
            default -> throw StrictJson.unknown(name, "compare, success, failure");
          }
        });
    return new Txn(compares, success, failure);
  }

  private static List<TxnStep> steps(StrictJson json, String name) throws IOException {
    return list(json, name, step -> step.choice(OPERATIONS, kind -> step(kind, step)));
  }

  private static <T> List<T> list(StrictJson json, String name, StrictJson.Value<T> value)
      throws IOException {
    return json.list(
        name,
        Limits.MAX_TXN_OPERATIONS,
        ErrorCode.TOO_MANY_OPERATIONS.error(
            "'" + name + "' has more than " + Limits.MAX_TXN_OPERATIONS + " elements"),
        value);
  }

  private static TxnStep step(String kind, StrictJson json) throws IOException {
    return switch (kind) {
      case "get" -> {
        OperationMembers get = OperationMembers.read(json, "key, keys_only");
        yield new TxnStep.Get(get.key(), get.keysOnly());
      }
      case "put" -> {
        OperationMembers put = OperationMembers.read(json, "key, value, ttl, lease");
        yield new TxnStep.Put(put.key(), put.value(), put.lifetime());
      }
      case "append" -> {
        OperationMembers append = OperationMembers.read(json, "key, value");
        yield new TxnStep.Append(append.key(), append.value());
      }
      case "delete" -> new TxnStep.Delete(OperationMembers.read(json, "key").key());
      case "delete_range" -> OperationMembers.read(json, "prefix, start, end").deletedRange();
      case "range" ->
          OperationMembers.read(json, "prefix, start, end, limit, keys_only, reverse").readRange();
      case "increment" -> {
        OperationMembers increment = OperationMembers.read(json, "key, by");
        yield new TxnStep.Increment(increment.key(), increment.by());
      }
      default ->
          throw ErrorCode.OPERATION_UNKNOWN.error(
              "unknown operation '" + kind + "'; known are " + OPERATIONS);
    };
  }
}
