package io.quorate.system.checker.watch;

import io.quorate.system.workload.watch.KeyChange;
import io.quorate.system.workload.watch.KeyChange.Put;
import io.quorate.system.workload.watch.KeyChange.State;
import io.quorate.system.workload.watch.WatchEvent;
import io.quorate.system.workload.watch.WatchHistory;
import io.quorate.system.workload.watch.WatchScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Merges the events of all watchers into one history, and checks that they agree. Whatever one
 * watcher received or read after a gap, every other watcher of that key must have received too.
 */
public final class MergedHistory {
  private final Map<String, NavigableMap<Long, Map<String, State>>> byGroup = new TreeMap<>();
  private final Map<String, Map<Long, Long>> firstToldNanos = new HashMap<>();
  private final List<String> contradictions = new ArrayList<>();

  /**
   * Merges the watchers' events.
   *
   * @param groupOf the group of a key
   */
  public MergedHistory(List<WatchHistory> watchers, Function<String, String> groupOf) {
    watchers.forEach(told -> add(told, groupOf));
    watchers.forEach(this::judgeWhole);
  }

  /** The events on which watchers disagree, or which some of them have missed. */
  public List<String> contradictions() {
    return List.copyOf(contradictions);
  }

  private void add(WatchHistory told, Function<String, String> groupOf) {
    for (WatchHistory.Span span : told.spans()) {
      span.base().forEach((key, put) -> add(told.scope(), groupOf.apply(key), key, put));
      for (WatchEvent event : span.events()) {
        firstToldNanos
            .computeIfAbsent(event.group(), group -> new HashMap<>())
            .merge(event.revision(), event.toldNanos(), Math::min);
        for (KeyChange change : event.changes()) {
          add(told.scope(), event.group(), change.key(), change.state());
        }
      }
    }
  }

  private void add(WatchScope scope, String group, String key, State state) {
    State other =
        byGroup
            .computeIfAbsent(group, name -> new TreeMap<>())
            .computeIfAbsent(state.modRevision(), revision -> new HashMap<>())
            .putIfAbsent(key, state);
    if (other != null && !other.equals(state)) {
      contradictions.add(scope + ": others were told " + other + ", it " + key + " " + state);
    }
  }

  private void judgeWhole(WatchHistory told) {
    told.spans().forEach(span -> judgeWhole(told.scope(), span));
  }

  /** A span that ended for a gap is whole up to there. */
  private void judgeWhole(WatchScope scope, WatchHistory.Span span) {
    Map<String, Map<Long, WatchEvent>> told = new HashMap<>();
    WatchHistory.Gap gap = span.gap();
    for (WatchEvent event : span.events()) {
      told.computeIfAbsent(event.group(), group -> new HashMap<>()).put(event.revision(), event);
    }
    byGroup.forEach((group, history) -> {
      // A stream of one key tells of one group only.
      long start = span.start().getOrDefault(group, Long.MAX_VALUE);
      long end = gap == null ? Long.MAX_VALUE : gap.end().getOrDefault(group, 0L);
      if (start < end) {
        history
            .subMap(start, false, end, true)
            .forEach((revision, changes) ->
                judgeRevision(
                    scope,
                    group + ":" + revision,
                    changes,
                    told.getOrDefault(group, Map.of()).get(revision)));
      }
    });
  }

  private void judgeRevision(
      WatchScope scope, String revision, Map<String, State> changes, @Nullable WatchEvent event) {
    for (Map.Entry<String, State> change : changes.entrySet()) {
      String key = change.getKey();
      boolean isTold =
          event != null && event.changes().stream().anyMatch(one -> one.key().equals(key));
      if (scope.covers(key) && !isTold) {
        contradictions.add(scope + ": was not told " + revision + " " + change);
      }
    }
  }

  /** A key's state after a revision of a group; null if no watcher received it. */
  @Nullable State at(String group, long revision, String key) {
    Map<Long, Map<String, State>> history = byGroup.getOrDefault(group, new TreeMap<>());
    return history.getOrDefault(revision, Map.of()).get(key);
  }

  /** When a revision of a group first reached a watcher, by nanoTime. */
  long toldNanos(String group, long revision) {
    return firstToldNanos.getOrDefault(group, Map.of()).getOrDefault(revision, Long.MAX_VALUE);
  }

  /** The rows under a prefix that there were at these revisions of the groups. */
  Map<String, Put> rowsAt(Map<String, Long> revisions, String prefix) {
    Map<String, Put> rows = new TreeMap<>();
    revisions.forEach((group, revision) ->
        byGroup
            .getOrDefault(group, new TreeMap<>())
            .headMap(revision, true)
            .values()
            .forEach(changes ->
                changes.forEach((key, state) -> {
                  if (!(state instanceof Put put)) {
                    rows.remove(key);
                  } else if (key.startsWith(prefix)) {
                    rows.put(key, put);
                  }
                })));
    return rows;
  }

  /** The changes of each key under a prefix, in order. */
  Map<String, List<State>> byKey(String prefix) {
    Map<String, List<State>> keys = new TreeMap<>();
    for (NavigableMap<Long, Map<String, State>> history : byGroup.values()) {
      for (Map<String, State> changes : history.values()) {
        changes.forEach((key, state) -> {
          if (key.startsWith(prefix)) {
            keys.computeIfAbsent(key, k -> new ArrayList<>()).add(state);
          }
        });
      }
    }
    return keys;
  }

  /** What each key under a prefix came to, without those that were deleted last. */
  Map<String, String> last(String prefix) {
    Map<String, String> last = new TreeMap<>();
    byKey(prefix)
        .forEach((key, states) -> {
          if (states.get(states.size() - 1) instanceof Put put) {
            last.put(key, put.value());
          }
        });
    return last;
  }
}
