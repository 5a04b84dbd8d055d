package io.quorate.cli.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The program of {@code run}, {@code lock} or {@code elect}. One runs at a time, and each must be
 * {@linkplain #end ended} once. For one thread.
 */
public final class SupervisedProgram {
  private static final AtomicInteger ENDING = new AtomicInteger();

  private final ProgramOptions options;
  private final ChildProcess child;
  private final ProcessTree tree;
  private final @Nullable Guardian guardian;
  private volatile boolean isTerminating;
  private volatile long drainsUntilNanos = System.nanoTime();

  /** Starts a command with further variables. */
  public SupervisedProgram(
      List<String> command, Map<String, String> variables, ProgramOptions options)
      throws IOException {
    this.options = options;
    String runId = UUID.randomUUID().toString();
    Map<String, String> marked = ProcessTree.marked(variables, runId);
    Optional<ProcessSupervisor> supervisor = OwnProcess.supervisor();
    if (supervisor.isEmpty()) {
      guardian = null;
      child = ChildProcess.startPortably(command, marked);
      tree = new ProcessTree(child.pid(), runId, (pid, status) -> false);
      return;
    }
    Guardian started = new Guardian(supervisor.get().launcher, runId);
    guardian = started;
    try {
      child = supervisor.get().spawnProgram(command, marked, this::signalled);
    } catch (IOException e) {
      started.close();
      if (e instanceof StartException failure) {
        throw failure.asShellDoes();
      }
      throw e;
    }
    started.guard(child.pid());
    // Older children are those of a script that has become the CLI.
    long sinceTicks =
        ProcessStatus.of(started.pid).map(ProcessStatus::startTicks).orElse(Long.MAX_VALUE);
    long ownPid = ProcessHandle.current().pid();
    tree =
        new ProcessTree(
            child.pid(),
            runId,
            (pid, status) ->
                status.parent() == ownPid
                    && pid != started.pid
                    && status.startTicks() >= sinceTicks);
  }

  static boolean isAnyEnding() {
    return ENDING.get() > 0;
  }

  private void signalled(int signal) {
    if (signal == LinuxSignals.TERM) {
      isTerminating = true;
    } else if (SignalPolicy.asksToStop(signal)) {
      drainsUntilNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(options.grace);
    }
  }

  /**
   * Whether a restart would undo a stop. Some programs continue after SIGINT or SIGQUIT, so these
   * count only for the grace period.
   */
  public boolean wasAskedToStop() {
    return isTerminating || drainsUntilNanos - System.nanoTime() > 0;
  }

  /** Returns the exit code; empty if the program still runs after this time. */
  public OptionalInt await(Duration time) throws InterruptedException {
    return child.await(time);
  }

  public CompletableFuture<Integer> onExit() {
    return child.exit().copy();
  }

  /**
   * Ends the program and what it has started, and kills them once {@code isLate}. Returns or throws
   * only when all have exited.
   */
  public int end(BooleanSupplier isLate) throws InterruptedException {
    OwnProcess.supervisor().ifPresent(ProcessSupervisor::stopRelaying);
    ENDING.incrementAndGet();
    try {
      tree.end(options.grace, isLate);
    } finally {
      endIfHidden(isLate);
      ENDING.decrementAndGet();
      if (guardian != null) {
        guardian.close();
      }
    }
    return child.exit().join();
  }

  /**
   * With hidepid, /proc does not show a program that has gained capabilities or changed its user.
   */
  private void endIfHidden(BooleanSupplier isLate) {
    long startNanos = System.nanoTime();
    OwnProcess.supervisor().ifPresent(found -> found.signalProgram(LinuxSignals.TERM));
    while (onExit().completeOnTimeout(-1, 20, TimeUnit.MILLISECONDS).join() < 0) {
      if (isLate.getAsBoolean()
          || options.grace.minusNanos(System.nanoTime() - startNanos).isNegative()) {
        OwnProcess.supervisor().ifPresent(found -> found.signalProgram(LinuxSignals.KILL));
      }
    }
  }
}
