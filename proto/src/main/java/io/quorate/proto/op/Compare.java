package io.quorate.proto.op;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import org.jspecify.annotations.Nullable;

/**
 * A transaction's comparison on a key's current record. Arrays are not copied.
 *
 * <p>The numeric fields of an absent key are 0, so "version = 0" means that the key is absent. An
 * absent key has no value: a value comparison on it always fails.
 */
public sealed interface Compare {
  /** The variants, for exhaustive switches. */
  enum Kind {
    VALUE,
    NUMBER,
    RANGE,
    COUNTER,
    KEYS
  }

  Kind kind();

  byte[] key();

  Relation relation();

  /**
   * Compares whether a key exists, that is, whether its version is above 0.
   *
   * @throws QuorateException if the relation is neither = nor !=
   */
  static Compare existence(byte[] key, Relation relation, boolean exists) {
    if (relation != Relation.EQUAL && relation != Relation.NOT_EQUAL) {
      throw new QuorateException(
          ErrorCode.COMPARE_INVALID, "invalid op: exists can only be compared with = or !=");
    }
    boolean wanted = exists == (relation == Relation.EQUAL);
    return new OfNumber(key, Field.VERSION, wanted ? Relation.GREATER : Relation.EQUAL, 0);
  }

  /** Compares the record's value with this one, as unsigned bytes. */
  record OfValue(byte[] key, Relation relation, byte[] value) implements Compare {
    @Override
    public Kind kind() {
      return Kind.VALUE;
    }
  }

  /** Compares a numeric field of the record with this number. */
  record OfNumber(byte[] key, Field field, Relation relation, long number) implements Compare {
    public OfNumber {
      if (number < 0) {
        throw new IllegalArgumentException("the number must not be negative: " + number);
      }
    }

    @Override
    public Kind kind() {
      return Kind.NUMBER;
    }
  }

  /**
   * Holds if a comparison holds for each key from its key up to an end. An empty range counts as
   * one absent key.
   *
   * @param end exclusive; empty: no end
   */
  record OfRange(Compare each, byte[] end) implements Compare {
    public OfRange {
      if (each instanceof OfRange) {
        throw new IllegalArgumentException("comparisons of ranges can't be nested");
      }
    }

    @Override
    public byte[] key() {
      return each.key();
    }

    @Override
    public Relation relation() {
      return each.relation();
    }

    @Override
    public Kind kind() {
      return Kind.RANGE;
    }
  }

  /**
   * Compares the record's value, as a decimal integer of 64 bits, with this number. An absent key
   * counts as 0, as for an increment. The comparison fails for any other value.
   */
  record OfCounter(byte[] key, Relation relation, long number) implements Compare {
    @Override
    public Kind kind() {
      return Kind.COUNTER;
    }
  }

  /**
   * Compares a sum over all keys of a range with this number, so it notices added and deleted keys.
   *
   * @param key the start of the range, inclusive; it may be empty
   * @param end exclusive; empty: no end
   */
  record OfKeys(byte[] key, byte[] end, Sum sum, Relation relation, long number)
      implements Compare {
    public OfKeys {
      if (sum == Sum.DIGEST && relation != Relation.EQUAL && relation != Relation.NOT_EQUAL) {
        throw new QuorateException(
            ErrorCode.COMPARE_INVALID, "invalid op: digest can only be compared with = or !=");
      }
    }

    public boolean holdsFor(long total) {
      return relation.holds(Long.compare(total, number));
    }

    /** The comparison that the rest of the range must pass, given the sum of one part. */
    public OfKeys without(long part) {
      return new OfKeys(key, end, sum, relation, number - part);
    }

    @Override
    public Kind kind() {
      return Kind.KEYS;
    }
  }

  /** What is added up over the keys of a range. */
  enum Sum {
    COUNT,
    /** See {@link RangeDigest}. */
    DIGEST
  }

  /** The numeric fields of a record. */
  enum Field {
    VERSION(1),
    CREATE_REVISION(2),
    MOD_REVISION(3),
    /** The id of the lease that the key is attached to. */
    LEASE(4),
    /**
     * Only for reverts, from the format level {@code LONG_RUNNING} on. It equals each revision of
     * the key's group after which the key was neither written nor deleted.
     */
    UNTOUCHED_SINCE(9);

    private static final Field[] ALL = values();

    private final int code;

    Field(int code) {
      this.code = code;
    }

    /** The code in frames. */
    int code() {
      return code;
    }

    static Field ofCode(int code) {
      return code == UNTOUCHED_SINCE.code ? UNTOUCHED_SINCE : ALL[code - 1];
    }
  }

  /** The comparison operator. The record's value or field is the left operand. */
  enum Relation {
    EQUAL(0, "="),
    NOT_EQUAL(1, "!="),
    LESS(2, "<"),
    LESS_OR_EQUAL(3, "<="),
    GREATER(4, ">"),
    GREATER_OR_EQUAL(5, ">=");

    private static final Relation[] ALL = values();

    private final int code;
    private final String symbol;

    Relation(int code, String symbol) {
      this.code = code;
      this.symbol = symbol;
    }

    /** The operator as it is written in JSON and in the CLI. */
    public String symbol() {
      return symbol;
    }

    /** The relation of an operator, or null if there is none. */
    public static @Nullable Relation ofSymbol(String symbol) {
      for (Relation relation : ALL) {
        if (relation.symbol.equals(symbol)) {
          return relation;
        }
      }
      return null;
    }

    /** The code in frames. */
    int code() {
      return code;
    }

    static Relation ofCode(int code) {
      return ALL[code];
    }

    /**
     * Whether the relation holds.
     *
     * @param order negative, 0 or positive if the record's value or field is less than, equal to or
     *     greater than the operand
     */
    public boolean holds(int order) {
      return switch (this) {
        case EQUAL -> order == 0;
        case NOT_EQUAL -> order != 0;
        case LESS -> order < 0;
        case LESS_OR_EQUAL -> order <= 0;
        case GREATER -> order > 0;
        case GREATER_OR_EQUAL -> order >= 0;
      };
    }
  }
}
