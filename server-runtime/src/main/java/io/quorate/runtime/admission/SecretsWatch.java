package io.quorate.runtime.admission;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.LoadedSecrets;
import io.quorate.internal.v1.SecretsRecord;
import io.quorate.internal.v1.SecretsStage;
import io.quorate.model.machine.SecretsStages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A server's part in the replacement of the secrets. It can't write its own files, so it triggers
 * {@code quorate machine renew} through a file that a systemd path unit watches. In another file,
 * it reports what it has loaded. Both are in its runtime directory. Thread-safe; it blocks.
 */
public final class SecretsWatch {
  public static final String TRIGGER = "quorate-renew";
  public static final String REPORT = "quorate-secrets";

  /** The unit misses a trigger while it runs, and a run can fail. */
  private static final long FIRST_RETRY_MS = 5_000;

  private static final long LAST_RETRY_MS = 60_000;

  private final Path directory;
  private final Supplier<String> machine;
  private final Supplier<LoadedSecrets.Builder> loaded;
  private final LongSupplier monotonicMs;

  // Guarded by this.
  private @Nullable LoadedSecrets reported;
  private @Nullable SecretsStage triggered;
  private long triggeredAtMs;
  private long retryMs;

  SecretsWatch(
      Path directory,
      Supplier<String> machine,
      Supplier<LoadedSecrets.Builder> loaded,
      LongSupplier monotonicMs) {
    this.directory = directory;
    this.machine = machine;
    this.loaded = loaded;
    this.monotonicMs = monotonicMs;
  }

  /** Returns empty unless systemd has given this process a runtime directory. */
  public static Optional<SecretsWatch> ofProcess(
      Supplier<String> machine, Supplier<LoadedSecrets.Builder> loaded) {
    return Optional.ofNullable(System.getenv("RUNTIME_DIRECTORY"))
        .map(directories -> Path.of(directories.split(":", 2)[0]))
        .map(path -> new SecretsWatch(path, machine, loaded, () -> System.nanoTime() / 1_000_000));
  }

  /** Call it every second, with the catalog if the server has one. */
  public synchronized void tick(Optional<CatalogView> view) {
    SecretsRecord record =
        view.map(known -> known.getCluster().getSecrets())
            .orElse(SecretsRecord.getDefaultInstance());
    try {
      report(
          loaded
              .get()
              .setGeneration(record.getStage().getGeneration())
              .setSignerPin(record.getSignerPin())
              .build());
      if (record.getPendingList().contains(machine.get())) {
        trigger(record.getStage());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(directory + " can't be written", e);
    }
  }

  private void report(LoadedSecrets now) throws IOException {
    if (!now.equals(reported)) {
      Path staged = Files.write(directory.resolve(REPORT + ".tmp"), now.toByteArray());
      Files.move(staged, directory.resolve(REPORT), StandardCopyOption.ATOMIC_MOVE);
      reported = now;
    }
  }

  private void trigger(SecretsStage stage) throws IOException {
    long nowMs = monotonicMs.getAsLong();
    boolean isRetry = stage.equals(triggered);
    if (!isRetry || nowMs - triggeredAtMs >= retryMs) {
      Files.writeString(directory.resolve(TRIGGER), SecretsStages.activity(stage) + "\n");
      retryMs = isRetry ? Math.min(2 * retryMs, LAST_RETRY_MS) : FIRST_RETRY_MS;
      triggered = stage;
      triggeredAtMs = nowMs;
    }
  }
}
