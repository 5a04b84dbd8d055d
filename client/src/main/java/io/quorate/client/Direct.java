package io.quorate.client;

import com.google.protobuf.Int32Value;
import io.quorate.proto.grpc.GroupLeader;
import io.quorate.proto.grpc.NearestReplica;
import io.quorate.proto.grpc.ReplicaProbe;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * State for direct access to storage nodes: the routing table, the cached leader of each group, and
 * the connections. Any call can fall back to the gateway. Thread-safe.
 */
final class Direct {
  private static final Logger log = LoggerFactory.getLogger(Direct.class);

  private final RouteTable table;
  private final NodeCalls nodes;
  private final boolean isTls;
  private final long restNanos;
  private final AtomicBoolean hasWarnedOfTls = new AtomicBoolean();

  private volatile boolean closed;
  private final Map<String, GroupLeader> leaders = new ConcurrentHashMap<>();
  private final Map<String, NearestReplica> nearest = new ConcurrentHashMap<>();
  private final Map<String, Long> restingUntilNanos = new ConcurrentHashMap<>();
  private final LongAdder answered = new LongAdder();

  private Direct(Transport gateway, @Nullable NodeTls tls, NodeTimeouts timeouts) {
    this.table = new RouteTable(gateway);
    this.nodes = new NodeCalls(tls, timeouts);
    this.restNanos = timeouts.rest().toNanos();
    this.isTls = tls != null;
  }

  /**
   * Adds direct access to a transport, without opening a connection. If it can't start, this logs a
   * warning and returns the transport unchanged.
   *
   * @param tls null for nodes that use plaintext
   */
  static Transport addTo(Transport gateway, @Nullable NodeTls tls, NodeTimeouts timeouts) {
    try {
      return gateway.by(new Direct(gateway, tls, timeouts));
    } catch (RuntimeException | LinkageError | ServiceConfigurationError e) {
      log.warn("direct access can't start, using only the gateway server={}", gateway.server(), e);
      return gateway;
    }
  }

  /**
   * Returns a sender that uses direct access if it is available, else the gateway. Once a node
   * fails to respond, the call's remaining attempts use the gateway.
   */
  <T> AttemptSender<T> way(
      DirectCall<?, ?, T> call, HttpCall.Effect effect, AttemptSender<T> gateway) {
    AtomicBoolean isLost = new AtomicBoolean();
    return (tokens, deadlineNanos) -> {
      Routes routes = routes();
      String groupId = routes == null ? null : call.group().apply(routes);
      if (routes == null || groupId == null || tokens == null || isLost.get()) {
        return gateway.attempt(tokens, deadlineNanos);
      }
      DirectAttempt.Route route = new DirectAttempt.Route(routes, groupId, isLost);
      return new DirectAttempt<>(this, call, effect, route, gateway, tokens, deadlineNanos).start();
    };
  }

  /** Skips a node for a while after a timeout, so that the next calls do not time out too. */
  void rest(String address) {
    restingUntilNanos.put(address, System.nanoTime() + restNanos);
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

  /** The routing table; null while direct access is unavailable. */
  @Nullable Routes routes() {
    Routes routes = closed ? null : table.current();
    if (routes == null || routes.isTls() == isTls) {
      return routes;
    }
    if (!hasWarnedOfTls.getAndSet(true)) {
      log.warn(
          "direct access needs {}, using the gateway",
          isTls
              ? "direct(), because the nodes have no TLS"
              : "direct(NodeTls), because the nodes require TLS");
    }
    return null;
  }

  RouteTable table() {
    return table;
  }

  NodeCalls nodes() {
    return nodes;
  }

  /** Reads or updates a group's cached leader, under its lock. */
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

  NearestReplica nearest(String groupId) {
    return nearest.computeIfAbsent(groupId, id -> new NearestReplica());
  }

  /** Sends the probes by which later stale reads find their replica. */
  void probeIfDue(String groupId, List<String> replicas, Tokens tokens) {
    NearestReplica choice = nearest(groupId);
    for (String address : choice.takeDueProbes(replicas, System.nanoTime())) {
      long sentNanos = System.nanoTime();
      var _ =
          nodes
              .call(
                  address,
                  ReplicaProbe.METHOD,
                  ReplicaProbe.request(groupId),
                  tokens,
                  Duration.ofMillis(ReplicaProbe.TIMEOUT_MS))
              .orTimeout(ReplicaProbe.TIMEOUT_MS, TimeUnit.MILLISECONDS)
              .whenComplete((reply, timeout) ->
                  choice.probed(address, result(reply), System.nanoTime() - sentNanos));
    }
  }

  private static ReplicaProbe.Result result(@Nullable NodeReply<Int32Value> reply) {
    if (reply instanceof NodeReply.Answered<Int32Value> status) {
      return ReplicaProbe.result(status.message());
    }
    return reply instanceof NodeReply.Refused<Int32Value> refused
        ? ReplicaProbe.result(refused.code())
        : ReplicaProbe.Result.FAILED;
  }

  void countAnswer() {
    answered.increment();
  }

  /** The number of calls that storage nodes have served. */
  long answered() {
    return answered.sum();
  }

  void close() {
    closed = true;
    nodes.close();
  }
}
