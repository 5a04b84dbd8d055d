package io.quorate.storage.data.raft.jraft;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Defers the completion callbacks of ReadIndex rounds until their thread has left JRaft.
 *
 * <p>JRaft completes a round under its node lock if the result is known at once. Reads running
 * there would delay followers' replies and votes, and a round started from the callback would nest
 * locks, one frame deeper each time. Handing off to another thread costs more than most reads. So a
 * call into JRaft that may complete a round is wrapped in {@link #during}, and the callbacks run on
 * the same thread once it returns.
 *
 * <p>State is per thread. A callback outside such a call (on JRaft's own thread, when a message
 * could not be sent) is handed off after all: it may be under a lock, and it is a rejection.
 */
final class DeferredCallbacks {
  private static final Logger LOG = LoggerFactory.getLogger(DeferredCallbacks.class);

  /** More callbacks in a row than one per reading thread; beyond it, queueing is fair. */
  static final int MANY = 32;

  private static final ThreadLocal<DeferredCallbacks> OF_THREAD =
      ThreadLocal.withInitial(DeferredCallbacks::new);

  private final ArrayDeque<Runnable> callbacks = new ArrayDeque<>();
  private boolean isOpen;
  private int ran;

  private DeferredCallbacks() {}

  /** Runs the call, then the callbacks that it deferred and those that they defer in turn. */
  static void during(Runnable call) {
    DeferredCallbacks mine = OF_THREAD.get();
    if (mine.isOpen) {
      call.run();
      return;
    }
    mine.isOpen = true;
    mine.ran = 0;
    try {
      call.run();
    } finally {
      mine.runAll();
    }
  }

  /** Defers a callback until this thread's call returns; outside a call, uses the executor. */
  static void run(Runnable end, Executor elsewhere) {
    DeferredCallbacks mine = OF_THREAD.get();
    if (mine.isOpen) {
      mine.callbacks.add(end);
      return;
    }
    try {
      elsewhere.execute(end);
    } catch (RejectedExecutionException e) {
      LOG.warn("no thread for the end of a read round", e);
      end.run();
    }
  }

  /**
   * Whether this thread has run so many callbacks that new rounds should start on another. Rounds
   * of a single-member group complete at once, so concurrent readers could otherwise keep one
   * thread here forever.
   */
  static boolean hasRunMany() {
    DeferredCallbacks mine = OF_THREAD.get();
    return mine.isOpen && mine.ran >= MANY;
  }

  private void runAll() {
    try {
      for (Runnable end = callbacks.poll(); end != null; end = callbacks.poll()) {
        ran++;
        try {
          end.run();
        } catch (RuntimeException e) {
          LOG.error("the end of a read round failed", e);
        }
      }
    } finally {
      isOpen = false;
    }
  }
}
