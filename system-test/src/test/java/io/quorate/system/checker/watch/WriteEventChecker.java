package io.quorate.system.checker.watch;

import io.quorate.system.checker.FinalReads;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Result;
import io.quorate.system.workload.watch.KeyChange.Put;
import io.quorate.system.workload.watch.KeyChange.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Compares watch events with the writes of the workload. Each acknowledged write is delivered with
 * its revision and value, and no rejected or invented write is delivered.
 */
public final class WriteEventChecker {

  /** Which values may end by themselves. */
  public interface Ends {
    Ends NONE = (value, seenNanos) -> false;

    /** Whether the end of a value may have been seen at that moment. */
    boolean mayHaveEnded(String value, long seenNanos);
  }

  private WriteEventChecker() {}

  /**
   * Every contradiction.
   *
   * @param prefix of all keys of these operations, and of no others
   */
  public static List<String> contradictions(
      MergedHistory told,
      Collection<Operation> operations,
      String prefix,
      Function<String, String> groupOf,
      Ends ends) {
    List<String> found = new ArrayList<>();
    Map<String, List<Operation>> writesOf = new HashMap<>();
    for (Operation operation : operations) {
      if (operation.mayHaveWritten()) {
        writesOf.computeIfAbsent(operation.key(), key -> new ArrayList<>()).add(operation);
      }
      if (operation.result() instanceof Result.Written written) {
        String group = groupOf.apply(operation.key());
        State state = told.at(group, written.revision(), operation.key());
        if (!(state instanceof Put put)
            || !put.value().equals(FinalReads.valueOf(operation.action()))) {
          found.add("told was " + state + ", acknowledged: " + operation);
        }
      }
    }
    Map<String, List<State>> statesOf = told.byKey(prefix);
    Set<String> keys = new TreeSet<>(statesOf.keySet());
    keys.addAll(writesOf.keySet());
    for (String key : keys) {
      List<State> states = statesOf.getOrDefault(key, List.of());
      judge(key, states, writesOf.getOrDefault(key, List.of()), found);
      judgeDeletes(
          key,
          states,
          writesOf.getOrDefault(key, List.of()),
          told,
          groupOf.apply(key),
          ends,
          found);
    }
    return found;
  }

  private static void judge(
      String key, List<State> states, List<Operation> writes, List<String> found) {
    Map<String, Operation> writers = new HashMap<>();
    writes.forEach(write -> writers.put(FinalReads.valueOf(write.action()), write));
    for (State state : states) {
      if (state instanceof Put put && !writers.containsKey(put.value())) {
        found.add(key + ": nobody wrote what was told: " + put);
      } else if (state instanceof Put put
          && writers.get(put.value()).result() instanceof Result.Written written
          && written.revision() != put.modRevision()) {
        found.add(key + ": told as " + put + ", but " + written);
      }
    }
  }

  /**
   * A delete is a client's, or it is the end of the value before it. Which one it is can't be told
   * of every single one, so they are counted: what can't have been an end when it was told was a
   * client's.
   */
  private static void judgeDeletes(
      String key,
      List<State> states,
      List<Operation> writes,
      MergedHistory told,
      String group,
      Ends ends,
      List<String> found) {
    long sure = 0;
    long possible = 0;
    for (Operation write : writes) {
      if (write.action().isDelete()) {
        possible++;
        sure += write.result().isKnown() ? 1 : 0;
      }
    }
    long deletes = 0;
    List<State> ofClients = new ArrayList<>();
    State before = null;
    for (State state : states) {
      if (!(state instanceof Put)) {
        deletes++;
        boolean mayBeAnEnd =
            before instanceof Put put
                && ends.mayHaveEnded(put.value(), told.toldNanos(group, state.modRevision()));
        if (!mayBeAnEnd) {
          ofClients.add(state);
        }
      }
      before = state;
    }
    if (deletes < sure || ofClients.size() > possible) {
      found.add(
          "%s: %s deletes were told, no ends are %s; %s were acknowledged and %s may have been"
              .formatted(key, deletes, ofClients, sure, possible - sure));
    }
  }
}
