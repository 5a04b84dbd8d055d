package io.quorate.system.checker.watch;

import io.quorate.system.workload.watch.KeyChange;
import io.quorate.system.workload.watch.KeyChange.Deleted;
import io.quorate.system.workload.watch.KeyChange.Put;
import io.quorate.system.workload.watch.KeyChange.State;
import io.quorate.system.workload.watch.WatchEvent;
import io.quorate.system.workload.watch.WatchHistory;
import io.quorate.system.workload.watch.WatchScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks each watch stream by itself: revisions ascend and occur once, each key's versions are
 * consecutive, and a previous value equals the one delivered before.
 *
 * <p>A key starts absent, or with the value that the watcher read after a gap.
 */
public final class StreamChecker {
  private final String prefix;

  /**
   * A checker for a load.
   *
   * @param prefix of the keys that nobody wrote before the watchers began
   */
  public StreamChecker(String prefix) {
    this.prefix = prefix;
  }

  /** Everything that is wrong with one watcher's stream. */
  public List<String> contradictions(WatchHistory told) {
    List<String> found = new ArrayList<>();
    told.spans().forEach(span -> judge(told.scope(), span, found));
    return found;
  }

  private void judge(WatchScope scope, WatchHistory.Span span, List<String> found) {
    Map<String, Long> last = new HashMap<>(span.start());
    Map<String, Set<Long>> seen = new HashMap<>();
    Map<String, State> states = new HashMap<>(span.base());
    for (WatchEvent event : span.events()) {
      boolean isNew =
          seen.computeIfAbsent(event.group(), g -> new HashSet<>()).add(event.revision());
      long before = last.getOrDefault(event.group(), 0L);
      if (!isNew) {
        found.add(scope + ": told twice: " + event);
      } else if (event.revision() <= before) {
        found.add(scope + ": told after revision " + before + ": " + event);
      } else {
        last.put(event.group(), event.revision());
      }
      if (isNew) {
        judge(scope, event, states, found);
      }
    }
  }

  private void judge(
      WatchScope scope, WatchEvent event, Map<String, State> states, List<String> found) {
    Set<String> keys = new HashSet<>();
    for (KeyChange change : event.changes()) {
      String key = change.key();
      if (!keys.add(key)) {
        found.add(scope + ": a key twice: " + event);
      }
      if (!scope.covers(key)) {
        found.add(scope + ": not watched: " + change);
      }
      if (change.state().modRevision() != event.revision()) {
        found.add(scope + ": of another revision than its event: " + event);
      }
      State before = states.put(key, change.state());
      boolean isKnown = before != null || key.startsWith(prefix);
      if (isKnown) {
        judgeStep(scope, before instanceof Put put ? put : null, change, found);
      }
    }
  }

  /** Checks a change against the key's last delivered state, which is null if it was absent. */
  private static void judgeStep(
      WatchScope scope, @Nullable Put before, KeyChange change, List<String> found) {
    if (change.state() instanceof Put put) {
      long version = before == null ? 1 : before.version() + 1;
      long created = before == null ? put.modRevision() : before.createRevision();
      if (put.version() != version || put.createRevision() != created) {
        found.add(scope + ": does not follow " + before + ": " + change);
      }
    } else if (change.state() instanceof Deleted && before == null) {
      found.add(scope + ": a delete of what is absent: " + change);
    }
    if (scope.previous() && !Objects.equals(before, change.before())) {
      found.add(scope + ": before it was " + before + ": " + change);
    }
  }
}
