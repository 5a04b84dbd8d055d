package io.quorate.storage.data.quota;

import io.quorate.proto.op.Operation;
import io.quorate.proto.op.SortedBlock;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.op.VersionRules;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.mvcc.Version;
import java.util.Comparator;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a write adds to its tenant's usage. A tenant at its quota can still make writes that add
 * nothing: delete, increment, change a TTL, and put a value that is no larger than the current one,
 * unless a rule keeps that. Pure.
 */
enum UsageGrowth {
  NONE,
  BYTES,
  KEYS;

  /**
   * A tenant's current keys.
   *
   * @param versions returns a key's current version, null when it is absent
   */
  record Stored(Function<byte[], @Nullable Version> versions, VersionRules rules) {
    @Nullable Version of(byte[] key) {
      return versions.apply(key);
    }

    /** Whether a write may keep the version that it replaces, which then frees no bytes. */
    boolean keeps(byte[] key, Version before) {
      return !before.expires() && rules.versionsOf(key, 0) > 0;
    }
  }

  /**
   * Classifies a write by the current state; writes in flight may make that slightly inaccurate.
   */
  static UsageGrowth of(Operation operation, Stored present) {
    return switch (operation.kind()) {
      case PUT -> {
        Operation.Put put = (Operation.Put) operation;
        yield ofPut(present, put.key(), put.value().length);
      }
      // The worst case over both branches.
      case TRANSACT, TRANSACT_SHARDS ->
          ((Operation.OfTxn) operation)
              .txn()
              .steps()
              .map(step -> of(step, present))
              .reduce(NONE, BinaryOperator.maxBy(Comparator.naturalOrder()));
      case INGEST -> {
        Usage added = addedBy((Operation.Ingest) operation, present);
        yield added.keys() > 0 ? KEYS : added.bytes() > 0 ? BYTES : NONE;
      }
      case IDEMPOTENT -> of(((Operation.Idempotent) operation).operation(), present);
      case DELETE, DELETE_RANGE, GRANT_LEASE, KEEP_LEASE, REVOKE_LEASE, REVISE -> NONE;
    };
  }

  private static UsageGrowth of(TxnStep step, Stored present) {
    return switch (step.kind()) {
      case PUT -> {
        TxnStep.Put put = (TxnStep.Put) step;
        yield ofPut(present, put.key(), put.value().length);
      }
      case APPEND -> present.of(((TxnStep.Append) step).key()) == null ? KEYS : BYTES;
      // An occasional extra digit is no reason to reject an increment.
      case INCREMENT -> ofPut(present, ((TxnStep.Increment) step).key(), 0);
      case UPDATE -> {
        TxnStep.Update update = (TxnStep.Update) step;
        byte[] value = update.value();
        UsageGrowth growth = ofPut(present, update.key(), value == null ? 0 : value.length);
        yield growth == KEYS ? NONE : growth;
      }
      // A rule keeps copies of a permanent value, and the expiry does not free them.
      case EXPIRE -> ofPut(present, ((TxnStep.Expire) step).key(), 0) == BYTES ? BYTES : NONE;
      // The caller visits the steps of a nested transaction too.
      case GET, DELETE, DELETE_RANGE, RANGE, NESTED, FAIL -> NONE;
    };
  }

  /** The keys and bytes that a block adds to the current state; the bytes may be negative. */
  static Usage addedBy(Operation.Ingest ingest, Stored present) {
    long keys = 0;
    long bytes = 0;
    for (SortedBlock.Cursor row = ingest.block().cursor(); row.next(); ) {
      byte[] key = row.key();
      Version before = present.of(key);
      if (ingest.writes(before == null ? 0 : before.modRevision())) {
        keys += before == null ? 1 : 0;
        bytes +=
            row.valueLength()
                + (before == null || present.keeps(key, before)
                    ? key.length
                    : -before.value().length);
      }
    }
    return new Usage(keys, bytes);
  }

  private static UsageGrowth ofPut(Stored present, byte[] key, int valueBytes) {
    Version before = present.of(key);
    if (before == null) {
      return KEYS;
    }
    return valueBytes > before.value().length || present.keeps(key, before) ? BYTES : NONE;
  }
}
