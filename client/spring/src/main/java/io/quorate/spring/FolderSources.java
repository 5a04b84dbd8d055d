package io.quorate.spring;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** The environment's sources of imported folders, which may be wrapped. Not thread-safe. */
final class FolderSources {
  private final MutablePropertySources environment;
  private final List<PropertySource<?>> sources = new ArrayList<>();

  FolderSources(MutablePropertySources environment) {
    this.environment = environment;
    environment.stream()
        .filter(source -> source.getName().startsWith(FolderResolver.SCHEME))
        .forEach(sources::add);
  }

  List<ConfigFolder> folders() {
    return sources.stream()
        .map(PropertySource::getSource)
        .filter(ConfigFolder.class::isInstance)
        .map(ConfigFolder.class::cast)
        .distinct()
        .toList();
  }

  /** Returns the prefixes whose sources another library has replaced with its own. */
  List<String> detachedPrefixes() {
    return sources.stream()
        .filter(source -> !(source.getSource() instanceof ConfigFolder))
        .map(source -> source.getName().substring(FolderResolver.SCHEME.length()))
        .toList();
  }

  /** Spring caches every name that a source has ever had, until the source is replaced. */
  void evictCachedNames() {
    for (var source : sources) {
      if (environment.get(source.getName()) instanceof FolderPropertySource unwrapped) {
        environment.replace(source.getName(), unwrapped.copy());
      }
    }
  }

  /** Puts back the sources that a reload has replaced, and returns the states that it has read. */
  Map<ConfigFolder, FolderState> restore() {
    Map<ConfigFolder, FolderState> states = new HashMap<>();
    for (var source : sources) {
      var current = environment.get(source.getName());
      if (current != null
          && current.getSource() instanceof ConfigFolder reloaded
          && source.getSource() instanceof ConfigFolder folder
          && !reloaded.equals(folder)) {
        environment.replace(source.getName(), source);
        states.put(folder, reloaded.state());
      }
    }
    return states;
  }
}
