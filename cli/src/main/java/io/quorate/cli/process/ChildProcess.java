package io.quorate.cli.process;

import io.quorate.cli.Shell;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A process that this one has started.
 *
 * @param exit completes with the exit code as a shell reports it
 */
record ChildProcess(long pid, CompletableFuture<Integer> exit) {
  /** Starts a command with Java's own means, where there is no {@link ProcessSupervisor}. */
  static ChildProcess startPortably(List<String> command, Map<String, String> variables) {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    Shell.restoreLocale(builder.environment());
    CallerState.recorded().ifPresent(caller -> caller.restore(builder.environment()));
    builder.environment().putAll(variables);
    try {
      Process process = builder.start();
      return new ChildProcess(process.pid(), process.onExit().thenApply(Process::exitValue));
    } catch (IOException e) {
      throw StartException.asShellDoes(e);
    }
  }

  /** Returns the exit code; empty if the process still runs after this time. */
  OptionalInt await(Duration time) throws InterruptedException {
    try {
      return OptionalInt.of(exit.get(TimeUnit.NANOSECONDS.convert(time), TimeUnit.NANOSECONDS));
    } catch (TimeoutException e) {
      return OptionalInt.empty();
    } catch (ExecutionException e) {
      throw new IllegalStateException("an exit is a value", e);
    }
  }
}
