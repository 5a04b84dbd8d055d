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
 * A command with the processes that it started.
 *
 * <p>Its descendants are known while their parents live. An orphan is found by a variable that it
 * inherited, which Linux shows; one that has started a session of its own is a daemon and stays.
 * For one thread.
 */
final class ProcessTree {
  private static final long CHECK_INTERVAL_MS = 20;

  private final Process command;
  private final String variable;
  private final Set<ProcessHandle> running = new HashSet<>();

  /**
   * Of a command that runs.
   *
   * @param variable of its environment and no other's: {@code NAME=value}
   */
  ProcessTree(Process command, String variable) {
    this.command = command;
    this.variable = '\0' + variable + '\0';
  }

  /** Returns when none of them runs: sends SIGTERM, and SIGKILL once {@code isLate}. */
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
    // A zombie has no executable any more, but may stay for as long as its parent does.
    running.removeIf(process -> !process.isAlive() || process.info().command().isEmpty());
    return !running.isEmpty();
  }

  private boolean isOrphan(ProcessHandle process) {
    try {
      return ('\0' + read(process, "environ")).contains(variable)
          && session(process).equals(session(ProcessHandle.current()));
    } catch (IOException e) {
      // It has ended, is another user's, or this is not Linux.
      return false;
    }
  }

  /** The sixth field, counted from behind the name, which may hold anything. */
  private static String session(ProcessHandle process) throws IOException {
    String stat = read(process, "stat");
    return stat.substring(stat.lastIndexOf(')')).split(" ", 6)[4];
  }

  private static String read(ProcessHandle process, String file) throws IOException {
    return Files.readString(
        Path.of("/proc", Long.toString(process.pid()), file), StandardCharsets.ISO_8859_1);
  }
}
