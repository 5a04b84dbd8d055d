package io.quorate.system.fault.recovery;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The model: the states that a tenant's keys had, by wall-clock time. Changes do not overlap, and
 * each took effect at an unknown instant between its request and its response. A rollback is a
 * change like any other, so the lost states stay what the tenant had at their time. Thread-safe.
 */
final class TenantHistory {
  /**
   * One change, and the state after it.
   *
   * @param isAtomic if not, each key had its old or its new value meanwhile
   * @param unknownKeys keys that could have any value meanwhile
   */
  private record Change(
      long fromMs,
      long toMs,
      Map<String, String> state,
      boolean isAtomic,
      Set<String> unknownKeys) {}

  private final List<Change> changes = new ArrayList<>();

  /** Begins with an empty tenant. */
  TenantHistory() {
    changes.add(new Change(0, 0, Map.of(), true, Set.of()));
  }

  /** The history of a clone, which is the same until now. */
  synchronized TenantHistory fork() {
    TenantHistory copy = new TenantHistory();
    copy.changes.addAll(changes.subList(1, changes.size()));
    return copy;
  }

  synchronized Map<String, String> current() {
    return changes.get(changes.size() - 1).state();
  }

  /** Records an acknowledged write; a null value deletes the key. */
  synchronized void write(long sentMs, long acknowledgedMs, String key, @Nullable String value) {
    Map<String, String> next = new HashMap<>(current());
    next.compute(key, (unusedKey, unusedValue) -> value);
    changes.add(new Change(sentMs, acknowledgedMs, Map.copyOf(next), true, Set.of()));
  }

  /** Records an acknowledged transaction. */
  synchronized void commit(long sentMs, long acknowledgedMs, Map<String, String> written) {
    Map<String, String> next = new HashMap<>(current());
    next.putAll(written);
    changes.add(new Change(sentMs, acknowledgedMs, Map.copyOf(next), true, Set.of()));
  }

  /** Records a change of many keys that is not atomic, such as a restore in place or a recovery. */
  synchronized void replace(
      long fromMs, long toMs, Map<String, String> state, Set<String> unknownKeys) {
    changes.add(new Change(fromMs, toMs, Map.copyOf(state), false, Set.copyOf(unknownKeys)));
  }

  /** Whether the tenant can have had this whole state at one instant of a period. */
  synchronized boolean had(Map<String, String> state, long fromMs, long toMs, Set<String> ignored) {
    for (int i = 0; i < changes.size() && changes.get(i).fromMs() <= toMs; i++) {
      Change change = changes.get(i);
      long endMs = i + 1 < changes.size() ? changes.get(i + 1).toMs() : Long.MAX_VALUE;
      if (endMs >= fromMs && isMixture(state, change.state(), change.state(), ignored)) {
        return true;
      }
      if (!change.isAtomic() && change.toMs() >= fromMs) {
        Set<String> free = new HashSet<>(ignored);
        free.addAll(change.unknownKeys());
        if (isMixture(state, changes.get(i - 1).state(), change.state(), free)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean isMixture(
      Map<String, String> state,
      Map<String, String> one,
      Map<String, String> other,
      Set<String> ignored) {
    Set<String> keys = new HashSet<>(state.keySet());
    keys.addAll(one.keySet());
    keys.removeAll(ignored);
    return keys.stream()
        .allMatch(key ->
            Objects.equals(state.get(key), one.get(key))
                || Objects.equals(state.get(key), other.get(key)));
  }

  /** Says for a report when the tenant had a state, relative to an instant, or how it differs. */
  synchronized String explain(Map<String, String> state, long atMs, Set<String> ignored) {
    Map<String, String> expected = Map.of();
    String when = "the tenant never had that state";
    for (int i = 0; i < changes.size(); i++) {
      Change change = changes.get(i);
      if (change.toMs() <= atMs) {
        expected = change.state();
      }
      if (isMixture(state, change.state(), change.state(), ignored)) {
        long endMs = i + 1 < changes.size() ? changes.get(i + 1).toMs() : Long.MAX_VALUE;
        when =
            "the tenant had that state between %s and %s ms from then"
                .formatted(change.fromMs() - atMs, endMs - atMs);
      }
    }
    Map<String, String> wanted = expected;
    Set<String> keys = new HashSet<>(state.keySet());
    keys.addAll(wanted.keySet());
    return when
        + keys.stream()
            .filter(key -> !Objects.equals(state.get(key), wanted.get(key)))
            .sorted()
            .limit(4)
            .map(key -> "; %s is %s, not %s".formatted(key, state.get(key), wanted.get(key)))
            .reduce("", String::concat);
  }
}
