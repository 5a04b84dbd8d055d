package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.TxnStep.DeleteRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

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
  static final String EACH_BRANCH = "operations in each branch";

  private Comparisons comparisons;
  private final List<ClientOperation> success = new ArrayList<>();
  private final List<ClientOperation> failure = new ArrayList<>();
  private boolean isFailureBranch;

  Operations(Comparisons comparisons) {
    this.comparisons = comparisons;
  }

  public Operations get(String key) {
    return get(key.getBytes(UTF_8));
  }

  /** Reads a key; its result is a {@link TransactionResult.Got}. */
  public Operations get(byte[] key) {
    return add(ClientOperation.get(Keys.check(key), false));
  }

  public Operations getWithoutValue(String key) {
    return getWithoutValue(key.getBytes(UTF_8));
  }

  /** Reads a key's metadata, such as its revisions and version, without its value. */
  public Operations getWithoutValue(byte[] key) {
    return add(ClientOperation.get(Keys.check(key), true));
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
    return add(ClientOperation.put(Keys.check(key), value, lifetime));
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
    return add(ClientOperation.append(Keys.check(key), suffix));
  }

  public Operations increment(byte[] key, long by, Condition condition) {
    return conditional(key, condition, () -> increment(key, by));
  }

  public Operations increment(String key, long by) {
    return increment(key.getBytes(UTF_8), by);
  }

  /** Increments a counter, as {@link Kv#increment}; its result is a {@link Counted}. */
  public Operations increment(byte[] key, long by) {
    return add(ClientOperation.increment(Keys.check(key), by));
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
    return add(ClientOperation.expire(Keys.check(key), ttlMs));
  }

  public Operations persist(byte[] key, Condition condition) {
    return conditional(key, condition, () -> persist(key));
  }

  public Operations persist(String key) {
    return persist(key.getBytes(UTF_8));
  }

  /** Removes a key's TTL, by the rules of {@link #expire(byte[], Duration)}. */
  public Operations persist(byte[] key) {
    return add(ClientOperation.expire(Keys.check(key), 0));
  }

  public Operations delete(byte[] key, Condition condition) {
    return conditional(key, condition, () -> delete(key));
  }

  public Operations delete(String key) {
    return delete(key.getBytes(UTF_8));
  }

  /** Deletes a key if it exists; its result is a {@link TransactionResult.Deleted}. */
  public Operations delete(byte[] key) {
    return add(ClientOperation.delete(Keys.check(key)));
  }

  public Operations deletePrefix(String prefix) {
    return deletePrefix(prefix.getBytes(UTF_8));
  }

  /**
   * Deletes all keys with the prefix; its result is a {@link TransactionResult.Deleted}. A
   * transaction's range deletes may cover at most 1,000 keys.
   */
  public Operations deletePrefix(byte[] prefix) {
    var _ = DeleteRange.ofPrefix(prefix);
    return add(ClientOperation.deletePrefix(prefix));
  }

  public Operations deleteRange(String start, String end) {
    return deleteRange(start.getBytes(UTF_8), end.getBytes(UTF_8));
  }

  /**
   * Deletes all keys from {@code start}, inclusive, to {@code end}, exclusive; an empty bound means
   * unbounded. A transaction's range deletes may cover at most 1,000 keys.
   */
  public Operations deleteRange(byte[] start, byte[] end) {
    var _ = DeleteRange.of(start, end);
    return add(ClientOperation.deleteRange(start, end));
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
    return add(ClientOperation.range(Keys.checkBound(prefix), limit));
  }

  /** Starts the failure branch: the operations that run if a comparison does not hold. */
  public Operations otherwise() {
    if (isFailureBranch) {
      throw new IllegalStateException("otherwise() was already called");
    }
    isFailureBranch = true;
    return this;
  }

  /** Builds the transaction from everything added so far. */
  public Transaction build() {
    return new Transaction(new Transaction.Parts(comparisons.list(), success, failure));
  }

  static QuorateException tooMany(String what) {
    return ErrorCode.TOO_MANY_OPERATIONS.error(
        "a transaction has at most " + Limits.MAX_WIDE_OPERATIONS + " " + what);
  }

  /** Adds a write and its comparison, or neither. Servers of all releases understand that form. */
  private Operations conditional(byte[] key, Condition condition, Runnable write) {
    if (isFailureBranch && !(condition instanceof Condition.Always)) {
      throw new IllegalStateException("a write after otherwise() can't have a condition");
    }
    Comparisons more = comparisons.with(key, condition);
    write.run();
    comparisons = more;
    return this;
  }

  private Operations add(ClientOperation operation) {
    List<ClientOperation> branch = isFailureBranch ? failure : success;
    if (branch.size() == Limits.MAX_WIDE_OPERATIONS) {
      throw tooMany(EACH_BRANCH);
    }
    branch.add(operation);
    return this;
  }
}
