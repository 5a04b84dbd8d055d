package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.TxnStep.DeleteRange;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the operations of a {@link Transaction}, in order: first the success branch and, after
 * {@link #otherwise()}, the failure branch. Not thread-safe.
 *
 * <p>An empty key, an oversized key or value, or an operation over the limit throws {@link
 * QuorateException} and adds nothing.
 *
 * <p>A write of the success branch can have a {@link Condition} with at most one revision. The
 * condition is one more comparison: if it does not hold before the transaction, the failure branch
 * runs.
 */
public final class Operations {
  /** The operation types, named as in the API. */
  enum Kind {
    GET,
    PUT,
    DELETE,
    DELETE_RANGE,
    INCREMENT,
    APPEND,
    RANGE,
    EXPIRE,
    PERSIST;

    /** All names, for error messages. */
    static final String NAMES =
        Stream.of(values()).map(Kind::apiName).collect(Collectors.joining(", "));

    String apiName() {
      return name().toLowerCase(Locale.ROOT);
    }

    boolean writes() {
      return this != GET && this != RANGE;
    }

    static @Nullable Kind of(String apiName) {
      return Stream.of(values())
          .filter(kind -> kind.apiName().equals(apiName))
          .findFirst()
          .orElse(null);
    }
  }

  /** The operations of one branch, encoded as they are added. */
  private static final class Branch {
    final ByteSink json = new ByteSink(256);
    final List<Kind> kinds = new ArrayList<>();

    /** The operations as protobuf, for storage nodes. */
    final List<TxnOperation> messages = new ArrayList<>();
  }

  static final String EACH_BRANCH = "operations in each branch";

  private Comparisons comparisons;
  private final Branch success = new Branch();
  private final Branch failure = new Branch();
  private Branch branch = success;

  Operations(Comparisons comparisons) {
    this.comparisons = comparisons;
  }

  public Operations get(String key) {
    return get(key.getBytes(UTF_8));
  }

  /** Reads a key; its result is a {@link TransactionResult.Got}. */
  public Operations get(byte[] key) {
    return start(Kind.GET, "key", Keys.check(key))
        .end(operation -> operation.getGetBuilder().setKey(bytes(key)));
  }

  public Operations getWithoutValue(String key) {
    return getWithoutValue(key.getBytes(UTF_8));
  }

  /** Reads a key's metadata, such as its revisions and version, without its value. */
  public Operations getWithoutValue(byte[] key) {
    return start(Kind.GET, "key", Keys.check(key))
        .text(",\"keys_only\":true")
        .end(operation -> operation.getGetBuilder().setKey(bytes(key)).setKeysOnly(true));
  }

  public Operations put(String key, byte[] value) {
    return put(key.getBytes(UTF_8), value);
  }

  /** Writes a key; its result is a {@link TransactionResult.Wrote}. */
  public Operations put(byte[] key, byte[] value) {
    return put(key, value, Lifetime.FOREVER);
  }

  public Operations put(String key, byte[] value, Lifetime lifetime) {
    return put(key.getBytes(UTF_8), value, lifetime);
  }

  /** Writes a key with a TTL or lease; its result is a {@link TransactionResult.Wrote}. */
  public Operations put(byte[] key, byte[] value, Lifetime lifetime) {
    Keys.checkValue(value.length);
    start(Kind.PUT, "key", Keys.check(key)).bytes("value", value);
    return text(members(lifetime))
        .end(
            operation ->
                operation
                    .getPutBuilder()
                    .setKey(bytes(key))
                    .setValue(bytes(value))
                    .setTtlMs(lifetime.ttlMs())
                    .setLease(lifetime.leaseId()));
  }

  public Operations put(byte[] key, byte[] value, Condition condition) {
    return put(key, value, PutOptions.DEFAULT.when(condition));
  }

  public Operations put(byte[] key, byte[] value, PutOptions options) {
    return conditional(key, options.condition(), () -> put(key, value, options.lifetime()));
  }

  public Operations append(byte[] key, byte[] suffix, Condition condition) {
    return conditional(key, condition, () -> append(key, suffix));
  }

  public Operations append(String key, byte[] suffix) {
    return append(key.getBytes(UTF_8), suffix);
  }

  /** Appends to a value, as {@link Kv#append}; its result is a {@link TransactionResult.Wrote}. */
  public Operations append(byte[] key, byte[] suffix) {
    Keys.checkValue(suffix.length);
    return start(Kind.APPEND, "key", Keys.check(key))
        .bytes("value", suffix)
        .end(operation -> operation.getAppendBuilder().setKey(bytes(key)).setValue(bytes(suffix)));
  }

  public Operations increment(byte[] key, long by, Condition condition) {
    return conditional(key, condition, () -> increment(key, by));
  }

  public Operations increment(String key, long by) {
    return increment(key.getBytes(UTF_8), by);
  }

  /** Increments a counter, as {@link Kv#increment}; its result is a {@link Counted}. */
  public Operations increment(byte[] key, long by) {
    return start(Kind.INCREMENT, "key", Keys.check(key))
        .text(",\"by\":" + by)
        .end(operation -> operation.getIncrementBuilder().setKey(bytes(key)).setBy(by));
  }

  public Operations expire(byte[] key, Duration ttl, Condition condition) {
    return conditional(key, condition, () -> expire(key, ttl));
  }

  public Operations expire(String key, Duration ttl) {
    return expire(key.getBytes(UTF_8), ttl);
  }

  /**
   * Sets a key's TTL, as {@link Kv#expire}; its result is a {@link TransactionResult.Wrote}. An
   * absent key fails the whole transaction.
   */
  public Operations expire(byte[] key, Duration ttl) {
    long ttlMs = Lifetime.checkTtl(ttl.toMillis());
    return start(Kind.EXPIRE, "key", Keys.check(key))
        .text(members(Lifetime.ofTtl(ttlMs)))
        .end(operation -> operation.getExpireBuilder().setKey(bytes(key)).setTtlMs(ttlMs));
  }

  public Operations persist(byte[] key, Condition condition) {
    return conditional(key, condition, () -> persist(key));
  }

  public Operations persist(String key) {
    return persist(key.getBytes(UTF_8));
  }

  /** Removes a key's TTL, by the rules of {@link #expire(byte[], Duration)}. */
  public Operations persist(byte[] key) {
    return start(Kind.PERSIST, "key", Keys.check(key))
        .end(operation -> operation.getExpireBuilder().setKey(bytes(key)).setPersist(true));
  }

  public Operations delete(byte[] key, Condition condition) {
    return conditional(key, condition, () -> delete(key));
  }

  public Operations delete(String key) {
    return delete(key.getBytes(UTF_8));
  }

  /** Deletes a key if it exists; its result is a {@link TransactionResult.Deleted}. */
  public Operations delete(byte[] key) {
    return start(Kind.DELETE, "key", Keys.check(key))
        .end(operation -> operation.getDeleteBuilder().setKey(bytes(key)));
  }

  public Operations deletePrefix(String prefix) {
    return deletePrefix(prefix.getBytes(UTF_8));
  }

  /**
   * Deletes all keys with the prefix; its result is a {@link TransactionResult.Deleted}. A
   * transaction's range deletes may cover at most 1,000 keys.
   */
  public Operations deletePrefix(byte[] prefix) {
    var unused = DeleteRange.ofPrefix(prefix);
    return start(Kind.DELETE_RANGE, "prefix", prefix)
        .end(operation -> operation.getDeleteRangeBuilder().setPrefix(bytes(prefix)));
  }

  public Operations deleteRange(String start, String end) {
    return deleteRange(start.getBytes(UTF_8), end.getBytes(UTF_8));
  }

  /**
   * Deletes all keys from {@code start}, inclusive, to {@code end}, exclusive; an empty bound means
   * unbounded. A transaction's range deletes may cover at most 1,000 keys.
   */
  public Operations deleteRange(byte[] start, byte[] end) {
    var unused = DeleteRange.of(start, end);
    return start(Kind.DELETE_RANGE, "start", start)
        .bytes("end", end)
        .end(
            operation ->
                operation.getDeleteRangeBuilder().setStart(bytes(start)).setEnd(bytes(end)));
  }

  public Operations range(String prefix, int limit) {
    return range(prefix.getBytes(UTF_8), limit);
  }

  /**
   * Reads the first keys with the prefix, and counts all of them; its result is a {@link
   * TransactionResult.Rows}. A transaction's ranges may cover at most 25,000 keys.
   *
   * @param limit 0 only counts
   */
  public Operations range(byte[] prefix, int limit) {
    if (limit < 0) {
      throw QuorateException.invalid("the limit must not be negative");
    }
    return start(Kind.RANGE, "prefix", Keys.checkBound(prefix))
        .text(",\"limit\":" + limit)
        .end(operation -> operation.getRangeBuilder().setPrefix(bytes(prefix)).setLimit(limit));
  }

  /** Starts the failure branch: the operations that run if a comparison does not hold. */
  public Operations otherwise() {
    if (branch == failure) {
      throw new IllegalStateException("otherwise() was already called");
    }
    branch = failure;
    return this;
  }

  /** Builds the transaction from everything added so far. */
  public Transaction build() {
    ByteSink body = new ByteSink(1 << 10);
    body.write("{\"compare\":[".getBytes(UTF_8));
    body.write(comparisons.json());
    body.write("],\"success\":[".getBytes(UTF_8));
    body.write(success.json.toByteArray());
    body.write("],\"failure\":[".getBytes(UTF_8));
    body.write(failure.json.toByteArray());
    body.write("]}".getBytes(UTF_8));
    TxnRequest request =
        comparisons
            .request()
            .addAllSuccess(success.messages)
            .addAllFailure(failure.messages)
            .build();
    return new Transaction(body.toByteArray(), success.kinds, failure.kinds, request);
  }

  static QuorateException tooMany(String what) {
    return ErrorCode.TOO_MANY_OPERATIONS.error(
        "a transaction has at most " + Limits.MAX_TXN_OPERATIONS + " " + what);
  }

  /** Adds a write and its comparison, or neither. Servers of all releases understand that form. */
  private Operations conditional(byte[] key, Condition condition, Runnable write) {
    if (branch == failure && !(condition instanceof Condition.Always)) {
      throw new IllegalStateException("a write after otherwise() can't have a condition");
    }
    Comparisons more = comparisons.with(key, condition);
    write.run();
    comparisons = more;
    return this;
  }

  private Operations start(Kind kind, String member, byte[] value) {
    if (branch.kinds.size() == Limits.MAX_TXN_OPERATIONS) {
      throw tooMany(EACH_BRANCH);
    }
    text((branch.kinds.isEmpty() ? "{\"" : ",{\"") + kind.apiName() + "\":{\"" + member + "\":");
    branch.kinds.add(kind);
    JsonBytes.writeBounded(branch.json, value);
    return this;
  }

  private Operations bytes(String member, byte[] value) {
    text(",\"" + member + "\":");
    JsonBytes.writeBounded(branch.json, value);
    return this;
  }

  /** A put's TTL and lease as JSON fields; empty if it has neither. */
  static String members(Lifetime lifetime) {
    return (lifetime.ttlMs() == 0 ? "" : ",\"ttl\":\"" + lifetime.ttlMs() + "ms\"")
        + (lifetime.leaseId() == 0 ? "" : ",\"lease\":\"" + lifetime.leaseId() + "\"");
  }

  private Operations text(String ascii) {
    branch.json.write(ascii.getBytes(UTF_8));
    return this;
  }

  private Operations end(Consumer<TxnOperation.Builder> forNodes) {
    TxnOperation.Builder operation = TxnOperation.newBuilder();
    forNodes.accept(operation);
    branch.messages.add(operation.build());
    return text("}}");
  }

  /** Copies, since the caller may modify the array later. */
  private static ByteString bytes(byte[] bytes) {
    return ByteString.copyFrom(bytes);
  }
}
