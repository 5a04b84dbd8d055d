package io.quorate.runtime.settings;

import io.quorate.internal.v1.SettingsReport;
import io.quorate.internal.v1.SettingsReport.Change;
import io.quorate.internal.v1.SettingsRequest;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.config.ConfigException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A server's configuration in force, and its reloads.
 *
 * <p>A reload validates the whole file as a start does, and then replaces all reloadable values at
 * once. The other values stay, and are reported as needing a restart. Thread-safe; checks and
 * reloads block.
 */
public final class LiveConfig<T extends Reloadable<T>> implements Supplier<T> {
  private static final Logger LOG = LoggerFactory.getLogger(LiveConfig.class);

  /** Keeps threads from piling up behind a reload that waits for a disk or a key command. */
  private static final long LOCK_WAIT_SECONDS = 15;

  private record Loaded<T>(
      T config,
      Map<String, Setting.Value> values,
      Map<String, String> logLevels,
      Map<String, MasterKeySource> printedKeys) {}

  /** Reads the file. The check's errors get their line, like those of the parser. */
  private interface Source<T> {
    Loaded<T> load(Map<String, MasterKeySource> printedKeys, Consumer<T> check);
  }

  private final Source<T> source;
  private final List<Consumer<T>> checks = new CopyOnWriteArrayList<>();
  private final List<Consumer<T>> listeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> afterReload = new CopyOnWriteArrayList<>();
  private final LogLevels logLevels = new LogLevels();
  private final ReentrantLock lock = new ReentrantLock();

  private volatile Loaded<T> running;
  private volatile List<Change> needsRestart = List.of();
  private volatile String rejection = "";
  private volatile Supplier<String> keyFileRejection = () -> "";

  private LiveConfig(Source<T> source) {
    this.source = source;
    this.running = source.load(new HashMap<>(), config -> {});
    logLevels.apply(running.logLevels());
  }

  /** Loads a file as {@link Settings#read} does, and applies its log levels. */
  public static <T extends Reloadable<T>> LiveConfig<T> open(
      Path path,
      Map<String, String> environment,
      List<Setting> schema,
      Function<Settings, T> type) {
    SettingsFile file = new SettingsFile(path, environment, schema);
    return new LiveConfig<T>((keys, check) ->
        file.read(
            keys,
            settings -> {
              Loaded<T> loaded =
                  new Loaded<>(
                      type.apply(settings), settings.effective(), LogLevels.read(settings), keys);
              check.accept(loaded.config());
              return loaded;
            }));
  }

  /** A configuration without a file, in which a reload finds no change. */
  public static <T extends Reloadable<T>> LiveConfig<T> fixed(T config) {
    return new LiveConfig<T>((keys, check) -> new Loaded<>(config, Map.of(), Map.of(), keys));
  }

  @Override
  public T get() {
    return running.config();
  }

  /** Adds a check of a new configuration, which rejects it with a {@link ConfigException}. */
  public void beforeReload(Consumer<T> check) {
    checks.add(check);
  }

  /** Adds a listener for changes. It must not fail, since the change is already in force. */
  public void onReload(Consumer<T> listener) {
    listeners.add(listener);
  }

  /** Adds an action that follows each accepted reload, also one without a change. */
  void afterReload(Runnable action) {
    afterReload.add(action);
  }

  /** Adds why a key file is rejected, or else an empty text, to {@link #rejection}. */
  void alsoReject(Supplier<String> reason) {
    keyFileRejection = reason;
  }

  /** Why the last reload has rejected the file, or why a key file is rejected; otherwise empty. */
  public String rejection() {
    String reason = rejection;
    return reason.isEmpty() ? keyFileRejection.get() : reason;
  }

  public SettingsReport handle(SettingsRequest.Action action) {
    return switch (action) {
      case SHOW -> report(rejection());
      case CHECK -> exclusively(false);
      case RELOAD -> exclusively(true);
      case UNRECOGNIZED -> report("this server's release does not know the requested action");
    };
  }

  private SettingsReport report(String reason) {
    return inForce().addAllNeedsRestart(needsRestart).setRejection(reason).build();
  }

  private SettingsReport.Builder inForce() {
    Loaded<T> now = running;
    SettingsReport.Builder report =
        SettingsReport.newBuilder().putAllSettings(now.config().settings());
    now.values()
        .forEach((key, value) ->
            report.putDefinitions(
                key,
                SettingsReport.Definition.newBuilder()
                    .setInitial(value.setting().initial())
                    .setReloadable(value.setting().isReloadable())
                    .setMeaning(value.setting().meaning())
                    .build()));
    return report;
  }

  private SettingsReport exclusively(boolean applies) {
    try {
      if (!lock.tryLock(LOCK_WAIT_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("settings not reloaded, an earlier reload is still running");
        return report("an earlier reload is still running; retry later");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return report("the server is stopping");
    }
    try {
      return reload(applies);
    } catch (ConfigException e) {
      String reason = String.valueOf(e.getMessage());
      if (applies) {
        rejection = reason;
        LOG.error("settings not reloaded, keeping the current ones error={}", reason);
      }
      return report(reason);
    } finally {
      lock.unlock();
    }
  }

  private void check(T next) {
    T effective = get().reloadedFrom(next, next.settings());
    checks.forEach(check -> check.accept(effective));
  }

  private SettingsReport reload(boolean applies) {
    Loaded<T> next = source.load(new HashMap<>(running.printedKeys()), this::check);
    SettingsChanges changes = SettingsChanges.between(running.values(), next.values());
    if (applies) {
      needsRestart = changes.needsRestart();
      rejection = "";
      if (!changes.applied().isEmpty()) {
        T config = get().reloadedFrom(next.config(), Settings.masked(changes.inForce()));
        running = new Loaded<>(config, changes.inForce(), next.logLevels(), next.printedKeys());
        logLevels.apply(next.logLevels());
        listeners.forEach(listener -> listener.accept(config));
      }
      afterReload.forEach(Runnable::run);
      LOG.atLevel(needsRestart.isEmpty() ? Level.INFO : Level.WARN)
          .log("settings reloaded {}", changes);
    }
    return inForce()
        .addAllApplied(changes.applied())
        .addAllNeedsRestart(changes.needsRestart())
        .build();
  }
}
