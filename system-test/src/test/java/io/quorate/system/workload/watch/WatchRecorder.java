package io.quorate.system.workload.watch;

import io.quorate.system.workload.watch.KeyChange.Put;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Collects one watcher's events and its resume position. Thread-safe. */
final class WatchRecorder {
  private final WatchScope scope;
  private final List<WatchHistory.Span> ended = new ArrayList<>();
  private final Map<String, KeyChange.State> latest = new HashMap<>();
  private Map<String, Long> start = Map.of();
  private Map<String, Put> base = Map.of();
  private List<WatchEvent> events = new ArrayList<>();
  private String position = "";
  private boolean mustReread;

  WatchRecorder(WatchScope scope) {
    this.scope = scope;
  }

  WatchScope scope() {
    return scope;
  }

  /** The position to resume at; empty before the first event. */
  synchronized String position() {
    return position;
  }

  /** By group, the position that the watcher has reached. */
  synchronized Map<String, Long> revisions() {
    return position.isEmpty() ? Map.of() : revisions(position);
  }

  synchronized boolean hasBegun() {
    return !position.isEmpty();
  }

  /** Whether undelivered history was compacted, so that the keys must be read again. */
  synchronized boolean mustReread() {
    return mustReread;
  }

  /** There was nothing else up to here. */
  synchronized void progress(String id) {
    if (position.isEmpty()) {
      start = revisions(id);
    }
    position = id;
  }

  synchronized void add(WatchEvent event, String id) {
    if (position.isEmpty()) {
      throw new IllegalStateException("a change before the stream's beginning: " + event);
    }
    events.add(event);
    position = id;
    event.changes().forEach(change -> latest.put(change.key(), change.state()));
  }

  /** What comes next is gone. */
  synchronized void compacted(String group, long compactRevision) {
    WatchHistory.Gap gap = new WatchHistory.Gap(revisions(position), group, compactRevision);
    ended.add(new WatchHistory.Span(start, base, events, gap));
    events = new ArrayList<>();
    mustReread = true;
  }

  /** Records that the keys were read again. The next events must follow that read. */
  synchronized void reread(Resync read) {
    start = read.revisions();
    base = read.rows();
    position =
        new TreeMap<>(start)
            .entrySet().stream()
                .map(part -> part.getKey() + ":" + part.getValue())
                .collect(Collectors.joining(","));
    latest.clear();
    latest.putAll(base);
    mustReread = false;
  }

  /** Whether this is the last value that the watcher received for the key. */
  synchronized boolean isAt(String key, String value) {
    return !mustReread && latest.get(key) instanceof Put put && put.value().equals(value);
  }

  synchronized int size() {
    return events.size();
  }

  synchronized WatchHistory told() {
    List<WatchHistory.Span> spans = new ArrayList<>(ended);
    if (mustReread) {
      throw new IllegalStateException(scope + " was not told what came after " + position);
    }
    spans.add(new WatchHistory.Span(start, base, events, null));
    return new WatchHistory(scope, spans);
  }

  private static Map<String, Long> revisions(String id) {
    Map<String, Long> revisions = new HashMap<>();
    for (String part : id.split(",", -1)) {
      int colon = part.indexOf(':');
      revisions.put(part.substring(0, colon), Long.parseLong(part.substring(colon + 1)));
    }
    return revisions;
  }
}
