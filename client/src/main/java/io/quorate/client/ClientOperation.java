package io.quorate.client;

import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Lifetime;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An operation as the caller gave it, by itself, in a batch or in a transaction. {@link
 * OperationJson} encodes it for gateways, and {@link OperationMessages} for storage nodes. It has
 * its own copies of the arrays, and is immutable.
 *
 * @param key for a range, its prefix, or its start if it has an end
 * @param value of a put or an append
 * @param number what an increment adds, or the limit of a range
 */
record ClientOperation(
    Kind kind,
    byte[] key,
    byte @Nullable [] end,
    byte @Nullable [] value,
    long number,
    boolean withoutValue,
    Lifetime lifetime,
    Condition condition) {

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

    boolean isRange() {
      return this == RANGE || this == DELETE_RANGE;
    }

    /** Whether it changes what it has read, so that it must never be applied twice. */
    boolean isUpdate() {
      return this == INCREMENT || this == APPEND || this == EXPIRE || this == PERSIST;
    }

    static @Nullable Kind of(String apiName) {
      return Stream.of(values())
          .filter(kind -> kind.apiName().equals(apiName))
          .findFirst()
          .orElse(null);
    }
  }

  static ClientOperation get(byte[] key, boolean withoutValue) {
    return new ClientOperation(
        Kind.GET, key.clone(), null, null, 0, withoutValue, Lifetime.FOREVER, Condition.ALWAYS);
  }

  static ClientOperation put(byte[] key, byte[] value, Lifetime lifetime) {
    return of(Kind.PUT, key, value.clone(), 0, lifetime);
  }

  static ClientOperation delete(byte[] key) {
    return of(Kind.DELETE, key, null, 0, Lifetime.FOREVER);
  }

  static ClientOperation increment(byte[] key, long by) {
    return of(Kind.INCREMENT, key, null, by, Lifetime.FOREVER);
  }

  static ClientOperation append(byte[] key, byte[] suffix) {
    return of(Kind.APPEND, key, suffix.clone(), 0, Lifetime.FOREVER);
  }

  /** A {@code ttlMs} of 0 removes the TTL. */
  static ClientOperation expire(byte[] key, long ttlMs) {
    return of(ttlMs == 0 ? Kind.PERSIST : Kind.EXPIRE, key, null, 0, Lifetime.ofTtl(ttlMs));
  }

  static ClientOperation range(byte[] prefix, int limit) {
    return of(Kind.RANGE, prefix, null, limit, Lifetime.FOREVER);
  }

  static ClientOperation deletePrefix(byte[] prefix) {
    return of(Kind.DELETE_RANGE, prefix, null, 0, Lifetime.FOREVER);
  }

  static ClientOperation deleteRange(byte[] start, byte[] end) {
    return new ClientOperation(
        Kind.DELETE_RANGE,
        start.clone(),
        end.clone(),
        null,
        0,
        false,
        Lifetime.FOREVER,
        Condition.ALWAYS);
  }

  private static ClientOperation of(
      Kind kind, byte[] key, byte @Nullable [] value, long number, Lifetime lifetime) {
    return new ClientOperation(
        kind, key.clone(), null, value, number, false, lifetime, Condition.ALWAYS);
  }

  ClientOperation when(Condition wanted) {
    return new ClientOperation(kind, key, end, value, number, withoutValue, lifetime, wanted);
  }

  /** The keys that it can touch. */
  KeyRange keys() {
    if (end != null) {
      return new KeyRange(key, end);
    }
    return kind.isRange() ? KeyRange.ofPrefix(key) : new KeyRange(key, Keys.successor(key));
  }
}
