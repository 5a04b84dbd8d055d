package io.quorate.client;

import io.quorate.proto.routing.GroupLeader;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * State for direct access to storage nodes: the routing table, the cached leader of each group, and
 * the connections. Any call can fall back to the gateway. Thread-safe.
 */
final class Direct {
  private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final RouteTable table;
  private final @Nullable NodeTls tls;

  /** Made for the first call of a node: where that is not allowed there are no threads for it. */
  private @Nullable NodeCalls nodes;

  private volatile boolean closed;
  private final Map<String, GroupLeader> leaders = new ConcurrentHashMap<>();
  private final Map<String, Long> restingUntilNanos = new ConcurrentHashMap<>();
  private final LongAdder answered = new LongAdder();

  /**
   * Opens nothing yet.
   *
   * @param gateway tells where data is
   * @param tls null for nodes that speak plaintext
   */
  Direct(Transport gateway, @Nullable NodeTls tls) {
    this.table = new RouteTable(gateway);
    this.tls = tls;
  }

  /**
   * The same call by this way where that is open, else by the gateway's. When a node has left it
   * without an answer, its further attempts are the gateway's.
   */
  <T> AttemptSender<T> way(
      DirectCall<?, ?, T> call, HttpCall.Effect effect, AttemptSender<T> gateway) {
    AtomicBoolean isLost = new AtomicBoolean();
    return (tokens, remaining) -> {
      Routes routes = routes();
      String groupId = routes == null ? null : routes.groupOf(call.key());
      if (routes == null || groupId == null || tokens == null || isLost.get()) {
        return gateway.attempt(tokens, remaining);
      }
      DirectAttempt.Place place = new DirectAttempt.Place(routes, groupId, isLost);
      return new DirectAttempt<>(this, call, effect, place, gateway, tokens, remaining).start();
    };
  }

  /** A node that was silent costs the next calls their patience too: they leave it alone. */
  void rest(String address) {
    restingUntilNanos.put(address, System.nanoTime() + REST_NANOS);
  }

  boolean isResting(String address) {
    Long until = restingUntilNanos.get(address);
    if (until == null) {
      return false;
    }
    if (System.nanoTime() - until < 0) {
      return true;
    }
    restingUntilNanos.remove(address, until);
    return false;
  }

  /** Null while this way is not open. */
  @Nullable Routes routes() {
    Routes routes = closed ? null : table.current();
    return routes == null || routes.isTls() != (tls != null) ? null : routes;
  }

  RouteTable table() {
    return table;
  }

  synchronized NodeCalls nodes() {
    NodeCalls made = nodes == null ? new NodeCalls(tls) : nodes;
    nodes = made;
    if (closed) {
      made.close(); // Whoever came late is told that nothing was sent.
    }
    return made;
  }

  /** What a group's leader record says or learns. */
  <S> S leader(String groupId, Function<GroupLeader, S> use) {
    GroupLeader leader = leaders.computeIfAbsent(groupId, id -> new GroupLeader());
    synchronized (leader) {
      return use.apply(leader);
    }
  }

  void noteLeader(String groupId, Consumer<GroupLeader> note) {
    GroupLeader leader = leaders.computeIfAbsent(groupId, id -> new GroupLeader());
    synchronized (leader) {
      note.accept(leader);
    }
  }

  void countAnswer() {
    answered.increment();
  }

  /** How many calls storage nodes have answered. */
  long answered() {
    return answered.sum();
  }

  synchronized void close() {
    closed = true;
    if (nodes != null) {
      nodes.close();
    }
  }
}
