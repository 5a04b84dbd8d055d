package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.json.StrictJson;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Compare.Field;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the body of {@code POST /v1/txn}. */
final class TxnReader {
  private static final String OPERATIONS =
      "get, put, delete, delete_range, increment, append, range";
  private static final String TARGETS =
      "value, version, create_revision, mod_revision, lease, exists";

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
            case "compare" ->
                compares = list(json, name, element -> new Comparison().read(element));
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

  /** One comparison: a key, one target, and how the two relate. */
  private static final class Comparison {
    private byte @Nullable [] key;
    private Relation relation = Relation.EQUAL;
    private @Nullable String target;
    private byte[] value = new byte[0];
    private long number;
    private boolean exists;

    Compare read(StrictJson json) throws IOException {
      json.object(name -> member(name, json));
      byte[] given = key;
      if (given == null) {
        throw invalid("'key' is missing").withField("key");
      }
      Keys.check(given);
      if (target == null) {
        throw invalid("it needs one of " + TARGETS);
      }
      return switch (target) {
        case "value" -> new Compare.OfValue(given, relation, value);
        case "exists" -> Compare.existence(given, relation, exists);
        case "version" -> new Compare.OfNumber(given, Field.VERSION, relation, number);
        case "create_revision" ->
            new Compare.OfNumber(given, Field.CREATE_REVISION, relation, number);
        case "mod_revision" -> new Compare.OfNumber(given, Field.MOD_REVISION, relation, number);
        default -> new Compare.OfNumber(given, Field.LEASE, relation, number);
      };
    }

    private void member(String name, StrictJson json) throws IOException {
      switch (name) {
        case "key" -> key = json.bytes();
        case "op" -> relation = relation(json.text("an operator"));
        case "value" -> {
          aim(name);
          value = json.bytes();
          Keys.checkValue(value.length);
        }
        case "exists" -> {
          aim(name);
          exists = json.flag(name);
        }
        case "version", "create_revision", "mod_revision", "lease" -> {
          aim(name);
          number =
              name.equals("lease") && json.isText()
                  ? Lifetimes.leaseId(json)
                  : json.number("a number");
          if (number < 0) {
            throw invalid("'" + name + "' must not be negative");
          }
        }
        default -> throw invalid("unknown member '" + name + "'; known are key, op, " + TARGETS);
      }
    }

    private void aim(String name) {
      if (target != null) {
        throw invalid("'" + target + "' and '" + name + "' need separate comparisons");
      }
      target = name;
    }

    private static Relation relation(String operator) {
      Relation named = Relation.ofSymbol(operator);
      if (named == null) {
        throw invalid("'op' must be one of =, !=, <, <=, > and >=");
      }
      return named;
    }

    private static QuorateException invalid(String detail) {
      return ErrorCode.COMPARE_INVALID.error(detail);
    }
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
