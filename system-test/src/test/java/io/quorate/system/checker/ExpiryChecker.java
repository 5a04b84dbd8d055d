package io.quorate.system.checker;

import io.quorate.system.workload.expiry.ExpiryRecorder;
import io.quorate.system.workload.expiry.ExpiryTimes;
import io.quorate.system.workload.expiry.LeaseLifetime;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Checks a history of keys with TTLs and leases. Each key is a register that the server may delete
 * from the earliest time at which its value can expire. The history must end with a read of each
 * key, after all expirations. Pure.
 *
 * <p>The simulation checks the same guarantees against the log. This checker uses only what clients
 * observed.
 */
public final class ExpiryChecker {
  private ExpiryChecker() {}

  /** What can't have been, and what could not be decided. */
  public static List<Verdict> failures(ExpiryRecorder recorder) {
    List<Operation> history = recorder.operations().all();
    List<Operation> withEnds = new ArrayList<>(history);
    withEnds.addAll(recorder.ends().asOperations());
    return new LinearizabilityChecker().failures(withEnds);
  }

  /** What else is wrong, by plain words. */
  public static List<String> contradictions(
      ExpiryRecorder recorder, Function<String, String> groupOf) {
    List<Operation> history = recorder.operations().all();
    List<String> found = new ArrayList<>(RevisionOrder.contradictions(history, List.of(), groupOf));
    ExpiryTimes ends = recorder.ends();
    for (Operation operation : history) {
      String seen =
          operation.result() instanceof Result.Found read
              ? read.value()
              : operation.result() instanceof Result.Written
                  ? FinalReads.valueOf(operation.action())
                  : null;
      LeaseLifetime lease = seen == null ? null : ends.leaseOf(seen);
      // The search lets a value stay after its lease: an end is never owed there. Here it is.
      if (lease != null && operation.calledNanos() > lease.goneNanos()) {
        found.add("its lease was gone, " + lease + ": " + operation);
      }
    }
    return found;
  }
}
