package io.quorate.proto.secret;

import io.quorate.proto.file.LiveFile;
import io.quorate.proto.file.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The source of a process's master keys: a file, which is reloaded when it changes, or a fixed
 * configuration value. Without keys, the catalog stores secrets in plaintext. Thread-safe.
 */
public final class MasterKeySource {
  public static final MasterKeySource NONE = new MasterKeySource("none", null);

  private final String origin;
  private final @Nullable Supplier<MasterKeys> keys;

  private MasterKeySource(String origin, @Nullable Supplier<MasterKeys> keys) {
    this.origin = origin;
    this.keys = keys;
  }

  /**
   * Loads the keys from a file.
   *
   * @throws RuntimeException if it has no valid keys; on a later reload, an invalid file is ignored
   */
  public static MasterKeySource file(Path file) {
    return new MasterKeySource(file.toString(), LiveFile.open(file, MasterKeySource::parse));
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
    MasterKeys keys = MasterKeys.parse(text);
    return new MasterKeySource("given", () -> keys);
  }

  public Optional<MasterKeys> keys() {
    return Optional.ofNullable(keys).map(Supplier::get);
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
