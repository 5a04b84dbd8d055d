package io.quorate.storage.data.apply.txn;

import io.quorate.internal.v1.TxnCost;
import io.quorate.internal.v1.TxnVote;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.storage.data.apply.write.KeyWriter;
import io.quorate.storage.data.apply.write.LeaseTable;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One transaction: its steps are evaluated against an overlay of uncommitted changes, then the
 * overlay is written. So a rejected step leaves nothing behind. On the apply thread.
 */
final class TxnRun {
  private static final byte[] NOTHING = new byte[0];

  private final TxnOverlay overlay;
  private final TxnBudget budget;
  private final TxnReads reads;
  private final LeaseTable leases;
  private final Operation.OfTxn operation;
  private final long revision;
  private final long stampMs;

  /**
   * Prepares the evaluation of a transaction.
   *
   * @param revision the revision that its changes will have
   * @param stampMs the group's time
   */
  TxnRun(TxnOverlay overlay, LeaseTable leases, TxnBudget budget, long revision, long stampMs) {
    this.overlay = overlay;
    this.budget = budget;
    this.reads = new TxnReads(overlay, budget, stampMs);
    this.leases = leases;
    this.operation = overlay.operation();
    this.revision = revision;
    this.stampMs = stampMs;
  }

  TxnOverlay overlay() {
    return overlay;
  }

  TxnBudget budget() {
    return budget;
  }

  TxnReads reads() {
    return reads;
  }

  /**
   * Evaluates the comparisons and a branch, without changing the store.
   *
   * @param others what the other groups of the transaction have voted together
   * @param currentRevision the outcome's revision if nothing changes
   */
  Outcome evaluate(TxnVote others, long currentRevision) {
    try {
      boolean succeeded = !others.getComparisonFailed() && holdAll(operation.txn());
      return evaluate(
          succeeded,
          (succeeded ? others.getSuccess() : others.getFailure()).getCost(),
          currentRevision);
    } catch (StepRejected e) {
      return new Outcome.StepRefused(true, 0, e.code());
    }
  }

  /**
   * Evaluates one branch, without changing the store.
   *
   * @param others what the branch costs in other groups
   */
  Outcome evaluate(boolean succeeded, TxnCost others, long currentRevision) {
    List<TxnStep> steps = operation.txn().branch(succeeded);
    List<StepResult> results = new ArrayList<>(2);
    try {
      run(steps, results);
      budget.requireRoomFor(others);
    } catch (StepRejected e) {
      int step = Math.max(0, Math.min(results.size(), steps.size() - 1));
      return new Outcome.StepRefused(succeeded, step, e.code());
    }
    return new Outcome.Committed(
        succeeded, overlay.isEmpty() ? currentRevision : revision, results);
  }

  /** Writes the changes of the evaluated steps. */
  void write() {
    overlay.write(revision);
  }

  private boolean holdAll(Txn txn) throws StepRejected {
    for (Compare compare : txn.compares()) {
      requireFewLoadedBytes(txn);
      if (!reads.holds(compare)) {
        return false;
      }
    }
    return true;
  }

  private void run(List<TxnStep> steps, List<StepResult> results) throws StepRejected {
    for (TxnStep step : steps) {
      requireFewLoadedBytes(operation.txn());
      results.add(result(step));
    }
  }

  void requireFewLoadedBytes(Txn txn) throws StepRejected {
    if (txn.isWide()) {
      overlay.requireFewLoadedBytes();
    }
  }

  private StepResult result(TxnStep step) throws StepRejected {
    return switch (step.kind()) {
      case GET -> reads.get((TxnStep.Get) step);
      case RANGE -> reads.range(((TxnStep.Range) step).query());
      case PUT -> put((TxnStep.Put) step);
      case UPDATE -> update((TxnStep.Update) step);
      case EXPIRE -> expire((TxnStep.Expire) step);
      case DELETE -> delete((TxnStep.Delete) step);
      case DELETE_RANGE -> deleteRange((TxnStep.DeleteRange) step);
      case INCREMENT -> increment((TxnStep.Increment) step);
      case APPEND -> append((TxnStep.Append) step);
      case NESTED -> nested(((TxnStep.Nested) step).txn());
      case FAIL -> throw new StepRejected(((TxnStep.Fail) step).code());
    };
  }

  private StepResult nested(Txn txn) throws StepRejected {
    overlay.requireFewLoadedBytes();
    boolean succeeded = holdAll(txn);
    List<StepResult> results = new ArrayList<>();
    run(txn.branch(succeeded), results);
    return new StepResult.Nested(succeeded, results);
  }

  private StepResult update(TxnStep.Update update) throws StepRejected {
    requireLease(update.key(), update.newLifetime());
    Version present = existing(update.key());
    // A kept value is written again, although the log entry does not hold it.
    budget.visits(update.value() == null ? present.value().length : 0);
    byte[] value = Objects.requireNonNullElse(update.value(), present.value());
    Lifetime lifetime = update.lifetime();
    return lifetime == null
        ? written(change(update.key(), present, value))
        : put(new TxnStep.Put(update.key(), value, lifetime));
  }

  /**
   * A key whose TTL has passed exists until its deletion is applied, as it does for reads. The time
   * must not decide: a part of a transaction runs at its vote, and again at its commit.
   */
  private StepResult expire(TxnStep.Expire expire) throws StepRejected {
    Version present = existing(expire.key());
    budget.visits(present.value().length);
    return written(
        put(expire.key(), present.value(), expiresAtMs(expire.ttlMs()), present.leaseId()));
  }

  private Version existing(byte[] key) throws StepRejected {
    Version present = overlay.present(overlay.storeKey(key));
    if (present == null) {
      throw new StepRejected(ErrorCode.NOT_FOUND);
    }
    return present;
  }

  private long expiresAtMs(long ttlMs) {
    return ttlMs == 0 ? 0 : stampMs + ttlMs;
  }

  private void requireLease(byte[] key, Lifetime lifetime) throws StepRejected {
    ErrorCode refusal = leases.refusal(operation.tenantId(), operation.shardOf(key), lifetime);
    if (refusal != null) {
      throw new StepRejected(refusal);
    }
  }

  private StepResult put(TxnStep.Put put) throws StepRejected {
    Lifetime lifetime = put.lifetime();
    requireLease(put.key(), lifetime);
    return written(put(put.key(), put.value(), expiresAtMs(lifetime.ttlMs()), lifetime.leaseId()));
  }

  private StepResult delete(TxnStep.Delete delete) {
    byte[] storeKey = overlay.storeKey(delete.key());
    if (overlay.present(storeKey) == null) {
      return new StepResult.Deleted(0);
    }
    overlay.change(storeKey, null);
    return new StepResult.Deleted(1);
  }

  private StepResult deleteRange(TxnStep.DeleteRange range) throws StepRejected {
    budget.visitsShards(overlay.shardsOf(range.start(), range.end()));
    List<byte[]> found =
        overlay.keys(
            range.start(),
            range.end(),
            range.isLarge() ? budget.keysToFetch() : budget.keysToDelete());
    if (range.isLarge()) {
      budget.visits(found, overlay.changedKeys());
      for (byte[] storeKey : found) {
        var _ = overlay.before(storeKey);
        overlay.requireFewLoadedBytes();
      }
    } else {
      budget.deletes(found.size());
    }
    found.forEach(storeKey -> overlay.change(storeKey, null));
    return new StepResult.Deleted(found.size());
  }

  private StepResult increment(TxnStep.Increment increment) throws StepRejected {
    Version present = overlay.present(overlay.storeKey(increment.key()));
    long count;
    try {
      count = Math.addExact(present == null ? 0 : Counters.read(present.value()), increment.by());
    } catch (ArithmeticException e) {
      throw new StepRejected(ErrorCode.COUNTER_OVERFLOW);
    } catch (NumberFormatException e) {
      throw new StepRejected(ErrorCode.NOT_A_COUNTER);
    }
    Version next = change(increment.key(), present, Counters.write(count));
    return new StepResult.Counted(count, next.createRevision(), next.version());
  }

  private StepResult append(TxnStep.Append append) throws StepRejected {
    Version present = overlay.present(overlay.storeKey(append.key()));
    byte[] before = present == null ? NOTHING : present.value();
    if (before.length + append.suffix().length > Limits.MAX_APPENDED_VALUE_BYTES) {
      throw new StepRejected(ErrorCode.PAYLOAD_TOO_LARGE);
    }
    byte[] value = Arrays.copyOf(before, before.length + append.suffix().length);
    System.arraycopy(append.suffix(), 0, value, before.length, append.suffix().length);
    return written(change(append.key(), present, value));
  }

  /** Sets a key's value and keeps its expiration time and lease. */
  private Version change(byte[] key, @Nullable Version present, byte[] value) {
    return present == null
        ? put(key, value, 0, 0)
        : put(key, value, present.expiresAtMs(), present.leaseId());
  }

  private Version put(byte[] key, byte[] value, long expiresAtMs, long leaseId) {
    byte[] storeKey = overlay.storeKey(key);
    Version present = overlay.present(storeKey);
    Version next =
        present != null && present.modRevision() == revision
            ? new Version(
                revision, present.createRevision(), present.version(), expiresAtMs, leaseId, value)
            : KeyWriter.next(present, expiresAtMs, leaseId, value, revision);
    overlay.change(storeKey, next);
    return next;
  }

  private static StepResult written(Version version) {
    return new StepResult.Written(version.createRevision(), version.version());
  }
}
