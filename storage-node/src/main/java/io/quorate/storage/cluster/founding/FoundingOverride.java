package io.quorate.storage.cluster.founding;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.file.UncheckedIo;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;

/**
 * An operator's permission to found a cluster despite a {@link FoundingMarker}: the file {@code
 * found-without}. Each line names an initial node that need not reply. It is in the data directory
 * and not in the configuration, so it does not apply again when that directory is lost. Methods
 * block.
 */
public record FoundingOverride(Path dataDir) {

  /** Replaces the permission. A node that is running reads it at its next poll. */
  public void write(Collection<String> nodeIds) {
    ByteBuffer lines = ByteBuffer.wrap(String.join("\n", nodeIds).getBytes(UTF_8));
    UncheckedIo.run(file() + " can't be written", () -> DurableFiles.replace(file(), lines));
  }

  boolean exists() {
    return Files.exists(file());
  }

  Set<String> read() {
    return exists()
        ? Set.copyOf(UncheckedIo.get(file() + " can't be read", () -> Files.readAllLines(file())))
        : Set.of();
  }

  void delete() {
    UncheckedIo.run(file() + " can't be deleted", () -> Files.deleteIfExists(file()));
  }

  private Path file() {
    return dataDir.resolve("found-without");
  }
}
