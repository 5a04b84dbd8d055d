package io.quorate.client;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One state of a live map: a base that it shares with other states, and the changes since then. An
 * update copies only those changes, until they outnumber the square root of the base's size.
 * Immutable.
 */
final class LiveMapState {
  static final LiveMapState EMPTY = new LiveMapState(new TreeMap<>(), Map.of());

  private final NavigableMap<String, KeyValue> base;

  /** An empty value is a deletion. */
  private final Map<String, Optional<KeyValue>> overlay;

  private volatile @Nullable NavigableMap<String, KeyValue> snapshot;

  private LiveMapState(
      NavigableMap<String, KeyValue> base, Map<String, Optional<KeyValue>> overlay) {
    this.base = base;
    this.overlay = overlay;
  }

  @Nullable KeyValue get(String name) {
    Optional<KeyValue> changed = overlay.get(name);
    return changed == null ? base.get(name) : changed.orElse(null);
  }

  NavigableMap<String, KeyValue> snapshot() {
    NavigableMap<String, KeyValue> known = snapshot;
    if (known == null) {
      known = Collections.unmodifiableNavigableMap(overlay.isEmpty() ? base : merged(overlay));
      snapshot = known;
    }
    return known;
  }

  LiveMapState with(Map<String, Optional<KeyValue>> changes) {
    if (changes.isEmpty()) {
      return this;
    }
    Map<String, Optional<KeyValue>> all = new HashMap<>(overlay);
    all.putAll(changes);
    return all.size() > Math.sqrt(base.size())
        ? new LiveMapState(merged(all), Map.of())
        : new LiveMapState(base, all);
  }

  private NavigableMap<String, KeyValue> merged(Map<String, Optional<KeyValue>> changes) {
    NavigableMap<String, KeyValue> copy = new TreeMap<>(base);
    changes.forEach((name, change) ->
        change.ifPresentOrElse(put -> copy.put(name, put), () -> copy.remove(name)));
    return copy;
  }
}
