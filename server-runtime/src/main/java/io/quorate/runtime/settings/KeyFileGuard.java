package io.quorate.runtime.settings;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.config.ConfigException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a server forget the keys that have left its key files, once nothing needs them. Until then
 * the server keeps all its previous keys, and reports the file as rejected, because a restart would
 * lose them. Thread-safe. {@link #tick} only looks at the files, and the other methods block.
 */
public final class KeyFileGuard {
  private static final Logger LOG = LoggerFactory.getLogger(KeyFileGuard.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Something that is encrypted with the keys of a source. */
  public interface Need {
    /**
     * Describes one of these keys that is needed, as in "key K, which backup B needs".
     *
     * @throws ConfigException if that can't be found out now
     */
    Optional<String> among(List<String> keyIds);
  }

  private record Use(Supplier<MasterKeySource> source, Need need) {}

  private final List<Use> uses = new CopyOnWriteArrayList<>();

  /** Its thread exists only while a file has a problem. */
  private final Executor thread =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.MINUTES,
          new ArrayBlockingQueue<>(1),
          new DefaultThreadFactory("key-files", true),
          new ThreadPoolExecutor.DiscardPolicy());

  private volatile String problem = "";
  private volatile long reviewedNanos = System.nanoTime();

  /**
   * Guards a server's master keys, which the catalog's signing keys need.
   *
   * @param catalog empty until the server has one
   */
  public KeyFileGuard(
      LiveConfig<?> config, MasterKeySource masterKeys, Supplier<Optional<CatalogView>> catalog) {
    Need need = keyIds -> neededBySigningKeys(catalog.get(), keyIds);
    add(() -> masterKeys, need);
    config.alsoReject(() -> problem);
    config.afterReload(this::review);
    config.beforeReload(next -> {
      masterKeys.refresh();
      requireUnneeded(masterKeys, masterKeys.dropped(), need);
    });
  }

  /** Adds a use of keys. Its owner checks reloads, which can also change where the keys are. */
  public void add(Supplier<MasterKeySource> source, Need need) {
    uses.add(new Use(source, need));
  }

  private static Optional<String> neededBySigningKeys(
      Optional<CatalogView> catalog, List<String> keyIds) {
    return catalog
        .orElseThrow(() ->
            ConfigException.unavailable(
                "the server has no catalog yet, whose signing keys may need them", null))
        .getSigningKeysList()
        .stream()
        .flatMap(key -> MasterKeys.keyIdOf(key.getSealedPrivateKey().toByteArray()).stream())
        .filter(keyIds::contains)
        .findFirst()
        .map("key %s, which the signing keys need"::formatted);
  }

  /** Starts a review in the background, if a file calls for one. */
  public void tick() {
    boolean isDue =
        problem.isEmpty()
            ? uses.stream()
                .map(use -> use.source().get())
                .anyMatch(source -> !source.dropped().isEmpty() || source.failure().isPresent())
            : System.nanoTime() - reviewedNanos >= RETRY_NANOS;
    if (isDue) {
      thread.execute(this::review);
    }
  }

  /** Reads the files, and releases the keys that they lack and nothing needs. */
  synchronized void review() {
    List<String> problems =
        uses.stream()
            .map(use -> use.source().get())
            .distinct()
            .flatMap(source -> review(source).stream())
            .toList();
    String found = String.join(". ", problems);
    if (!found.isEmpty() && !found.equals(problem)) {
      LOG.error("key file rejected, keeping the current keys error={}", found);
    }
    problem = found;
    reviewedNanos = System.nanoTime();
  }

  private Optional<String> review(MasterKeySource source) {
    source.refresh();
    Optional<String> failure = source.failure();
    if (failure.isPresent()) {
      return Optional.of(
          "%s can't be used (%s). Repair it before a restart, which would lose its keys"
              .formatted(source, failure.get()));
    }
    List<String> dropped = source.dropped();
    try {
      for (Use use : uses) {
        if (use.source().get().equals(source)) {
          requireUnneeded(source, dropped, use.need());
        }
      }
    } catch (ConfigException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
    source.release(dropped);
    return Optional.empty();
  }

  private static void requireUnneeded(MasterKeySource source, List<String> dropped, Need need) {
    Optional<String> needed;
    try {
      needed = dropped.isEmpty() ? Optional.empty() : need.among(dropped);
    } catch (ConfigException e) {
      throw ConfigException.unavailable(
          "%s lacks the keys %s, which the server keeps until a restart, because %s"
              .formatted(source, String.join(", ", dropped), e.getMessage()),
          e);
    }
    if (needed.isPresent()) {
      throw lacks(source.toString(), needed.get());
    }
  }

  /** The error for keys that lack one which a {@link Need} has described. */
  public static ConfigException lacks(String where, String needed) {
    return new ConfigException(
        "%s lacks the %s. Put that key back on a further line; the server keeps it only until a restart"
            .formatted(where, needed));
  }
}
