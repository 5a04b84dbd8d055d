package io.quorate.cli.follow;

import io.quorate.cli.prefix.FailureText;
import io.quorate.cli.prefix.RetryTimer;
import io.quorate.cli.prefix.StateSource;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    RetryTimer retry = new RetryTimer();
    while (true) {
      Optional<String> problem = FailureText.of(() -> pull(states.latest()));
      problem.ifPresentOrElse(
          text -> log.accept("warning: " + text + " (retrying in " + retry.backOff() + " s)"),
          retry::reset);
      boolean isDue = false;
      while (!isDue) {
        isDue = states.awaitChange() || (problem.isPresent() && retry.isDue());
      }
    }
  }
}
