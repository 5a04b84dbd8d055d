package io.quorate.cli.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A process's line in Linux's /proc. Unlike its executable and its environment, every user can read
 * it.
 *
 * @param isZombie whether all its threads have exited
 * @param startTicks since the boot
 */
record ProcessStatus(boolean isZombie, long parent, long session, long startTicks) {
  /** Empty if the process is gone, or this is not Linux. */
  static Optional<ProcessStatus> of(long pid) {
    // The name, in parentheses, can have any character.
    return read(pid, "stat")
        .filter(line -> line.contains(") "))
        .map(line -> line.substring(line.lastIndexOf(") ") + 2).split(" ", -1))
        .map(fields ->
            new ProcessStatus(
                fields[0].equals("Z") && Long.parseLong(fields[17]) <= 1,
                Long.parseLong(fields[1]),
                Long.parseLong(fields[3]),
                Long.parseLong(fields[19])));
  }

  static boolean hasVariable(long pid, String entry) {
    return read(pid, "environ")
        .filter(all -> ('\0' + all).contains('\0' + entry + '\0'))
        .isPresent();
  }

  private static Optional<String> read(long pid, String file) {
    try {
      return Optional.of(
          Files.readString(
              Path.of("/proc", Long.toString(pid), file), StandardCharsets.ISO_8859_1));
    } catch (IOException goneOrDenied) {
      return Optional.empty();
    }
  }
}
