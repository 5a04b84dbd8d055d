package io.quorate.model.kv;

import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Compare.Relation;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import java.util.List;
import java.util.stream.LongStream;

/** A validated operation on one key, by itself or in a batch. Arrays are not copied. */
public sealed interface KeyOperation {
  byte[] key();

  /** The condition of a write. */
  default Condition condition() {
    return Condition.ALWAYS;
  }

  /** This operation in a transaction, without its condition. */
  TxnStep step();

  /**
   * Returns the comparisons that stand for a condition in a transaction.
   *
   * @throws QuorateException INVALID_ARGUMENT for several revisions, since all comparisons must
   *     hold
   */
  static List<Compare> compares(byte[] key, Condition condition) {
    return switch (condition.kind()) {
      case ALWAYS -> List.of();
      case ABSENT -> List.of(Compare.existence(key, Relation.EQUAL, false));
      case EXISTS -> List.of(Compare.existence(key, Relation.EQUAL, true));
      case REVISIONS -> {
        long[] revisions = ((Condition.Revisions) condition).revisions();
        if (revisions.length > 1) {
          throw QuorateException.invalid(
              "the condition of an increment, an append, a change of a TTL or a transaction's write can have only one revision");
        }
        yield List.of(
            new Compare.OfNumber(key, Compare.Field.MOD_REVISION, Relation.EQUAL, revisions[0]));
      }
    };
  }

  /**
   * Checks that the caller may perform this operation.
   *
   * @throws QuorateException PERMISSION_DENIED
   */
  default void requireRights(Principal caller) {
    if (this instanceof Get) {
      Authorizer.requireRead(caller, key());
    } else {
      Authorizer.requireWrite(caller, key());
    }
    if (this instanceof Update update && update.step() instanceof TxnStep.Increment) {
      // The response has the value.
      Authorizer.requireRead(caller, key());
    }
  }

  /** Returns the lease id that each operation attaches its key to; 0 for none. */
  static LongStream leaseIds(List<KeyOperation> operations) {
    return operations.stream()
        .mapToLong(operation -> operation instanceof Put put ? put.lifetime().leaseId() : 0);
  }

  record Get(byte[] key, boolean withoutValue) implements KeyOperation {
    public Get(byte[] key) {
      this(key, false);
    }

    @Override
    public TxnStep step() {
      return new TxnStep.Get(key, withoutValue);
    }
  }

  /** A write, which its group applies under a condition. */
  sealed interface Write extends KeyOperation {
    /** Returns the operation for the log, addressed to the key's shard among the tenant's. */
    Operation route(int tenantId, int shards, long epoch);
  }

  record Put(byte[] key, byte[] value, Condition condition, Lifetime lifetime) implements Write {
    @Override
    public TxnStep step() {
      return new TxnStep.Put(key, value, lifetime);
    }

    @Override
    public Operation route(int tenantId, int shards, long epoch) {
      int shard = Shards.shardOf(key, shards);
      return new Operation.Put(tenantId, shard, epoch, condition, key, value, lifetime);
    }
  }

  record Delete(byte[] key, Condition condition) implements Write {
    @Override
    public TxnStep step() {
      return new TxnStep.Delete(key);
    }

    @Override
    public Operation route(int tenantId, int shards, long epoch) {
      return new Operation.Delete(tenantId, Shards.shardOf(key, shards), epoch, condition, key);
    }
  }

  /**
   * An increment, an append or a change of a TTL. Outside a transaction, it is a transaction of one
   * step.
   */
  record Update(TxnStep.OnKey step, Condition condition) implements Write {
    public Update {
      // An invalid condition must be rejected before any other write of a batch is sent.
      var _ = compares(step.key(), condition);
    }

    @Override
    public byte[] key() {
      return step.key();
    }

    @Override
    public Operation route(int tenantId, int shards, long epoch) {
      Txn txn =
          new Txn(compares(key(), condition), List.of(step), List.of(new TxnStep.Get(key(), true)));
      return new Operation.Transact(tenantId, Shards.shardOf(key(), shards), epoch, txn);
    }

    /** The result of an increment. */
    public record Incremented(long value, Outcome.Written written) {}

    /**
     * Translates the outcome of an update's transaction, and returns any other result as it is.
     *
     * @return an {@link Incremented}, a QuorateException, or an outcome as of a put
     */
    public static Object resultOf(Object outcome) {
      if (outcome instanceof Outcome.StepRefused refused) {
        return refused.errorOfOnlyStep();
      }
      if (!(outcome instanceof Outcome.Committed committed)) {
        return outcome;
      }
      StepResult result = committed.results().get(0);
      if (result instanceof StepResult.Counted counted) {
        return new Incremented(
            counted.value(),
            new Outcome.Written(committed.revision(), counted.createRevision(), counted.version()));
      } else if (result instanceof StepResult.Written written) {
        return new Outcome.Written(
            committed.revision(), written.createRevision(), written.version());
      }
      Entry current = ((StepResult.Got) result).entry();
      return new Outcome.ConditionFailed(current == null ? 0 : current.modRevision());
    }
  }
}
