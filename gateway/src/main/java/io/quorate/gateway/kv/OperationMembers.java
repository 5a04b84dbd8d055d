package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.json.StrictJson;
import io.quorate.model.kv.KeyOperation;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.TxnStep;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JSON members of one operation of any kind in a batch or a transaction, or the keys of a
 * comparison.
 */
final class OperationMembers {
  /** The operations that batches and transactions share. */
  static final String ON_KEY = "get, put, delete, increment, append, expire, persist";

  private byte @Nullable [] key;
  private byte @Nullable [] value;
  private byte @Nullable [] prefix;
  private byte @Nullable [] start;
  private byte @Nullable [] end;
  private @Nullable Condition condition;
  private long by = 1;
  private long ttlMs;
  private long leaseId;
  private boolean keysOnly;
  private boolean reverse;
  private int limit = RangeQuery.NO_LIMIT;

  /** Reads an operation on one key; null if the kind is not one of {@link #ON_KEY}. */
  static @Nullable KeyOperation onKey(String kind, StrictJson json) throws IOException {
    return switch (kind) {
      case "get" -> {
        OperationMembers get = read(json, "key, keys_only");
        yield new KeyOperation.Get(get.key(), get.keysOnly);
      }
      case "put" -> {
        OperationMembers put = read(json, "key, value, if_match, if_absent, ttl, lease");
        yield new KeyOperation.Put(
            put.key(), put.value(), put.condition(), new Lifetime(put.ttlMs, put.leaseId));
      }
      case "delete" -> {
        OperationMembers delete = read(json, "key, if_match");
        yield new KeyOperation.Delete(delete.key(), delete.condition());
      }
      case "increment" -> {
        OperationMembers increment = read(json, "key, by, if_match, if_absent");
        yield new KeyOperation.Update(
            new TxnStep.Increment(increment.key(), increment.by), increment.condition());
      }
      case "append" -> {
        OperationMembers append = read(json, "key, value, if_match, if_absent");
        yield new KeyOperation.Update(
            new TxnStep.Append(append.key(), append.value()), append.condition());
      }
      case "expire" -> {
        OperationMembers expire = read(json, "key, ttl, if_match");
        if (expire.ttlMs == 0) {
          throw Lifetimes.missingTtl();
        }
        yield new KeyOperation.Update(
            new TxnStep.Expire(expire.key(), expire.ttlMs), expire.condition());
      }
      case "persist" -> {
        OperationMembers persist = read(json, "key, if_match");
        yield new KeyOperation.Update(TxnStep.Expire.never(persist.key()), persist.condition());
      }
      default -> null;
    };
  }

  /**
   * Reads an operation's object.
   *
   * @param known the allowed members, comma-separated as shown in error messages
   */
  static OperationMembers read(StrictJson json, String known) throws IOException {
    OperationMembers members = new OperationMembers();
    List<String> names = List.of(known.split(", "));
    json.object(name -> {
      if (!names.contains(name)) {
        throw StrictJson.unknown(name, known);
      }
      members.read(name, json);
    });
    return members;
  }

  void read(String name, StrictJson json) throws IOException {
    switch (name) {
      case "key" -> key = json.bytes();
      case "value" -> value = json.bytes();
      case "prefix" -> prefix = json.bytes();
      case "start" -> start = json.bytes();
      case "end" -> end = json.bytes();
      case "if_match" -> restrict(new Condition.Revisions(revisions(json)));
      case "if_absent" -> {
        if (json.flag(name)) {
          restrict(Condition.ABSENT);
        }
      }
      case "by" -> by = json.number("a number");
      case "ttl" -> ttlMs = Lifetimes.ttlMs(json);
      case "lease" -> leaseId = Lifetimes.leaseId(json);
      case "reverse" -> reverse = json.flag(name);
      case "limit" -> limit = limit(json.number("a number"));
      default -> keysOnly = json.flag(name);
    }
  }

  private static int limit(long wanted) {
    if (wanted < 0) {
      throw invalid("'limit' must not be negative");
    }
    return (int) Math.min(wanted, RangeQuery.NO_LIMIT);
  }

  private void restrict(Condition wanted) {
    if (condition != null) {
      throw invalid("'if_match' and 'if_absent' exclude each other");
    }
    condition = wanted;
  }

  private static long[] revisions(StrictJson json) throws IOException {
    List<Long> revisions =
        json.list(
            "revision",
            Limits.MAX_CONDITION_REVISIONS,
            invalid("'if_match' can list at most " + Limits.MAX_CONDITION_REVISIONS + " revisions"),
            element -> element.number("a revision"));
    if (revisions.isEmpty()) {
      throw invalid("'if_match' is empty");
    }
    if (revisions.stream().anyMatch(revision -> revision < 1)) {
      throw invalid("revisions in 'if_match' must be positive");
    }
    return revisions.stream().mapToLong(Long::longValue).toArray();
  }

  byte[] key() {
    if (key == null) {
      throw QuorateException.invalidField("key", "is missing");
    }
    return Keys.check(key);
  }

  private byte[] value() {
    if (value == null) {
      throw QuorateException.invalidField("value", "is missing");
    }
    Keys.checkValue(value.length);
    return value;
  }

  private Condition condition() {
    return condition == null ? Condition.ALWAYS : condition;
  }

  TxnStep deletedRange() {
    KeyRange range = range();
    return TxnStep.DeleteRange.of(range.start(), range.end());
  }

  TxnStep readRange() {
    KeyRange range = range();
    return new TxnStep.Range(RangeQuery.of(range.start(), range.end(), limit, keysOnly, reverse));
  }

  boolean hasKey() {
    return key != null;
  }

  boolean hasRange() {
    return prefix != null || start != null || end != null;
  }

  KeyRange range() {
    boolean hasBounds = start != null || end != null;
    if (hasBounds == (prefix != null)) {
      throw invalid("a range has either a prefix, or start and end");
    }
    if (prefix != null) {
      return KeyRange.ofPrefix(Keys.checkBound(prefix));
    }
    return new KeyRange(
        Keys.checkBound(start == null ? new byte[0] : start),
        Keys.checkBound(end == null ? new byte[0] : end));
  }
}
