package io.quorate.cli.process;

import io.quorate.cli.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The process tree of a command.
 *
 * <p>Descendants can be listed only while their parents are alive. Orphans are found by an
 * inherited environment variable, through Linux's {@code /proc}. An orphan in its own session is a
 * daemon and is left running. Not thread-safe.
 */
public final class ProcessTree {
  /** The usual time between SIGTERM and SIGKILL. */
  public static final Duration GRACE = Duration.ofSeconds(10);

  private static final String RANDOM_MARKER = "QUORATE_RUN_ID";
  private static final long CHECK_INTERVAL_MS = 20;

  private final Process command;
  private final String variable;
  private final Set<ProcessHandle> running = new HashSet<>();

  private ProcessTree(Process command, String variable) {
    this.command = command;
    this.variable = '\0' + variable + '\0';
  }

  /**
   * Starts a command with this process's streams, and with further variables in its environment.
   *
   * @param marker the name of one of these variables, whose value no other command has
   */
  public static ProcessTree start(
      List<String> command, Map<String, String> variables, String marker) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    Shell.restoreLocale(builder.environment());
    builder.environment().putAll(variables);
    return new ProcessTree(builder.start(), marker + "=" + variables.get(marker));
  }

  /** Starts a command with a random marker. */
  public static ProcessTree start(List<String> command, Map<String, String> variables)
      throws IOException {
    Map<String, String> marked = new HashMap<>(variables);
    marked.put(RANDOM_MARKER, UUID.randomUUID().toString());
    return start(command, marked, RANDOM_MARKER);
  }

  public Process root() {
    return command;
  }

  public void end(Duration grace) throws InterruptedException {
    end(grace, () -> false);
  }

  /**
   * Sends SIGTERM, then SIGKILL after the grace period or once {@code isLate}. It returns, or
   * reports an interrupt, only when all processes have exited.
   */
  public void end(Duration grace, BooleanSupplier isLate) throws InterruptedException {
    long startNanos = System.nanoTime();
    InterruptedException interrupt = null;
    Set<ProcessHandle> signalled = Set.of();
    while (findRunning()) {
      boolean kill =
          grace.minusNanos(System.nanoTime() - startNanos).isNegative() || isLate.getAsBoolean();
      if (kill) {
        running.forEach(ProcessHandle::destroyForcibly);
      } else if (Collections.disjoint(signalled, running)) {
        // What a signalled process starts can be its clean-up, so that waits for the next round.
        signalled = Set.copyOf(running);
        signalled.forEach(ProcessHandle::destroy);
      }
      try {
        TimeUnit.MILLISECONDS.sleep(CHECK_INTERVAL_MS);
      } catch (InterruptedException e) {
        interrupt = e;
      }
    }
    if (interrupt != null) {
      throw interrupt;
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
