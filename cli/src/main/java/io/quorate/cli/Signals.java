package io.quorate.cli;

import java.util.concurrent.Semaphore;

/** Shutdown hooks, which run when a signal ends the process. */
public final class Signals {
  private Signals() {}

  /**
   * Removes a hook. If a signal came first, the hook is running, and this blocks until the process
   * exits, so that the caller prints nothing more.
   */
  public static void release(Thread hook) {
    try {
      var _ = Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is shutting down: block until it exits, even if the hook interrupts this thread.
      new Semaphore(0).acquireUninterruptibly();
    }
  }
}
