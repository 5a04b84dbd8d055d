package io.quorate.spring;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** New states for some folders. Both maps have the same folders. */
record ConfigChange(Map<ConfigFolder, FolderState> before, Map<ConfigFolder, FolderState> after) {
  private static final ThreadLocal<Map<ConfigFolder, FolderState>> PREVIEW = new ThreadLocal<>();

  /** Returns the state that the calling thread sees. */
  static FolderState visibleState(ConfigFolder folder) {
    var previewed = PREVIEW.get();
    return previewed == null ? folder.state() : previewed.getOrDefault(folder, folder.state());
  }

  /** Runs an action that sees the changed environment, while other threads don't. */
  <T> T preview(Supplier<T> action) {
    PREVIEW.set(after);
    try {
      return action.get();
    } finally {
      PREVIEW.remove();
    }
  }

  void commit() {
    after.forEach(ConfigFolder::show);
  }

  ConfigChange reversed() {
    return new ConfigChange(after, before);
  }

  Set<String> keys(ConfigFolder folder) {
    return Objects.requireNonNull(after.get(folder))
        .differencesFrom(Objects.requireNonNull(before.get(folder)));
  }

  Set<String> keys() {
    Set<String> keys = new TreeSet<>();
    after.keySet().forEach(folder -> keys.addAll(keys(folder)));
    return keys;
  }

  /** Includes the properties that become empty, since Spring binds an empty number as nothing. */
  List<String> removedKeys() {
    return after.entrySet().stream()
        .flatMap(next ->
            keys(next.getKey()).stream()
                .filter(key -> next.getValue().properties().getOrDefault(key, "").equals("")))
        .toList();
  }
}
