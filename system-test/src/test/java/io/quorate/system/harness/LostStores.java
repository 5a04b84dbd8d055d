package io.quorate.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Makes killed nodes rebuild their stores from snapshots and the log, as after damage. */
public final class LostStores {
  private LostStores() {}

  /** Deletes the stores' checkpoints in a directory, which no running process may use. */
  public static void simulate(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path manifest : files.filter(file -> file.endsWith("checkpoint")).toList()) {
        Files.delete(manifest);
      }
    }
  }
}
