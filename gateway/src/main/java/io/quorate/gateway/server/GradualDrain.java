package io.quorate.gateway.server;

import io.quorate.gateway.batch.LoopTimer;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lets the connections of a stopping gateway go at a steady rate, and not all at once. Each client
 * makes a handshake and resumes its watches at another gateway, which would otherwise delay
 * everybody's requests there. The connections are served as usual until their turn. On one event
 * loop only.
 */
final class GradualDrain<C> {
  static final int MAX_MS = 15_000;
  private static final int CONNECTIONS_PER_SECOND = 400;
  private static final int STEP_MS = 100;

  private final LoopTimer timer;
  private final List<C> order;
  private final int steps;
  private final Consumer<Set<C>> release;
  private final Promise<Void> released = Promise.promise();

  private GradualDrain(LoopTimer timer, List<C> order, int steps, Consumer<Set<C>> release) {
    this.timer = timer;
    this.order = order;
    this.steps = steps;
    this.release = release;
  }

  /**
   * How long a gateway takes for so many connections. The only gateway of a cluster takes no time,
   * since its clients have nowhere to go until it is back.
   */
  static int durationMs(int connections, int gateways) {
    return gateways <= 1
        ? 0
        : (int) Math.min(MAX_MS, 1_000L * connections / CONNECTIONS_PER_SECOND);
  }

  /** Passes each connection to {@code release} once, and completes after the last. */
  static <C> Future<Void> run(
      LoopTimer timer, Collection<C> connections, int durationMs, Consumer<Set<C>> release) {
    List<C> order = new ArrayList<>(connections);
    // A client's connections are spread over the whole time, so that it never loses all at once.
    Collections.shuffle(order);
    GradualDrain<C> drain = new GradualDrain<>(timer, order, 1 + durationMs / STEP_MS, release);
    drain.step(0);
    return drain.released.future();
  }

  private void step(int number) {
    int from = (int) ((long) order.size() * number / steps);
    int to = (int) ((long) order.size() * (number + 1) / steps);
    release.accept(new HashSet<>(order.subList(from, to)));
    if (to == order.size()) {
      released.complete();
    } else {
      timer.schedule(STEP_MS, () -> step(number + 1));
    }
  }
}
