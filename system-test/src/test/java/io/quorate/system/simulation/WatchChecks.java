package io.quorate.system.simulation;

import io.quorate.model.watch.RevisionChanges;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.Entry;
import io.quorate.system.simulation.ReferenceState.Place;
import io.quorate.system.simulation.ReferenceState.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares a watcher's events with the reference model. Between its start and its last position,
 * the watcher must receive each revision that changed its keys once, complete and in order, and
 * nothing else. Each key's changes must also be in order across moves.
 */
final class WatchChecks {
  private WatchChecks() {}

  /** A key's change according to the log, with its previous value. */
  private record Fact(Row row, @Nullable Row before) {
    Fact withoutPreviousValue() {
      return before == null
          ? this
          : new Fact(
              row, new Row(before.key(), "", before.mod(), before.create(), before.version()));
    }
  }

  static void of(World world, Cluster cluster, SimulatedWatcher watcher) {
    for (SimulatedWatcher.Span span : watcher.spans()) {
      Map<String, Long> last = new HashMap<>();
      span.told().stream()
          .flatMap(transaction -> transaction.changes().stream())
          .forEach(change -> {
            Long before = last.put(ReferenceState.text(change.key()), change.revision());
            world.require(
                before == null || before < change.revision(),
                Invariant.WATCHES_TELL_THE_LOG,
                () -> watcher + " got revision " + change.revision() + " after " + before);
          });
      for (Map.Entry<String, Long> end : span.end().entrySet()) {
        String group = end.getKey();
        long start = span.start().getOrDefault(group, Long.MAX_VALUE);
        NavigableMap<Long, List<Fact>> facts = facts(cluster, watcher, group);
        forgetCompactedValues(
            facts, span, group, cluster.reference(group).state().hiddenBelow(watcher.tenantId()));
        List<String> wanted =
            start >= end.getValue()
                ? List.of()
                : shown(facts.subMap(start, false, end.getValue(), true), watcher.hasPrevious());
        List<String> told = told(span, group, watcher);
        world.require(
            wanted.equals(told),
            Invariant.WATCHES_TELL_THE_LOG,
            () ->
                "%s from %s to %s: in group %s\n%s\ninstead of\n%s"
                    .formatted(watcher, span.start(), span.end(), group, told, wanted));
      }
    }
  }

  /**
   * A change at the revision to which its tenant has compacted is delivered without the values that
   * it replaced. Such an event must say so.
   */
  private static void forgetCompactedValues(
      NavigableMap<Long, List<Fact>> facts,
      SimulatedWatcher.Span span,
      String group,
      long compacted) {
    for (RevisionChanges told : span.told()) {
      if (told.group().equals(group)
          && told.revision() <= compacted
          && told.changes().stream()
              .noneMatch(change -> change.previous() != null && change.hasPreviousValue())) {
        facts.computeIfPresent(
            told.revision(),
            (revision, all) -> all.stream().map(Fact::withoutPreviousValue).toList());
      }
    }
  }

  /** Whether the logs have no change after the last delivered one. */
  static boolean isWhole(Cluster cluster, SimulatedWatcher watcher, SimulatedWatcher.Span span) {
    return span.end().entrySet().stream()
        .allMatch(
            end -> facts(cluster, watcher, end.getKey()).tailMap(end.getValue(), false).isEmpty());
  }

  private static NavigableMap<Long, List<Fact>> facts(
      Cluster cluster, SimulatedWatcher watcher, String group) {
    NavigableMap<Long, List<Fact>> facts = new TreeMap<>();
    for (int shard = 0; shard < Catalog.SHARDS; shard++) {
      Place place = new Place(watcher.tenantId(), shard);

      for (List<Row> versions : cluster.reference(group).state().versions(place)) {
        Row before = null;
        for (Row row : versions) {
          if (watcher.covers(row.key()) && !cluster.reference(group).state().isByMove(row)) {
            facts
                .computeIfAbsent(row.mod(), revision -> new ArrayList<>())
                .add(new Fact(row, before));
          }
          before = row.value() == null ? null : row;
        }
      }
    }
    return facts;
  }

  private static List<String> shown(NavigableMap<Long, List<Fact>> facts, boolean withBefore) {
    List<String> shown = new ArrayList<>();
    facts.forEach((revision, ofRevision) -> {
      List<String> changes =
          ofRevision.stream()
              .map(fact ->
                  shown(
                      fact.row().key(),
                      fact.row().value() == null ? null : fact.row(),
                      withBefore,
                      fact.before()))
              .sorted()
              .toList();
      shown.add(revision + " " + changes);
    });
    return shown;
  }

  private static List<String> told(
      SimulatedWatcher.Span span, String group, SimulatedWatcher watcher) {
    List<String> shown = new ArrayList<>();
    for (RevisionChanges transaction : span.told()) {
      List<String> changes = new ArrayList<>();
      for (Change change : transaction.changes()) {
        String key = ReferenceState.text(change.key());
        changes.add(shown(key, row(change.put()), watcher.hasPrevious(), row(change.previous())));
      }
      if (transaction.group().equals(group) && !changes.isEmpty()) {
        changes.sort(null);
        shown.add(transaction.revision() + " " + changes);
      }
    }
    return shown;
  }

  private static @Nullable Row row(@Nullable Entry entry) {
    return entry == null
        ? null
        : new Row(
            ReferenceState.text(entry.key()),
            ReferenceState.text(entry.value()),
            entry.modRevision(),
            entry.createRevision(),
            entry.version());
  }

  private static String shown(
      String key, @Nullable Row row, boolean withBefore, @Nullable Row before) {
    return key + " " + row + (withBefore ? " before " + before : "");
  }
}
