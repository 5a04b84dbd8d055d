package io.quorate.storage.quota;

import io.quorate.proto.op.Operation;
import io.quorate.proto.op.SortedBlock;
import io.quorate.proto.op.TxnStep;
import io.quorate.storage.mvcc.Version;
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
        yield ofPut(present.apply(put.key()), put.value().length);
      }
      // The worst case over both branches.
      case TRANSACT ->
          ((Operation.Transact) operation)
              .txn()
              .steps()
              .map(step -> of(step, present))
              .reduce(NONE, BinaryOperator.maxBy(Comparator.naturalOrder()));
      case INGEST -> of((Operation.Ingest) operation, present);
      case IDEMPOTENT -> of(((Operation.Idempotent) operation).operation(), present);
      case DELETE, DELETE_RANGE, GRANT_LEASE, KEEP_LEASE, REVOKE_LEASE -> NONE;
    };
  }

  private static UsageGrowth of(TxnStep step, Function<byte[], @Nullable Version> present) {
    return switch (step.kind()) {
      case PUT -> {
        TxnStep.Put put = (TxnStep.Put) step;
        yield ofPut(present.apply(put.key()), put.value().length);
      }
      case APPEND -> present.apply(((TxnStep.Append) step).key()) == null ? KEYS : BYTES;
      // An occasional extra digit is no reason to reject an increment.
      case INCREMENT -> present.apply(((TxnStep.Increment) step).key()) == null ? KEYS : NONE;
      case GET, DELETE, DELETE_RANGE -> NONE;
    };
  }

  private static UsageGrowth of(
      Operation.Ingest ingest, Function<byte[], @Nullable Version> present) {
    UsageGrowth most = NONE;
    for (SortedBlock.Cursor row = ingest.block().cursor(); most != KEYS && row.next(); ) {
      Version before = present.apply(row.key());
      if (ingest.writes(before == null ? 0 : before.modRevision())) {
        UsageGrowth growth = ofPut(before, row.valueLength());
        most = growth == NONE ? most : growth;
      }
    }
    return most;
  }

  private static UsageGrowth ofPut(@Nullable Version before, int valueBytes) {
    return before == null ? KEYS : valueBytes > before.value().length ? BYTES : NONE;
  }
}
