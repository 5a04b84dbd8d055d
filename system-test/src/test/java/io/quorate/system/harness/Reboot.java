package io.quorate.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Makes killed nodes start as after a reboot of their machine. A node uses its undo logs only in
 * the boot that wrote them, and without them it rebuilds its stores from snapshots and the log.
 */
public final class Reboot {
  private Reboot() {}

  /** Deletes the undo logs in a directory, which no running process may use. */
  public static void simulate(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path undoLog : files.filter(file -> file.endsWith("undo")).toList()) {
        Files.delete(undoLog);
      }
    }
  }
}
