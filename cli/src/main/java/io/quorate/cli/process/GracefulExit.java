package io.quorate.cli.process;

import io.quorate.cli.Signals;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Turns a signal into an interrupt of the calling thread, and delays the exit for its clean-up. */
public final class GracefulExit {
  private static final Duration CLEAN_UP = Duration.ofSeconds(20);

  /** Work that returns an exit code, and ends its child processes when it is interrupted. */
  public interface Work {
    int run() throws IOException, InterruptedException;
  }

  private GracefulExit() {}

  /** Runs work whose child processes have a grace period to exit. */
  public static int run(Duration grace, Work work) throws IOException, InterruptedException {
    Thread worker = Thread.currentThread();
    CountDownLatch done = new CountDownLatch(1);
    Thread hook = new Thread(() -> stop(worker, done, grace.plus(CLEAN_UP)), "quorate-stop");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      return work.run();
    } finally {
      done.countDown();
      Signals.release(hook);
    }
  }

  private static void stop(Thread worker, CountDownLatch done, Duration deadline) {
    worker.interrupt();
    try {
      // An exit would let a lock expire beside a process that even SIGKILL has not ended.
      while (!done.await(deadline.toSeconds(), TimeUnit.SECONDS)
          && SupervisedProgram.isAnyEnding()) {
        System.err.println(
            "warning: still waiting for a process of the command that can't be killed");
      }
    } catch (InterruptedException e) {
      // No code interrupts shutdown hooks; keep the flag all the same.
      Thread.currentThread().interrupt();
    }
  }
}
