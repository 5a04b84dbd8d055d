package io.quorate.model.secret;

import io.quorate.proto.file.LiveFile;
import io.quorate.proto.file.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The source of a process's master keys: a file, which is reloaded when it changes, or a fixed
 * configuration value. Without keys, the catalog stores secrets in plaintext.
 *
 * <p>A file that adds or reorders keys takes effect at once. One that drops a key does not, until
 * that key is {@link #release released}. Thread-safe.
 */
public final class MasterKeySource {
  public static final MasterKeySource NONE = new MasterKeySource("none", null, null);

  private final String origin;
  private final @Nullable LiveFile<MasterKeys> file;
  private @Nullable MasterKeys keys;

  private MasterKeySource(
      String origin, @Nullable LiveFile<MasterKeys> file, @Nullable MasterKeys keys) {
    this.origin = origin;
    this.file = file;
    this.keys = keys;
  }

  /**
   * Loads the keys from a file.
   *
   * @throws RuntimeException if it has no valid keys; on a later reload, an invalid file is ignored
   */
  public static MasterKeySource file(Path file) {
    LiveFile<MasterKeys> live = LiveFile.open(file, MasterKeySource::parse);
    return new MasterKeySource(file.toString(), live, live.get());
  }

  private static MasterKeys parse(byte[] content) {
    try {
      return MasterKeys.parse(TextFile.decode("", content));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Parses the keys from a string.
   *
   * @throws SealedException if they are invalid
   */
  public static MasterKeySource text(String text) {
    return new MasterKeySource("given", null, MasterKeys.parse(text));
  }

  /** The keys of a node, which does not start without them. */
  public MasterKeys require() {
    return keys().orElseThrow(() -> new IllegalStateException("no master key is configured"));
  }

  public synchronized Optional<MasterKeys> keys() {
    release(List.of());
    return Optional.ofNullable(keys);
  }

  /** Applies the file, unless it drops other keys than these. */
  public synchronized void release(List<String> keyIds) {
    if (file != null && keys != null) {
      MasterKeys offered = file.get();
      if (keyIds.containsAll(without(keys.keyIds(), offered.keyIds()))) {
        keys = offered;
      }
    }
  }

  /** The ids of the keys that a restart would load. */
  public List<String> offeredKeyIds() {
    return file == null ? keyIds() : file.get().keyIds();
  }

  /** The ids of the keys that are in use, although the file lacks them. */
  public synchronized List<String> dropped() {
    return without(keyIds(), offeredKeyIds());
  }

  private static List<String> without(List<String> keyIds, List<String> others) {
    return keyIds.stream().filter(keyId -> !others.contains(keyId)).toList();
  }

  /** Why the file can't be read or parsed; empty if it can, or if there is none. */
  public Optional<String> failure() {
    return file == null ? Optional.empty() : file.failure();
  }

  /** Reads the file again, even if its time has not changed. */
  public void refresh() {
    if (file != null) {
      file.invalidate();
    }
  }

  /** The ids of the current keys. The first one encrypts. */
  public List<String> keyIds() {
    return keys().map(MasterKeys::keyIds).orElse(List.of());
  }

  @Override
  public String toString() {
    return origin;
  }
}
