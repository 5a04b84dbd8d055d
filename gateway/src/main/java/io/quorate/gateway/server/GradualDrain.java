package io.quorate.gateway.server;

import io.quorate.gateway.batch.LoopTimer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Releases the connections of a stopping gateway at the rate at which the other gateways admit
 * them. Each client makes a handshake and resumes its watches there, which would otherwise delay
 * everybody's requests. The connections are served as usual until their turn, and those that send
 * requests go last. On one event loop only.
 */
final class GradualDrain<C> {
  static final int MAX_MS = 60_000;

  /** The first rate of the whole gateway, in connections per second. */
  private static final int FIRST_RATE = 100;

  /** The others report once a second, and their reports take another second to arrive. */
  private static final double GROWTH_PER_SECOND = 1.15;

  /** With more waiting connections, another gateway is overloaded. */
  private static final int MOST_WAITING = 16;

  private static final int STEP_MS = 100;

  /**
   * What the gateway knows when its drain begins.
   *
   * @param connections on all ports and event loops
   * @param waitingElsewhere the most connections that currently wait for another gateway
   */
  record Pace(int connections, int gateways, IntSupplier waitingElsewhere) {
    /**
     * The only gateway of a cluster takes no time, since its clients have nowhere to go until it is
     * back.
     */
    int maxMs() {
      return gateways <= 1 ? 0 : MAX_MS;
    }
  }

  private final LoopTimer timer;
  private final Pace pace;
  private final Consumer<Set<C>> release;
  private final SequencedSet<C> order;
  private final Promise<Void> released = Promise.promise();
  private final long endNanos;

  /** This port's and event loop's connections per step. */
  private double rate;

  private double due;

  /**
   * @param release gets each connection once
   */
  GradualDrain(LoopTimer timer, Collection<C> connections, Pace pace, Consumer<Set<C>> release) {
    List<C> shuffled = new ArrayList<>(connections);
    // A client's connections are spread over the whole time, so that it never loses all at once.
    Collections.shuffle(shuffled);
    this.timer = timer;
    this.pace = pace;
    this.release = release;
    this.order = new LinkedHashSet<>(shuffled);
    this.endNanos = timer.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pace.maxMs());
    this.rate =
        (double) FIRST_RATE * STEP_MS / 1_000 * order.size() / Math.max(1, pace.connections());
  }

  /** Completes after the last connection. */
  Future<Void> run() {
    step();
    return released.future();
  }

  /** Postpones a connection that has sent a request, which would wait for a new handshake. */
  void used(C connection) {
    if (order.contains(connection)) {
      order.addLast(connection);
    }
  }

  void closed(C connection) {
    order.remove(connection);
  }

  private void step() {
    long stepsLeft =
        1 + Math.max(0, TimeUnit.NANOSECONDS.toMillis(endNanos - timer.nanoTime()) / STEP_MS);
    rate = Math.max(rate, (double) order.size() / stepsLeft);
    due += rate;
    Set<C> leaving = new HashSet<>();
    for (; due >= 1 && !order.isEmpty(); due--) {
      leaving.add(order.removeFirst());
    }
    release.accept(leaving);
    rate *=
        Math.pow(
            pace.waitingElsewhere().getAsInt() > MOST_WAITING ? 0.5 : GROWTH_PER_SECOND,
            STEP_MS / 1_000.0);
    if (order.isEmpty()) {
      released.complete();
    } else {
      timer.schedule(STEP_MS, this::step);
    }
  }
}
