package io.quorate.storage.data.apply;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.storage.data.apply.state.StoreKeys;
import org.jspecify.annotations.Nullable;

/**
 * Validates an operation as it is applied, although the leader did on arrival: the result of
 * applying the log must not depend on the software version that accepted the operation. Pure.
 */
public final class OperationValidation {
  private OperationValidation() {}

  /** Why an operation is rejected; null if it is valid. */
  public static @Nullable ErrorCode invalid(Operation operation) {
    if (operation.tenantId() == StoreKeys.OWN_TENANT) {
      return ErrorCode.INVALID_ARGUMENT;
    }
    return switch (operation.kind()) {
      case PUT -> {
        Operation.Put put = (Operation.Put) operation;
        ErrorCode ofKey = invalid(put.key());
        if (ofKey != null) {
          yield ofKey;
        } else if (put.value().length > Limits.MAX_VALUE_BYTES) {
          yield ErrorCode.PAYLOAD_TOO_LARGE;
        }
        yield put.lifetime().hasValidTtl() ? null : ErrorCode.TTL_INVALID;
      }
      case DELETE -> invalid(((Operation.Delete) operation).key());
      case DELETE_RANGE -> {
        int limit = ((Operation.DeleteRange) operation).limit();
        yield limit >= 1 && limit <= Limits.MAX_DELETE_STEP ? null : ErrorCode.INVALID_ARGUMENT;
      }
      case TRANSACT -> invalid(((Operation.Transact) operation).txn());
      case TRANSACT_SHARDS -> invalid((Operation.TransactShards) operation);
      case INGEST ->
          ((Operation.Ingest) operation).block().hasValidTtls() ? null : ErrorCode.TTL_INVALID;
      case GRANT_LEASE, KEEP_LEASE, REVOKE_LEASE -> invalid((Operation.OfLease) operation);
      case REVISE -> null;
      case IDEMPOTENT -> invalid(((Operation.Idempotent) operation).operation());
    };
  }

  private static @Nullable ErrorCode invalid(byte[] key) {
    if (key.length == 0) {
      return ErrorCode.INVALID_ARGUMENT;
    }
    return key.length > Limits.MAX_KEY_BYTES ? ErrorCode.KEY_TOO_LONG : null;
  }

  private static @Nullable ErrorCode invalid(Operation.OfLease operation) {
    if (operation.leaseId() < 1 || !LeaseIds.takes(operation.leaseId(), operation.shard())) {
      return ErrorCode.INVALID_ARGUMENT;
    }
    boolean isValid =
        !(operation instanceof Operation.GrantLease grant) || Lifetime.isValidTtl(grant.ttlMs());
    return isValid ? null : ErrorCode.TTL_INVALID;
  }

  /** What only etcd's API has can't be divided between groups, and its tenants have one shard. */
  private static @Nullable ErrorCode invalid(Operation.TransactShards operation) {
    Txn txn = operation.txn();
    boolean isDivisible =
        txn.compares().stream().noneMatch(Compare.OfRange.class::isInstance)
            && txn.steps().allMatch(OperationValidation::isDivisible);
    ErrorCode invalid = isDivisible ? invalid(txn) : ErrorCode.INVALID_ARGUMENT;
    return invalid == null && operation.shards().nextSetBit(0) != operation.shard()
        ? ErrorCode.INVALID_ARGUMENT
        : invalid;
  }

  private static boolean isDivisible(TxnStep step) {
    return step instanceof TxnStep.Range range
        ? range.query().order() == RangeQuery.Order.KEY
        : !(step instanceof TxnStep.Nested || step instanceof TxnStep.Fail);
  }

  private static @Nullable ErrorCode invalid(Txn txn) {
    if (!hasKeys(txn)) {
      return ErrorCode.INVALID_ARGUMENT;
    }
    boolean isValid = txn.steps().allMatch(step -> step.newLifetime().hasValidTtl());
    return isValid ? null : ErrorCode.TTL_INVALID;
  }

  private static boolean hasKeys(Txn txn) {
    return !(txn.compares().isEmpty() && txn.success().isEmpty() && txn.failure().isEmpty())
        && txn.compares().stream()
            .allMatch(compare -> compare instanceof Compare.OfKeys || compare.key().length > 0)
        && txn.steps()
            .allMatch(step -> !(step instanceof TxnStep.OnKey onKey) || onKey.key().length > 0);
  }
}
