package io.quorate.spring;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Keeps the imported folders current while the context runs. Changes and their listeners run one at
 * a time, under this object's monitor. Health checks and the shutdown don't take it.
 */
final class EnvironmentUpdater implements SmartLifecycle {
  private static final Logger log = LoggerFactory.getLogger(EnvironmentUpdater.class);

  private final ApplicationContext context;
  private final ChangeApplier applier;
  private final FolderSources sources;
  private final Map<ConfigFolder, FolderState> applied = new ConcurrentHashMap<>();

  /** The newest state of each folder, if it is not applied. */
  private final Map<ConfigFolder, FolderState> pending = new LinkedHashMap<>();

  private final Map<String, String> rejections = new ConcurrentHashMap<>();
  private final Map<String, FolderWatch> watches = new ConcurrentHashMap<>();
  private volatile boolean isRunning;

  EnvironmentUpdater(ConfigurableApplicationContext context, ChangeApplier applier) {
    this.context = context;
    this.applier = applier;
    sources = new FolderSources(context.getEnvironment().getPropertySources());
    sources.folders().forEach(folder -> applied.put(folder, folder.state()));
    sources
        .detachedPrefixes()
        .forEach(prefix -> reject(prefix, "another library has replaced the property source"));
    for (String prefix : prefixesWithOtherConnection()) {
      log.warn(
          "import has another URL or token than the application; repeat it in the file that sets them prefix={}",
          prefix);
    }
  }

  List<String> prefixesWithOtherConnection() {
    Binder binder = Binder.get(context.getEnvironment());
    return applied.keySet().stream()
        .filter(folder -> !folder.settings().hasConnectionOf(QuorateProperties.bind(binder)))
        .map(ConfigFolder::prefix)
        .toList();
  }

  @Override
  public void start() {
    isRunning = true;
    for (ConfigFolder folder : applied.keySet()) {
      if (folder.isWatched()) {
        FolderWatch watch = new FolderWatch(folder, state -> offer(Map.of(folder, state)));
        watches.put(folder.prefix(), watch);
        watch.start();
      }
    }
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

  /** A rejected state is tried again, because it may need a property of another folder. */
  private synchronized void offer(Map<ConfigFolder, FolderState> states) {
    if (!isRunning) {
      return;
    }
    pending.putAll(states);
    boolean hasDifferences = !changeTo(states).keys().isEmpty();
    if (apply(states)) {
      if (hasDifferences) {
        applyEachPending();
      }
    } else if (states.size() > 1) {
      applyEachPending();
    } else if (pending.size() > 1) {
      // The folders of one transaction may be valid only together.
      apply(Map.copyOf(pending));
    }
  }

  private void applyEachPending() {
    for (ConfigFolder folder : List.copyOf(pending.keySet())) {
      // A listener can have applied it through a reload.
      FolderState state = pending.get(folder);
      if (state != null) {
        apply(Map.of(folder, state));
      }
    }
  }

  private ConfigChange changeTo(Map<ConfigFolder, FolderState> states) {
    Map<ConfigFolder, FolderState> before = new HashMap<>(applied);
    before.keySet().retainAll(states.keySet());
    return new ConfigChange(before, states);
  }

  private boolean apply(Map<ConfigFolder, FolderState> states) {
    ConfigChange change = changeTo(states);
    try {
      if (change.keys().isEmpty()) {
        change.commit();
      } else {
        applier.apply(change);
      }
    } catch (RejectedChangeException e) {
      if (states.size() == 1) {
        reject(states.keySet().iterator().next().prefix(), String.valueOf(e.getMessage()));
      }
      return false;
    } finally {
      sources.evictCachedNames();
    }
    states.forEach(this::accept);
    states.keySet().forEach(folder -> publish(folder.prefix(), change.keys(folder)));
    return true;
  }

  private void accept(ConfigFolder folder, FolderState state) {
    FolderState previous = Objects.requireNonNull(applied.put(folder, state));
    pending.remove(folder);
    rejections.remove(folder.prefix());
    state.warnings().stream()
        .filter(warning -> !previous.warnings().contains(warning))
        .forEach(log::warn);
  }

  private void reject(String prefix, String reason) {
    if (!reason.equals(rejections.put(prefix, reason))) {
      log.warn(
          "configuration is not current, keeping its properties prefix={} error={}",
          prefix,
          reason);
    }
  }

  private void publish(String prefix, Set<String> keys) {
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
   * Corrects a reload by Spring Cloud, which can be invalid, older than the watch, or empty during
   * an outage.
   */
  synchronized void afterReload() {
    Map<ConfigFolder, FolderState> reloaded = sources.restore();
    reloaded.entrySet().removeIf(read -> read.getKey().isWatched() || !read.getValue().isLoaded());
    if (!reloaded.isEmpty()) {
      offer(reloaded);
    }
  }

  Optional<String> firstPrefix() {
    return applied.keySet().stream().map(ConfigFolder::prefix).min(String::compareTo);
  }

  /** Returns why folders, by their prefixes, or beans are not current. */
  Map<String, String> problems() {
    Map<String, String> problems = new TreeMap<>();
    applied.forEach((folder, state) -> {
      if (!state.isLoaded()) {
        problems.put(folder.prefix(), "not loaded");
      }
    });
    problems.putAll(rejections);
    Set<String> failures = applier.lastingFailures();
    if (!failures.isEmpty()) {
      problems.put("beans", String.join(", ", failures));
    }
    watches.forEach((prefix, watch) -> watch.problem().ifPresent(why -> problems.put(prefix, why)));
    return problems;
  }
}
