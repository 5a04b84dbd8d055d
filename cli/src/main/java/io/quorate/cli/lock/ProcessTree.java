package io.quorate.cli.lock;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The process tree of a command.
 *
 * <p>Descendants can be listed only while their parents are alive. Orphans are found by an
 * inherited environment variable, through Linux's {@code /proc}. An orphan in its own session is a
 * daemon and is left running. Not thread-safe.
 */
final class ProcessTree {
  private static final long CHECK_INTERVAL_MS = 20;

  private final Process command;
  private final String variable;
  private final Set<ProcessHandle> running = new HashSet<>();

  /**
   * Tracks a running command.
   *
   * @param variable a {@code NAME=value} that only this command's environment contains
   */
  ProcessTree(Process command, String variable) {
    this.command = command;
    this.variable = '\0' + variable + '\0';
  }

  /** Sends SIGTERM, then SIGKILL once {@code isLate}; returns when all processes have exited. */
  void end(BooleanSupplier isLate) throws InterruptedException {
    Set<ProcessHandle> signalled = new HashSet<>();
    while (findRunning()) {
      boolean kill = isLate.getAsBoolean();
      for (ProcessHandle process : running) {
        if (kill) {
          process.destroyForcibly();
        } else if (signalled.add(process)) {
          process.destroy();
        }
      }
      TimeUnit.MILLISECONDS.sleep(CHECK_INTERVAL_MS);
    }
  }

  private boolean findRunning() {
    running.add(command.toHandle());
    command.descendants().forEach(running::add);
    ProcessHandle.allProcesses().filter(this::isOrphan).forEach(running::add);
    // Ignore zombies, which have no executable and can last as long as their parent.
    running.removeIf(process -> !process.isAlive() || process.info().command().isEmpty());
    return !running.isEmpty();
  }

  private boolean isOrphan(ProcessHandle process) {
    try {
      return ('\0' + read(process, "environ")).contains(variable)
          && session(process).equals(session(ProcessHandle.current()));
    } catch (IOException e) {
      // The process has exited or belongs to another user, or this is not Linux.
      return false;
    }
  }

  /** Returns the session id, field 6 of stat. Skips the name, which may contain any character. */
  private static String session(ProcessHandle process) throws IOException {
    String stat = read(process, "stat");
    return stat.substring(stat.lastIndexOf(')')).split(" ", 6)[4];
  }

  private static String read(ProcessHandle process, String file) throws IOException {
    return Files.readString(
        Path.of("/proc", Long.toString(process.pid()), file), StandardCharsets.ISO_8859_1);
  }
}
