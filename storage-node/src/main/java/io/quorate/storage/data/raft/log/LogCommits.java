package io.quorate.storage.data.raft.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Group commit: concurrent writers share one commit, without a dedicated thread.
 *
 * <p>The first writer becomes the leader, commits the pending writes, and hands over to the first
 * writer that arrived meanwhile. So a lone writer never parks, and any other is woken once: when
 * its write is done or when it becomes the leader. There is no batching delay: writes accumulate
 * during the previous sync.
 *
 * <p>Thread-safe. The caller's interrupt flag is cleared and restored afterwards, since an
 * interrupt would close the files during a shared commit.
 */
final class LogCommits {
  /** Size limit of one commit; a single write may exceed it. */
  static final int MAX_BYTES = WriteAheadLog.BUFFER_BYTES / 4 * 3;

  private enum Turn {
    WAITS,
    LEADS,
    DONE
  }

  /** A pending write and its thread. */
  static final class Write {
    final LogChange change;
    private final Thread thread = Thread.currentThread();
    private volatile Turn turn = Turn.WAITS;

    Write(LogChange change) {
      this.change = change;
    }
  }

  private final Consumer<List<Write>> commit;
  // The queue's monitor guards the queue and led.
  private final Deque<Write> waiting = new ArrayDeque<>();
  private boolean led;

  /**
   * @param commit called by one thread at a time, with writes in submission order; it handles its
   *     own failures
   */
  LogCommits(Consumer<List<Write>> commit) {
    this.commit = commit;
  }

  /** Blocks until the commit that includes this write has finished. */
  void submit(Write write) {
    boolean interrupted = Thread.interrupted();
    synchronized (waiting) {
      waiting.add(write);
      if (!led) {
        led = true;
        write.turn = Turn.LEADS;
      }
    }
    while (write.turn == Turn.WAITS) {
      LockSupport.park(this);
      interrupted |= Thread.interrupted();
    }
    if (write.turn == Turn.LEADS) {
      lead();
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** The leader's own write is at the head of the queue. */
  private void lead() {
    List<Write> taken = take();
    try {
      commit.accept(taken);
    } finally {
      Write next;
      synchronized (waiting) {
        next = waiting.peek();
        led = next != null;
      }
      // Wake the next leader first: the disk is idle until it runs.
      if (next != null) {
        next.turn = Turn.LEADS;
        LockSupport.unpark(next.thread);
      }
      for (Write write : taken.subList(1, taken.size())) {
        write.turn = Turn.DONE;
        LockSupport.unpark(write.thread);
      }
    }
  }

  private List<Write> take() {
    List<Write> taken = new ArrayList<>();
    long bytes = 0;
    synchronized (waiting) {
      for (Write write = waiting.peek(); write != null; write = waiting.peek()) {
        bytes += write.change.bytes();
        if (!taken.isEmpty() && bytes > MAX_BYTES) {
          break;
        }
        taken.add(waiting.remove());
      }
    }
    return taken;
  }
}
