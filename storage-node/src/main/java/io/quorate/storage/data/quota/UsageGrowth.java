package io.quorate.storage.data.quota;

import io.quorate.proto.op.Operation;
import io.quorate.proto.op.SortedBlock;
import io.quorate.proto.op.TxnStep;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.mvcc.Version;
import java.util.Comparator;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a write adds to its tenant's usage. A tenant at its quota can still make writes that add
 * nothing: delete, increment, and put a value that is no larger than the current one. Pure.
 */
enum UsageGrowth {
  NONE,
  BYTES,
  KEYS;

  /**
   * Classifies a write by the current state; writes in flight may make that slightly inaccurate.
   *
   * @param present returns a key's current version, null when it is absent
   */
  static UsageGrowth of(Operation operation, Function<byte[], @Nullable Version> present) {
    return switch (operation.kind()) {
      case PUT -> {
        Operation.Put put = (Operation.Put) operation;
        yield ofPut(present.apply(put.key()), put.value());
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

  private static UsageGrowth of(TxnStep step, Function<byte[], @Nullable Version> present) {
    return switch (step.kind()) {
      case PUT -> {
        TxnStep.Put put = (TxnStep.Put) step;
        yield ofPut(present.apply(put.key()), put.value());
      }
      case APPEND -> present.apply(((TxnStep.Append) step).key()) == null ? KEYS : BYTES;
      // An occasional extra digit is no reason to reject an increment.
      case INCREMENT -> present.apply(((TxnStep.Increment) step).key()) == null ? KEYS : NONE;
      case UPDATE -> {
        TxnStep.Update update = (TxnStep.Update) step;
        byte[] value = update.value();
        Version before = present.apply(update.key());
        yield value == null || before == null ? NONE : ofPut(before, value);
      }
      // The caller visits the steps of a nested transaction too.
      case GET, DELETE, DELETE_RANGE, RANGE, NESTED, FAIL -> NONE;
    };
  }

  /** The keys and bytes that a block adds to the current state; the bytes may be negative. */
  static Usage addedBy(Operation.Ingest ingest, Function<byte[], @Nullable Version> present) {
    long keys = 0;
    long bytes = 0;
    for (SortedBlock.Cursor row = ingest.block().cursor(); row.next(); ) {
      byte[] key = row.key();
      Version before = present.apply(key);
      if (ingest.writes(before == null ? 0 : before.modRevision())) {
        keys += before == null ? 1 : 0;
        bytes += row.valueLength() + (before == null ? key.length : -before.value().length);
      }
    }
    return new Usage(keys, bytes);
  }

  private static UsageGrowth ofPut(@Nullable Version before, byte[] value) {
    return before == null ? KEYS : value.length > before.value().length ? BYTES : NONE;
  }
}
