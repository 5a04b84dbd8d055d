package io.quorate.spring;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The properties of a folder at one time. Immutable.
 *
 * @param profileProperties those of the properties that override the application's profile files
 * @param warnings about keys that seem to be written for another format
 * @param isLoaded false for an optional folder that was unreadable
 */
record FolderState(
    Map<String, Object> properties,
    Map<String, Object> profileProperties,
    List<String> warnings,
    boolean isLoaded) {
  static final FolderState UNREADABLE = new FolderState(Map.of(), Map.of(), List.of(), false);

  Set<String> differencesFrom(FolderState other) {
    Set<String> names = new TreeSet<>(properties.keySet());
    names.addAll(other.properties.keySet());
    names.removeIf(name ->
        Objects.deepEquals(properties.get(name), other.properties.get(name))
            && profileProperties.containsKey(name) == other.profileProperties.containsKey(name));
    return names;
  }

  /** Omits the values, to keep them out of logs. */
  @Override
  public String toString() {
    return "FolderState" + properties.keySet();
  }
}
