package io.quorate.storage.data.raft.jraft;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Handles a follower's replies in order: JRaft buffers out-of-order replies, and resends all the
 * entries when there are too many. Cheap replies run on the event loop, unless an earlier one is
 * still pending on a thread. Called by the event loop of the follower's stream.
 */
final class ReplyOrder {
  /** Replies that wait for a thread, or are being handled by one. */
  private final AtomicInteger elsewhere = new AtomicInteger();

  /**
   * @param thread a serial executor
   */
  void handle(boolean isBrief, Runnable reply, Executor thread) {
    if (isBrief && elsewhere.get() == 0) {
      reply.run();
      return;
    }
    elsewhere.incrementAndGet();
    try {
      thread.execute(() -> {
        try {
          reply.run();
        } finally {
          elsewhere.decrementAndGet();
        }
      });
    } catch (RejectedExecutionException e) {
      elsewhere.decrementAndGet();
      throw e;
    }
  }
}
