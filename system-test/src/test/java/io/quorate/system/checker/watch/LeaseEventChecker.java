package io.quorate.system.checker.watch;

import io.quorate.system.workload.expiry.ExpiryTimes;
import io.quorate.system.workload.watch.KeyChange.Deleted;
import io.quorate.system.workload.watch.KeyChange.Put;
import io.quorate.system.workload.watch.KeyChange.State;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Checks that the keys of an ended lease are deleted at one revision in each group. It applies to
 * keys that have no TTL and that no client deletes.
 */
final class LeaseEventChecker {
  private LeaseEventChecker() {}

  /**
   * Every contradiction.
   *
   * @param prefix of all keys of owners of leases, and perhaps of others
   */
  static List<String> contradictions(
      MergedHistory told, ExpiryTimes ends, String prefix, Function<String, String> groupOf) {
    Map<String, Set<Long>> revisions = new TreeMap<>();
    Map<String, List<State>> statesOf = new HashMap<>(told.byKey(prefix));
    statesOf.forEach((key, states) -> {
      for (int i = 1; i < states.size(); i++) {
        if (states.get(i) instanceof Deleted deleted && states.get(i - 1) instanceof Put put) {
          String lease = ends.onlyLeaseOf(put.value());
          if (lease != null) {
            revisions
                .computeIfAbsent(lease + " in " + groupOf.apply(key), l -> new TreeSet<>())
                .add(deleted.modRevision());
          }
        }
      }
    });
    return revisions.entrySet().stream()
        .filter(lease -> lease.getValue().size() > 1)
        .map(lease -> "keys of lease " + lease.getKey() + " ended at " + lease.getValue())
        .toList();
  }
}
