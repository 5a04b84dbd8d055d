package io.quorate.proto.op;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyPrefix;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a transaction. A step sees what the steps before it did. Arrays are not copied.
 */
public sealed interface TxnStep {
  /** The variants, for exhaustive switches. */
  enum Kind {
    GET,
    PUT,
    DELETE,
    DELETE_RANGE,
    INCREMENT,
    APPEND,
    RANGE,
    UPDATE,
    NESTED,
    FAIL,
    EXPIRE
  }

  Kind kind();

  /** A step on one key. */
  sealed interface OnKey extends TxnStep {
    byte[] key();
  }

  record Get(byte[] key, boolean withoutValue) implements OnKey {
    @Override
    public Kind kind() {
      return Kind.GET;
    }
  }

  record Put(byte[] key, byte[] value, Lifetime lifetime) implements OnKey {
    public Put(byte[] key, byte[] value) {
      this(key, value, Lifetime.FOREVER);
    }

    @Override
    public Kind kind() {
      return Kind.PUT;
    }
  }

  record Delete(byte[] key) implements OnKey {
    @Override
    public Kind kind() {
      return Kind.DELETE;
    }
  }

  /**
   * Deletes all keys from {@code start} (inclusive) to {@code end} (exclusive; empty: no end).
   *
   * @param isLarge whether {@link Limits#MAX_TXN_RANGE_KEYS} bounds it, and not {@link
   *     Limits#MAX_DELETE_STEP}
   */
  record DeleteRange(byte[] start, byte[] end, boolean isLarge) implements TxnStep {
    public DeleteRange(byte[] start, byte[] end) {
      this(start, end, false);
    }

    /**
     * Validates a user-supplied range.
     *
     * @throws QuorateException KEY_TOO_LONG
     */
    public static DeleteRange of(byte[] start, byte[] end) {
      if (start.length == 0 && end.length == 0) {
        throw QuorateException.invalid("unbounded range: give a prefix or bounds");
      }
      return new DeleteRange(Keys.checkBound(start), Keys.checkBound(end));
    }

    public static DeleteRange ofPrefix(byte[] prefix) {
      return of(prefix, KeyPrefix.end(prefix));
    }

    @Override
    public Kind kind() {
      return Kind.DELETE_RANGE;
    }
  }

  /**
   * Adds to a counter: a signed 64-bit integer stored as decimal text, so that every reader of the
   * key can parse it. An absent key counts as 0. The key keeps its TTL and lease.
   */
  record Increment(byte[] key, long by) implements OnKey {
    @Override
    public Kind kind() {
      return Kind.INCREMENT;
    }
  }

  /** Appends bytes to a value. An absent key counts as empty. The key keeps its TTL and lease. */
  record Append(byte[] key, byte[] suffix) implements OnKey {
    @Override
    public Kind kind() {
      return Kind.APPEND;
    }
  }

  /** Reads and counts the keys of a range. */
  record Range(RangeQuery query) implements TxnStep {
    @Override
    public Kind kind() {
      return Kind.RANGE;
    }
  }

  /**
   * Writes a key that must exist.
   *
   * @param value null keeps the current value
   * @param lifetime null keeps the current TTL and lease
   */
  record Update(byte[] key, byte @Nullable [] value, @Nullable Lifetime lifetime) implements OnKey {
    @Override
    public Kind kind() {
      return Kind.UPDATE;
    }
  }

  /**
   * Sets or removes the TTL of a key that must exist. The key keeps its value and its lease, so it
   * can't outlive that lease. It needs the format level {@code OPERATIONS}.
   *
   * @param ttlMs counted from this step, in the group's time; 0 removes the TTL
   */
  record Expire(byte[] key, long ttlMs) implements OnKey {
    public static Expire never(byte[] key) {
      return new Expire(key, 0);
    }

    @Override
    public Kind kind() {
      return Kind.EXPIRE;
    }
  }

  /** Runs a transaction within this one. Its comparisons see the state before the outermost one. */
  record Nested(Txn txn) implements TxnStep {
    @Override
    public Kind kind() {
      return Kind.NESTED;
    }
  }

  /** Rejects the whole transaction with an error, if this step's branch is taken. */
  record Fail(ErrorCode code) implements TxnStep {
    @Override
    public Kind kind() {
      return Kind.FAIL;
    }
  }

  /** The lifetime that it gives its key; that of a permanent key if it sets none. */
  default Lifetime newLifetime() {
    if (this instanceof Update update) {
      return Objects.requireNonNullElse(update.lifetime(), Lifetime.FOREVER);
    } else if (this instanceof Expire expire) {
      return Lifetime.ofTtl(expire.ttlMs());
    }
    return this instanceof Put put ? put.lifetime() : Lifetime.FOREVER;
  }

  /** Whether it can change a key itself. */
  default boolean writes() {
    return adds() || kind() == Kind.DELETE || kind() == Kind.DELETE_RANGE;
  }

  /** Whether it can grow the stored data itself. */
  default boolean adds() {
    return switch (kind()) {
      case PUT, INCREMENT, APPEND, UPDATE, EXPIRE -> true;
      case GET, DELETE, DELETE_RANGE, RANGE, NESTED, FAIL -> false;
    };
  }
}
