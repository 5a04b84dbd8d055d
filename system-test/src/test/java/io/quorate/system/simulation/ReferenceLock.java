package io.quorate.system.simulation;

import static io.quorate.system.simulation.ReferenceState.text;

import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import java.util.ArrayList;
import java.util.List;

/** The reference model's lock on the keys from {@code start} to before {@code end}. */
record ReferenceLock(String start, String end, boolean isExclusive) {
  static ReferenceLock onKey(String key, boolean isExclusive) {
    return new ReferenceLock(key, key + "\0", isExclusive);
  }

  boolean conflictsWith(ReferenceLock other) {
    return (isExclusive || other.isExclusive)
        && start.compareTo(other.end) < 0
        && other.start.compareTo(end) < 0;
  }

  static List<ReferenceLock> of(Operation operation) {
    return switch (operation) {
      case Operation.Put put -> List.of(onKey(text(put.key()), true));
      case Operation.Delete delete -> List.of(onKey(text(delete.key()), true));
      case Operation.DeleteRange range ->
          List.of(new ReferenceLock(text(range.start()), text(range.end()), true));
      default ->
          operation instanceof Operation.OfTxn transaction ? of(transaction.txn()) : List.of();
    };
  }

  static List<ReferenceLock> of(Txn txn) {
    List<ReferenceLock> locks = new ArrayList<>();
    for (Compare compare : txn.compares()) {
      locks.add(
          compare instanceof Compare.OfKeys keys
              ? new ReferenceLock(text(keys.key()), text(keys.end()), false)
              : onKey(text(compare.key()), false));
    }
    for (TxnStep step : txn.steps().toList()) {
      if (step instanceof TxnStep.OnKey one) {
        locks.add(onKey(text(one.key()), !(step instanceof TxnStep.Get)));
      } else if (step instanceof TxnStep.DeleteRange range) {
        locks.add(new ReferenceLock(text(range.start()), text(range.end()), true));
      } else if (step instanceof TxnStep.Range range) {
        locks.add(new ReferenceLock(text(range.query().start()), text(range.query().end()), false));
      }
    }
    return locks;
  }
}
