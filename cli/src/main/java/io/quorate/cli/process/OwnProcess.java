package io.quorate.cli.process;

import io.quorate.cli.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sets up and ends the CLI's own process. Its state is static, as signals and children belong to
 * the whole process.
 */
public final class OwnProcess {
  private static final String BLOCKS_SIGNALS = "quorate.blocksSignals";

  private static volatile @Nullable NativeLauncher launcher;
  private static volatile @Nullable ProcessSupervisor supervisor;

  /** Why this process can neither relay signals nor become a program, although it runs on Linux. */
  private static volatile @Nullable String limitation;

  private OwnProcess() {}

  /**
   * Prepares a command that starts programs. It can start the JVM again, so it must be the first
   * thing that {@code main} does.
   */
  public static void prepare(List<String> arguments) {
    Optional<CallerState> caller = CallerState.recorded();
    if (caller.isEmpty()) {
      if ("Linux".equals(System.getProperty("os.name"))) {
        limitation = "that needs /proc, and less than 360 kB of variables";
      }
      return;
    }
    try {
      NativeLauncher loaded = new NativeLauncher(Libc.load(), caller.get());
      if (Boolean.getBoolean(BLOCKS_SIGNALS)) {
        ProcessSupervisor started = new ProcessSupervisor(loaded);
        started.start();
        supervisor = started;
      } else if (!becomesProgram(arguments)) {
        restartWithBlockedSignals(loaded);
      }
      launcher = loaded;
    } catch (IOException e) {
      if (Boolean.getBoolean(BLOCKS_SIGNALS)) {
        throw new UncheckedIOException("can't receive signals", e);
      }
      limitation = String.valueOf(e.getMessage());
    }
  }

  /** A wrong "no" costs only the time of a restart. */
  private static boolean becomesProgram(List<String> arguments) {
    List<String> own = arguments.stream().takeWhile(word -> !word.equals("--")).toList();
    return own.indexOf("run") == 0 && own.stream().noneMatch(word -> word.startsWith("--watch"));
  }

  /** Threads inherit their mask, so only a new JVM can block a signal in all of them. */
  private static void restartWithBlockedSignals(NativeLauncher loaded) throws IOException {
    List<String> command =
        new ArrayList<>(Libc.split(Files.readAllBytes(Path.of("/proc/self/cmdline"))));
    command.addAll(1, List.of("-Xrs", "-D" + BLOCKS_SIGNALS + "=true"));
    StartException failure =
        loaded.exec(
            command,
            Libc.split(Files.readAllBytes(Path.of("/proc/self/environ"))),
            ProcessSupervisor.RECEIVED);
    LinuxSignals.blockOnly(loaded.libc(), 0);
    throw failure;
  }

  /** Replaces this process by a program. Returns only on a system that can't do that. */
  public static void become(List<String> command, Map<String, String> variables)
      throws IOException, InterruptedException {
    NativeLauncher loaded = launcher;
    if (loaded != null) {
      // An exec would discard a shutdown that one of these signals has begun.
      IntStream.of(LinuxSignals.HUP, LinuxSignals.INT, LinuxSignals.TERM)
          .filter(signal -> !LinuxSignals.has(loaded.caller().ignoredSignals(), signal))
          .forEach(signal -> loaded.libc().call("signal", signal, LinuxSignals.SIG_DFL));
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw loaded
          .exec(
              command.stream().map(Libc::bytesOf).toList(),
              loaded.caller().environmentWith(variables),
              0)
          .asShellDoes();
    }
  }

  /** Called last; it does not return if a signal has ended the program. */
  public static void beforeExit(int exitCode) {
    supervisor().ifPresent(found -> found.dieAsProgramDid(exitCode));
  }

  static Optional<ProcessSupervisor> supervisor() {
    return Optional.ofNullable(supervisor);
  }

  public static void warnIfLimited(Shell shell) {
    if (limitation != null) {
      shell.say("warning: the command gets no signals or descriptors here: " + limitation);
    }
  }
}
