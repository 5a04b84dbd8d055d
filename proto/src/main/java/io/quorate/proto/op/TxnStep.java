package io.quorate.proto.op;

import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyPrefix;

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
    APPEND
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

  /** Deletes all keys from {@code start} (inclusive) to {@code end} (exclusive; empty: no end). */
  record DeleteRange(byte[] start, byte[] end) implements TxnStep {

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

  /** Whether it can grow the stored data. */
  default boolean adds() {
    return switch (kind()) {
      case PUT, INCREMENT, APPEND -> true;
      case GET, DELETE, DELETE_RANGE -> false;
    };
  }
}
