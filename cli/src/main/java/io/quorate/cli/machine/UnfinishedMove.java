package io.quorate.cli.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Objects;
import java.util.Optional;

/**
 * The file {@code move.json}. It exists from the first change of a move until the cluster has
 * registered the new addresses, so that the next command or renewal continues it.
 */
record UnfinishedMove(int format, Machine machine) {
  private static final String FILE = "move.json";
  private static final int FORMAT = 1;

  UnfinishedMove {
    Objects.requireNonNull(machine);
  }

  /** The machine with its new addresses. */
  static Optional<Machine> read(MachineFiles files) throws IOException {
    return files.exists(FILE)
        ? Optional.of(
            VersionedJson.read(files.path(FILE), FORMAT, UnfinishedMove.class, "a machine's move")
                .machine())
        : Optional.empty();
  }

  static void begin(MachineFiles files, Machine to) throws IOException {
    files.writePrivate(FILE, VersionedJson.format(new UnfinishedMove(FORMAT, to)));
  }

  static void end(MachineFiles files) throws IOException {
    Files.deleteIfExists(files.path(FILE));
  }
}
