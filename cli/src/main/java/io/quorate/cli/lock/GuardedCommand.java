package io.quorate.cli.lock;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.process.GracefulExit;
import io.quorate.cli.process.OwnProcess;
import io.quorate.cli.process.ProgramOptions;
import io.quorate.cli.process.SupervisedProgram;
import io.quorate.client.Held;
import io.quorate.client.Lease;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Runs a command while holding a lock or leadership; without a command, holds it until a signal.
 *
 * <p>No process of the command may run once another client can hold the lock. All of them are
 * therefore terminated before the release and, if keep-alives fail, before the lease can expire. A
 * signal that the command does not get interrupts the calling thread, and the JVM exits after that
 * thread has released the lock.
 */
record GuardedCommand(Shell shell, Held held, ProgramOptions options) {

  /** The last 1/RESERVE_PART of the lease's time is the grace period after SIGTERM. */
  private static final int RESERVE_PART = 10;

  /**
   * Acquires a lock or leadership, runs the command to completion, and releases it. Without a
   * command, holds it until it is lost.
   *
   * @return the command's exit code
   */
  static int run(Shell shell, Supplier<Held> taking, List<String> command, ProgramOptions options)
      throws IOException, InterruptedException {
    if (!command.isEmpty()) {
      OwnProcess.warnIfLimited(shell);
    }
    return GracefulExit.run(
        options.grace, () -> new GuardedCommand(shell, taking.get(), options).run(command));
  }

  private int run(List<String> command) throws IOException, InterruptedException {
    boolean isReleased = false;
    try {
      if (command.isEmpty()) {
        shell.out().println(held.fencingToken());
        shell.out().flush();
        throw lost(held.lease().onLost().toCompletableFuture().get().detail());
      }
      Map<String, String> variables =
          Map.of(
              "QUORATE_FENCING_TOKEN",
              Long.toString(held.fencingToken()),
              "QUORATE_KEY",
              new String(held.key(), StandardCharsets.UTF_8),
              "QUORATE_LEASE",
              Long.toString(held.lease().id()));
      int exitCode = await(new SupervisedProgram(command, variables, options));
      isReleased = true;
      if (!release() && exitCode == ExitCode.OK) {
        throw lost("it had ended before the release");
      }
      return exitCode;
    } catch (ExecutionException e) {
      throw new IllegalStateException("the loss of a lease is a value", e);
    } finally {
      if (!isReleased) {
        var _ = release();
      }
    }
  }

  private int await(SupervisedProgram program) throws InterruptedException, ExecutionException {
    CompletableFuture<Integer> exit = program.onExit();
    Lease lease = held.lease();
    CompletableFuture<QuorateException> loss = lease.onLost().toCompletableFuture();
    CompletableFuture<?> end = CompletableFuture.anyOf(exit, loss);
    try {
      Duration reserve = lease.remaining().dividedBy(RESERVE_PART);
      while (!end.isDone()) {
        Duration left = lease.remaining().minus(reserve);
        if (left.isNegative()) {
          throw lost("no keep-alive was acknowledged in time");
        }
        awaitFor(end, left);
      }
      if (loss.isDone() && !exit.isDone()) {
        throw lost(loss.join().detail());
      }
      return exit.get();
    } finally {
      program.end(() -> lease.remaining().isZero());
    }
  }

  private static void awaitFor(CompletableFuture<?> end, Duration time)
      throws InterruptedException, ExecutionException {
    try {
      var _ = end.get(time.toNanos() + 1, TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      // A keep-alive may have been acknowledged meanwhile.
    }
  }

  private static CliException lost(String why) {
    return new CliException(ExitCode.UNAVAILABLE, "the lock or leadership was lost: " + why);
  }

  /** Returns false if the lock or leadership was lost before. */
  private boolean release() {
    try {
      held.close();
    } catch (QuorateException e) {
      if (Held.isLoss(e)) {
        return false;
      }
      shell.say("can't release the lock or leadership; it expires with its lease: " + e.detail());
    }
    return true;
  }
}
