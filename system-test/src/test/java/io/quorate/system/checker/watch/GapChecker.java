package io.quorate.system.checker.watch;

import io.quorate.system.workload.watch.KeyChange.Put;
import io.quorate.system.workload.watch.WatchHistory;
import io.quorate.system.workload.watch.WatchScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks the gaps of watchers. A gap is legal only where history was compacted, and the keys that a
 * watcher read after it must equal the merged history at the revisions of that read. So no change
 * is lost in a gap or delivered twice after it.
 *
 * <p>The check needs one watcher that received every event. That watcher decides what is compacted,
 * so it has no gap itself.
 */
final class GapChecker {
  private GapChecker() {}

  /**
   * Every contradiction.
   *
   * @param prefix of the load's keys
   * @param givenUp by group, the highest revision for which a compaction was requested
   */
  static List<String> contradictions(
      WatchHistory told, MergedHistory history, String prefix, Map<String, Long> givenUp) {
    List<String> found = new ArrayList<>();
    WatchHistory.Gap gap = null;
    for (WatchHistory.Span span : told.spans()) {
      if (gap != null) {
        judge(told.scope(), gap, givenUp, found);
        judge(told.scope(), gap, span, history.rowsAt(span.start(), prefix), found);
      }
      gap = span.gap();
    }
    return found;
  }

  private static void judge(
      WatchScope scope, WatchHistory.Gap gap, Map<String, Long> givenUp, List<String> found) {
    long end = gap.end().getOrDefault(gap.group(), Long.MAX_VALUE);
    if (gap.compactRevision() <= end) {
      found.add(scope + ": was told that history is gone which is there: " + gap);
    }
    if (gap.compactRevision() > givenUp.getOrDefault(gap.group(), 0L)) {
      found.add(scope + ": more history is gone than anybody gave up, " + givenUp + ": " + gap);
    }
  }

  private static void judge(
      WatchScope scope,
      WatchHistory.Gap gap,
      WatchHistory.Span span,
      Map<String, Put> expected,
      List<String> found) {
    gap.end()
        .forEach((group, end) -> {
          if (span.start().getOrDefault(group, 0L) < end) {
            found.add(scope + ": resync returned older data, " + span.start() + ": " + gap);
          }
        });
    Set<String> keys = new TreeSet<>(expected.keySet());
    keys.addAll(span.base().keySet());
    for (String key : keys) {
      Put read = span.base().get(key);
      if (scope.covers(key) && !Objects.equals(read, expected.get(key))) {
        found.add(
            "%s: in the resync at %s, %s is %s, all were told %s"
                .formatted(scope, span.start(), key, read, expected.get(key)));
      }
    }
  }
}
