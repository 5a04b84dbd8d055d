package io.quorate.spring;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.core.env.MapPropertySource;

/**
 * One state of a folder. Immutable: a change replaces the source, which also invalidates Spring's
 * caches.
 */
final class FolderPropertySource extends MapPropertySource {
  private final ConfigFolder folder;
  private final boolean isLoaded;

  FolderPropertySource(ConfigFolder folder, Map<String, Object> properties, boolean isLoaded) {
    super(FolderResolver.SCHEME + folder.prefix(), Collections.unmodifiableMap(properties));
    this.folder = folder;
    this.isLoaded = isLoaded;
  }

  ConfigFolder folder() {
    return folder;
  }

  /** False for the empty source that keeps the place of an optional folder that was unreadable. */
  boolean isLoaded() {
    return isLoaded;
  }

  Set<String> differencesFrom(FolderPropertySource other) {
    Set<String> names = new TreeSet<>(source.keySet());
    names.addAll(other.source.keySet());
    names.removeIf(
        property -> Objects.deepEquals(getProperty(property), other.getProperty(property)));
    return names;
  }

  /** The inherited method prints the values if debug logging is on. */
  @Override
  public String toString() {
    return getName();
  }
}
