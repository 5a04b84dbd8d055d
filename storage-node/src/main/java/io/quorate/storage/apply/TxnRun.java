package io.quorate.storage.apply;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.TxnStep;
import io.quorate.storage.mvcc.MvccStore;
import io.quorate.storage.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One transaction: its steps are evaluated against an overlay of uncommitted changes, then the
 * overlay is written. So a rejected step leaves nothing behind, and a key that several steps change
 * is written once. On the apply thread.
 */
final class TxnRun {
  private static final byte[] NOTHING = new byte[0];

  private final MvccStore store;
  private final KeyWriter writer;
  private final LeaseTable leases;
  private final Operation.Transact operation;
  private final long revision;
  private final long stampMs;
  private final ReadLimits limits;
  private final NavigableMap<byte[], Change> changes = new TreeMap<>(Arrays::compareUnsigned);
  private int readBytes;
  private int rangeDeletions;

  /**
   * A key's pending version; null for a deletion. The previous version is read only at write time,
   * since the values of a deleted range may be larger than the heap.
   */
  private record Change(@Nullable Version after) {}

  /**
   * Limits on the bytes that a transaction's gets return.
   *
   * @param maxReadBytes the limit for this transaction
   * @param readBudgetBytes the remaining budget of the whole log entry
   */
  record ReadLimits(int maxReadBytes, int readBudgetBytes) {}

  /** Aborts the evaluation; never leaves this class. */
  private static final class StepRejected extends Exception {
    private final ErrorCode code;

    StepRejected(ErrorCode code) {
      super(code.code(), null, false, false);
      this.code = code;
    }
  }

  /**
   * Prepares the evaluation of a transaction.
   *
   * @param revision the revision that its changes will have
   * @param stampMs the group's time
   */
  TxnRun(
      MvccStore store,
      KeyWriter writer,
      LeaseTable leases,
      Operation.Transact operation,
      long revision,
      long stampMs,
      ReadLimits limits) {
    this.store = store;
    this.writer = writer;
    this.leases = leases;
    this.operation = operation;
    this.revision = revision;
    this.stampMs = stampMs;
    this.limits = limits;
  }

  /** Evaluates all steps without changing the store. */
  Outcome evaluate() {
    boolean succeeded = true;
    for (Compare compare : operation.txn().compares()) {
      succeeded &= holds(compare);
    }
    List<TxnStep> steps = succeeded ? operation.txn().success() : operation.txn().failure();
    List<StepResult> results = new ArrayList<>(steps.size());
    for (TxnStep step : steps) {
      try {
        results.add(result(step));
      } catch (StepRejected e) {
        return new Outcome.StepRefused(succeeded, results.size(), e.code);
      }
    }
    return new Outcome.Committed(succeeded, changes.isEmpty() ? revision - 1 : revision, results);
  }

  /** Writes the changes of the evaluated steps. */
  void write() {
    for (Map.Entry<byte[], Change> entry : changes.entrySet()) {
      Version before = writer.present(entry.getKey());
      Version after = entry.getValue().after();
      if (after != null) {
        writer.write(entry.getKey(), before, after);
      } else if (before != null) {
        writer.delete(entry.getKey(), before, revision);
      }
    }
  }

  /** Bytes of keys and values that its gets return. */
  int readBytes() {
    return readBytes;
  }

  private boolean holds(Compare compare) {
    Version present = writer.present(storeKey(compare.key()));
    return switch (compare.kind()) {
      case VALUE ->
          present != null
              && compare
                  .relation()
                  .holds(
                      Arrays.compareUnsigned(present.value(), ((Compare.OfValue) compare).value()));
      case NUMBER -> {
        Compare.OfNumber of = (Compare.OfNumber) compare;
        long number = present == null ? 0 : number(present, of.field());
        yield of.relation().holds(Long.compare(number, of.number()));
      }
    };
  }

  private static long number(Version version, Compare.Field field) {
    return switch (field) {
      case VERSION -> version.version();
      case CREATE_REVISION -> version.createRevision();
      case MOD_REVISION -> version.modRevision();
      case LEASE -> version.leaseId();
    };
  }

  private StepResult result(TxnStep step) throws StepRejected {
    return switch (step.kind()) {
      case GET -> get((TxnStep.Get) step);
      case PUT -> put((TxnStep.Put) step);
      case DELETE -> delete((TxnStep.Delete) step);
      case DELETE_RANGE -> deleteRange((TxnStep.DeleteRange) step);
      case INCREMENT -> increment((TxnStep.Increment) step);
      case APPEND -> append((TxnStep.Append) step);
    };
  }

  private StepResult get(TxnStep.Get get) throws StepRejected {
    Version version = present(storeKey(get.key()));
    if (version == null) {
      return new StepResult.Got(null);
    }
    Version shown = get.withoutValue() ? version.withoutValue() : version;
    readBytes += get.key().length + shown.value().length;
    if (readBytes > limits.maxReadBytes()) {
      throw new StepRejected(ErrorCode.PAYLOAD_TOO_LARGE);
    } else if (readBytes > limits.readBudgetBytes()) {
      throw new StepRejected(ErrorCode.OVERLOADED);
    }
    return new StepResult.Got(shown.entry(get.key(), stampMs));
  }

  private StepResult put(TxnStep.Put put) throws StepRejected {
    Lifetime lifetime = put.lifetime();
    ErrorCode refusal = leases.refusal(operation.tenantId(), operation.shard(), lifetime);
    if (refusal != null) {
      throw new StepRejected(refusal);
    }
    long expiresAtMs = lifetime.ttlMs() == 0 ? 0 : stampMs + lifetime.ttlMs();
    return written(put(put.key(), put.value(), expiresAtMs, lifetime.leaseId()));
  }

  private StepResult delete(TxnStep.Delete delete) {
    byte[] storeKey = storeKey(delete.key());
    if (present(storeKey) == null) {
      return new StepResult.Deleted(0);
    }
    change(storeKey, null);
    return new StepResult.Deleted(1);
  }

  private StepResult deleteRange(TxnStep.DeleteRange range) throws StepRejected {
    byte[] start = storeKey(range.start());
    byte[] end = StoreKeys.endOf(operation.tenantId(), operation.shard(), range.end());
    if (Arrays.compareUnsigned(start, end) >= 0) {
      return new StepResult.Deleted(0);
    }
    int allowed = Limits.MAX_DELETE_STEP - rangeDeletions;
    List<byte[]> found = new ArrayList<>();
    for (Map.Entry<byte[], Change> entry : changes.subMap(start, end).entrySet()) {
      if (entry.getValue().after() != null) {
        found.add(entry.getKey());
      }
    }
    // Over-fetch: keys in the overlay are already deleted or already found.
    for (byte[] storeKey : store.latestKeys(start, end, allowed + changes.size() + 1)) {
      if (!changes.containsKey(storeKey)) {
        found.add(storeKey);
      }
    }
    if (found.size() > allowed) {
      throw new StepRejected(ErrorCode.RANGE_TOO_LARGE);
    }
    found.forEach(storeKey -> change(storeKey, null));
    rangeDeletions += found.size();
    return new StepResult.Deleted(found.size());
  }

  private StepResult increment(TxnStep.Increment increment) throws StepRejected {
    Version present = present(storeKey(increment.key()));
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
    Version present = present(storeKey(append.key()));
    byte[] before = present == null ? NOTHING : present.value();
    if (before.length + append.suffix().length > Limits.MAX_VALUE_BYTES) {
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
    byte[] storeKey = storeKey(key);
    Version present = present(storeKey);
    Version next =
        present != null && present.modRevision() == revision
            ? new Version(
                revision, present.createRevision(), present.version(), expiresAtMs, leaseId, value)
            : KeyWriter.next(present, expiresAtMs, leaseId, value, revision);
    change(storeKey, next);
    return next;
  }

  private static StepResult written(Version version) {
    return new StepResult.Written(version.createRevision(), version.version());
  }

  private @Nullable Version present(byte[] storeKey) {
    Change change = changes.get(storeKey);
    return change == null ? writer.present(storeKey) : change.after();
  }

  private void change(byte[] storeKey, @Nullable Version after) {
    changes.put(storeKey, new Change(after));
  }

  private byte[] storeKey(byte[] key) {
    return StoreKeys.of(operation.tenantId(), operation.shard(), key);
  }
}
