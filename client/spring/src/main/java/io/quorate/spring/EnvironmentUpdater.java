package io.quorate.spring;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.MutablePropertySources;

/**
 * Keeps the imported folders current while the context runs. Changes and their listeners run one at
 * a time, under this object's monitor. Health checks and the shutdown don't take it.
 */
final class EnvironmentUpdater implements SmartLifecycle {
  private static final Logger log = LoggerFactory.getLogger(EnvironmentUpdater.class);

  private final ApplicationContext context;
  private final MutablePropertySources sources;
  private final Map<String, FolderPropertySource> states = new ConcurrentHashMap<>();
  private final Map<String, FolderWatch> watches = new ConcurrentHashMap<>();
  private volatile boolean isRunning;

  EnvironmentUpdater(ConfigurableApplicationContext context) {
    this.context = context;
    sources = context.getEnvironment().getPropertySources();
    for (var source : sources) {
      if (source instanceof FolderPropertySource state) {
        states.put(state.folder().prefix(), state);
      }
    }
  }

  @Override
  public void start() {
    isRunning = true;
    states.forEach(
        (prefix, state) -> {
          if (state.folder().isWatched()) {
            FolderWatch watch = new FolderWatch(state.folder(), this::apply);
            watches.put(prefix, watch);
            watch.start();
          }
        });
  }

  @Override
  public void stop() {
    isRunning = false;
    watches.values().forEach(FolderWatch::close);
    watches.clear();
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  private synchronized void apply(FolderPropertySource next) {
    if (!isRunning) {
      return;
    }
    String prefix = next.folder().prefix();
    sources.replace(next.getName(), next);
    Set<String> keys = next.differencesFrom(Objects.requireNonNull(states.put(prefix, next)));
    if (!keys.isEmpty()) {
      log.info("configuration changed prefix={} properties={}", prefix, keys.size());
      try {
        context.publishEvent(new QuorateConfigChangedEvent(context, prefix, keys));
      } catch (Throwable e) {
        log.error("listener of a configuration change failed prefix={}", prefix, e);
      }
    }
  }

  /**
   * Corrects a reload by Spring Cloud, which can be older than the watch, or empty during an
   * outage.
   */
  synchronized void afterReload() {
    states.forEach(
        (prefix, state) -> {
          if (sources.get(state.getName()) instanceof FolderPropertySource reloaded) {
            if (reloaded.isLoaded() && !state.folder().isWatched()) {
              states.put(prefix, reloaded);
            } else {
              sources.replace(state.getName(), state);
            }
          }
        });
  }

  Optional<String> firstPrefix() {
    return states.keySet().stream().min(String::compareTo);
  }

  /** Returns the prefixes of the folders that are not current, each with the reason. */
  Map<String, String> problems() {
    Map<String, String> problems = new TreeMap<>();
    states.forEach(
        (prefix, state) -> {
          if (!state.isLoaded()) {
            problems.put(prefix, "not loaded");
          }
        });
    watches.forEach((prefix, watch) -> watch.problem().ifPresent(why -> problems.put(prefix, why)));
    return problems;
  }
}
