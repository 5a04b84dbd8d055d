package io.quorate.proto.op;

import io.quorate.proto.error.ErrorCode;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the operations that need a format level. A replica of an earlier release would stop at
 * them, so they must not reach a log before that level is active. Pure.
 */
public final class OperationLevel {
  private OperationLevel() {}

  /** Whether an operation is a purge of some keys, which needs the level {@code LONG_RUNNING}. */
  public static boolean isKeyPurge(Operation operation) {
    return operation.plain() instanceof Operation.Revise revise
        && revise.action() == Operation.Revise.Action.PURGE;
  }

  /** Whether an operation sets or removes a TTL alone, which needs the level {@code OPERATIONS}. */
  public static boolean changesTtl(Operation operation) {
    return operation.plain() instanceof Operation.OfTxn of
        && of.txn().steps().anyMatch(TxnStep.Expire.class::isInstance);
  }

  /** Whether an operation needs the level {@code TRANSACTIONS}. */
  public static boolean needsTransactions(Operation operation) {
    return operation.plain() instanceof Operation.TransactShards
        || (operation.plain() instanceof Operation.Transact transact
            && transact
                .txn()
                .allCompares()
                .anyMatch(compare ->
                    compare instanceof Compare.OfCounter || compare instanceof Compare.OfKeys));
  }

  /**
   * Why a cluster below the level {@code ETCD_API} rejects an operation; null if it can apply it.
   */
  public static @Nullable ErrorCode refusalBelowEtcdApi(Operation operation) {
    return switch (operation.kind()) {
      case PUT -> ofValue(((Operation.Put) operation).value().length);
      case INGEST -> ofBlock(((Operation.Ingest) operation).block());
      case TRANSACT -> {
        Txn txn = ((Operation.Transact) operation).txn();
        yield Stream.concat(
                txn.compares().stream().map(OperationLevel::ofCompare),
                txn.steps().map(OperationLevel::ofStep))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
      }
      case REVISE, TRANSACT_SHARDS -> ErrorCode.OPERATION_UNKNOWN;
      case IDEMPOTENT -> refusalBelowEtcdApi(((Operation.Idempotent) operation).operation());
      case DELETE, DELETE_RANGE, GRANT_LEASE, KEEP_LEASE, REVOKE_LEASE -> null;
    };
  }

  private static @Nullable ErrorCode ofCompare(Compare compare) {
    return switch (compare.kind()) {
      case VALUE -> ofValue(((Compare.OfValue) compare).value().length);
      case NUMBER -> null;
      case RANGE, COUNTER, KEYS -> ErrorCode.OPERATION_UNKNOWN;
    };
  }

  private static @Nullable ErrorCode ofStep(TxnStep step) {
    return switch (step.kind()) {
      case PUT -> ofValue(((TxnStep.Put) step).value().length);
      case APPEND -> ofValue(((TxnStep.Append) step).suffix().length);
      case DELETE_RANGE ->
          ((TxnStep.DeleteRange) step).isLarge() ? ErrorCode.OPERATION_UNKNOWN : null;
      case RANGE, UPDATE, NESTED, FAIL, EXPIRE -> ErrorCode.OPERATION_UNKNOWN;
      case GET, DELETE, INCREMENT -> null;
    };
  }

  private static @Nullable ErrorCode ofBlock(SortedBlock block) {
    int largest = 0;
    for (SortedBlock.Cursor row = block.cursor(); row.next(); ) {
      largest = Math.max(largest, row.valueLength());
    }
    return ofValue(largest);
  }

  private static @Nullable ErrorCode ofValue(int bytes) {
    return bytes > Limits.MAX_EARLIER_VALUE_BYTES ? ErrorCode.PAYLOAD_TOO_LARGE : null;
  }
}
