package io.quorate.client;

import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Keys;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A comparison of a transaction as the caller gave it; see {@link ClientOperation}. Immutable.
 *
 * @param key for a range, its start
 * @param end null unless it compares a range
 * @param number the operand of all targets but the value; 1 or 0 for existence
 */
record ClientComparison(
    byte[] key,
    byte @Nullable [] end,
    Target target,
    Relation relation,
    long number,
    byte @Nullable [] value) {

  /** What is compared, named as in the API. */
  enum Target {
    EXISTS,
    VALUE,
    NUMBER,
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    LEASE,
    COUNT,
    DIGEST
  }

  static ClientComparison of(byte[] key, Target target, Relation relation, long number) {
    return new ClientComparison(key.clone(), null, target, relation, number, null);
  }

  static ClientComparison of(KeyRange range, Target target, Relation relation, long number) {
    return new ClientComparison(
        range.start().clone(), range.end().clone(), target, relation, number, null);
  }

  /** The comparison that stands for a condition with at most one revision. */
  static Optional<ClientComparison> of(byte[] key, Condition condition) {
    return switch (condition.kind()) {
      case ALWAYS -> Optional.empty();
      case ABSENT -> Optional.of(existence(key, false));
      case EXISTS -> Optional.of(existence(key, true));
      case REVISIONS -> {
        long revision = ((Condition.Revisions) condition).revisions()[0];
        yield Optional.of(of(key, Target.MOD_REVISION, Relation.EQUAL, revision));
      }
    };
  }

  static ClientComparison existence(byte[] key, boolean exists) {
    return of(key, Target.EXISTS, Relation.EQUAL, exists ? 1 : 0);
  }

  static ClientComparison value(byte[] key, Relation relation, byte[] value) {
    return new ClientComparison(key.clone(), null, Target.VALUE, relation, 0, value.clone());
  }

  KeyRange keys() {
    return new KeyRange(key, end == null ? Keys.successor(key) : end);
  }
}
