package io.quorate.cli.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;

/** Runs a user's check or reload. It gets no signals from the CLI, except when it is ended. */
public final class ShortCommand {
  /** The usual time between SIGTERM and SIGKILL. */
  public static final Duration GRACE = Duration.ofSeconds(10);

  private ShortCommand() {}

  /** Returns the exit code; empty if the command was ended at the timeout. */
  public static OptionalInt run(
      List<String> command, Map<String, String> variables, Duration timeout)
      throws IOException, InterruptedException {
    String runId = UUID.randomUUID().toString();
    Map<String, String> marked = ProcessTree.marked(variables, runId);
    Optional<ProcessSupervisor> supervisor = OwnProcess.supervisor();
    ChildProcess child;
    try {
      child =
          supervisor.isPresent()
              ? supervisor.get().spawn(command, marked)
              : ChildProcess.startPortably(command, marked);
    } catch (StartException e) {
      throw e.asShellDoes();
    }
    ProcessTree tree = new ProcessTree(child.pid(), runId, (pid, status) -> false);
    try {
      return child.await(timeout);
    } finally {
      // A command that has exited may have started the service, which must keep running.
      if (!child.exit().isDone()) {
        tree.end(GRACE, () -> false);
      }
    }
  }
}
