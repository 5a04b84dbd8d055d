package io.quorate.cli.follow;

import io.quorate.cli.CliException;
import io.quorate.cli.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Brings states into a directory. One thread writes the files and runs the commands, so no file
 * changes while a command runs.
 */
record Puller(
    PullWorkspace workspace,
    PulledDirectory directory,
    PullHooks hooks,
    List<String> command,
    Consumer<String> log) {
  private static final long MAX_RETRY_SECONDS = 60;

  void pull(Map<String, byte[]> values) throws IOException, InterruptedException {
    PullPlan plan = directory.plan(values);
    if (plan.changesFiles() && hooks.check != null) {
      hooks.runCheck(workspace, values);
      plan = directory.plan(values); // The directory may have changed during a long check.
    }
    boolean hasCommand = !command.isEmpty();
    directory.apply(plan, hasCommand);
    log.accept(
        "files: %s written, %s deleted, %s unchanged"
            .formatted(
                plan.writes.size(), plan.deletions.size(), values.size() - plan.writes.size()));
    if (hasCommand && directory.isCommandPending()) {
      hooks.runCommand(command, workspace.root());
      directory.commandSucceeded();
    }
  }

  /** Pulls each state until the thread is interrupted, and retries a failure with backoff. */
  void follow(StateSource states) throws InterruptedException {
    long retrySeconds = 0;
    while (true) {
      Optional<String> problem = attempt(states);
      retrySeconds =
          problem.isEmpty() ? 0 : Math.min(Math.max(1, 2 * retrySeconds), MAX_RETRY_SECONDS);
      if (problem.isPresent()) {
        log.accept("warning: " + problem.get() + " (retrying in " + retrySeconds + " s)");
      }
      long retryNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(retrySeconds);
      boolean isDue = false;
      while (!isDue) {
        isDue =
            states.awaitChange() || (problem.isPresent() && System.nanoTime() - retryNanos >= 0);
      }
    }
  }

  private Optional<String> attempt(StateSource states) throws InterruptedException {
    try {
      pull(states.latest());
      return Optional.empty();
    } catch (CliException | UncheckedIOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException("while writing files: " + e);
      }
      return Optional.of(FileErrors.text(e));
    }
  }
}
