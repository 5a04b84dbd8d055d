package io.quorate.runtime.guard;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Admits accepted connections at the rate at which their handshakes finish, round-robin between
 * their sources.
 *
 * <p>An event loop that starts thousands of handshakes at once finishes none before their clients
 * give up, and meanwhile serves neither its open connections nor its links to other servers. A
 * connection in this queue has no event loop, no TLS state and no timer yet. Thread-safe.
 */
final class AcceptQueue<C extends AcceptQueue.Accepted> {
  /** A connection that the kernel has accepted. These methods must not block. */
  interface Accepted {
    /** Connections with equal sources share one turn. */
    Object source();

    /** Begins the handshake, after which {@link #finished} must be called once. */
    void start();

    /** Closes the connection without serving it. */
    void reject();
  }

  private record Waiting<C>(C connection, long deadlineNanos) {}

  private final IntSupplier window;
  private final IntSupplier capacity;
  private final LongSupplier nanoTime;

  /** The first source has the next turn. No queue is empty. */
  private final Map<Object, Deque<Waiting<C>>> bySource = new LinkedHashMap<>();

  private int waiting;
  private int inFlight;

  /**
   * Creates an empty queue.
   *
   * @param window the most handshakes in flight
   * @param capacity the most connections that wait
   */
  AcceptQueue(IntSupplier window, IntSupplier capacity, LongSupplier nanoTime) {
    this.window = window;
    this.capacity = capacity;
    this.nanoTime = nanoTime;
  }

  /**
   * Starts a connection, or queues it. A full queue rejects the newest connection of the source
   * that has the most.
   *
   * @param maxWaitNanos after which its client is assumed to have given up
   */
  synchronized void add(C connection, long maxWaitNanos) {
    bySource
        .computeIfAbsent(connection.source(), first -> new ArrayDeque<>(1))
        .add(new Waiting<>(connection, nanoTime.getAsLong() + maxWaitNanos));
    waiting++;
    startMore();
    if (waiting > capacity.getAsInt()) {
      Deque<Waiting<C>> longest =
          Collections.max(bySource.values(), Comparator.comparingInt(Deque::size));
      C newest = longest.removeLast().connection();
      waiting--;
      if (longest.isEmpty()) {
        bySource.remove(newest.source());
      }
      newest.reject();
    }
  }

  /** Frees the place of a handshake that has ended, or that waits for a slow client. */
  synchronized void finished() {
    inFlight--;
    startMore();
  }

  /** Rejects the waiting connections of a port that has closed. */
  synchronized void rejectIf(Predicate<C> isOrphan) {
    bySource
        .values()
        .removeIf(queue -> {
          if (!isOrphan.test(queue.getFirst().connection())) {
            return false;
          }
          waiting -= queue.size();
          queue.forEach(orphan -> orphan.connection().reject());
          return true;
        });
  }

  synchronized int waiting() {
    return waiting;
  }

  private void startMore() {
    while (waiting > 0 && inFlight < window.getAsInt()) {
      Map.Entry<Object, Deque<Waiting<C>>> turn = bySource.entrySet().iterator().next();
      Deque<Waiting<C>> queue = turn.getValue();
      Waiting<C> next = queue.removeFirst();
      waiting--;
      bySource.remove(turn.getKey());
      if (!queue.isEmpty()) {
        bySource.put(turn.getKey(), queue);
      }
      if (nanoTime.getAsLong() - next.deadlineNanos() > 0) {
        next.connection().reject();
      } else {
        inFlight++;
        next.connection().start();
      }
    }
  }
}
