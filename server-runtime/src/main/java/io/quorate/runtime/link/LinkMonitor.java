package io.quorate.runtime.link;

import io.quorate.proto.config.HostPort;
import io.quorate.proto.grpc.ProbedClient;
import io.quorate.proto.time.AlignedTimer;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.SocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Failure detector for a server's links to the storage nodes. It keeps a probed connection to each
 * node. While it can't open one, it looks for another node that reaches the node, and offers that
 * one as the relay.
 *
 * <p>No call waits for a check, and a node that is down gets no relay, so a failover is not
 * delayed.
 *
 * <p>One per process. Thread-safe; the checks run on one event loop.
 */
public final class LinkMonitor implements Relays {
  private static final Logger log = LoggerFactory.getLogger(LinkMonitor.class);
  private static final long TICK_MS = 500;

  /** The relays that one check tries. The next check tries others. */
  private static final int MAX_CANDIDATES = 3;

  private final Context context;
  private final LinkCheck check;
  private final Supplier<Map<String, HostPort>> nodes;
  private final Map<SocketAddress, NodeLink> links = new ConcurrentHashMap<>();
  private volatile boolean closed;

  private static final class NodeLink {
    final String nodeId;
    final SocketAddress address;
    volatile @Nullable HttpConnection connection;
    boolean isChecking;
    volatile @Nullable NodeLink relay;

    /** Whether the last direct check has failed. */
    volatile boolean hasFailed;

    /**
     * Whether a direct check has failed between two responses through a relay. One response proves
     * too little: the node may just have started.
     */
    volatile boolean isBroken;

    NodeLink(String nodeId, SocketAddress address) {
      this.nodeId = nodeId;
      this.address = address;
    }
  }

  /**
   * Creates a monitor that checks nothing yet.
   *
   * @param nodes the addresses of the catalog's nodes by their ids, without this process
   * @param guard keeps the checks away from nodes that are not admitted
   */
  public LinkMonitor(
      Vertx vertx,
      HttpClientOptions http,
      int pingIntervalMs,
      String clusterKey,
      Supplier<Map<String, HostPort>> nodes,
      UnaryOperator<HttpClient> guard) {
    this.context = vertx.getOrCreateContext();
    this.check =
        new LinkCheck(
            guard.apply(
                new ProbedClient(
                    vertx,
                    new HttpClientOptions(http).setHttp2KeepAliveTimeout(0),
                    pingIntervalMs)),
            clusterKey);
    this.nodes = nodes;
  }

  public void start() {
    context.runOnContext(_ -> tick(AlignedTimer.setPeriodic(context.owner(), TICK_MS, this::tick)));
  }

  /** Stops the checks. The connections close with Vert.x. */
  public void stop() {
    closed = true;
  }

  @Override
  public @Nullable SocketAddress relayTo(SocketAddress node) {
    NodeLink link = links.get(node);
    NodeLink relay = link == null ? null : link.relay;
    return relay == null ? null : relay.address;
  }

  /** Checks the link with a new connection, since a firewall may let only the old ones pass. */
  @Override
  public void connectFailed(SocketAddress node) {
    NodeLink link = links.get(node);
    if (link != null && !link.hasFailed && !closed) {
      context.runOnContext(_ -> disconnect(link));
    }
  }

  @Override
  public Map<String, String> brokenLinks() {
    Map<String, String> broken = new TreeMap<>();
    for (NodeLink link : links.values()) {
      NodeLink relay = link.relay;
      if (link.isBroken && relay != null) {
        broken.put(link.nodeId, relay.nodeId);
      }
    }
    return broken;
  }

  /** The ids of the nodes that respond neither directly nor through a relay. */
  public List<String> unreachable() {
    return links.values().stream()
        .filter(link -> link.hasFailed && link.relay == null)
        .map(link -> link.nodeId)
        .sorted()
        .toList();
  }

  /** Whether the catalog has a node at this address, and the direct link to it has not failed. */
  public boolean reaches(SocketAddress node) {
    NodeLink link = links.get(node);
    return link != null && !link.hasFailed;
  }

  /** A sentence for each node that can't be reached directly. */
  public List<String> problems() {
    List<String> problems = new ArrayList<>();
    brokenLinks()
        .forEach((node, relay) ->
            problems.add(
                "the link to %s is broken, and calls go through %s".formatted(node, relay)));
    unreachable()
        .forEach(
            node -> problems.add(node + " responds neither directly nor through another node"));
    return problems;
  }

  private void tick(long timer) {
    if (closed) {
      context.owner().cancelTimer(timer);
      return;
    }
    Map<SocketAddress, String> listed = new HashMap<>();
    nodes.get().forEach((nodeId, address) -> listed.put(address.socketAddress(), nodeId));
    for (NodeLink link : List.copyOf(links.values())) {
      if (!link.nodeId.equals(listed.get(link.address))) {
        links.remove(link.address);
        disconnect(link);
      }
    }
    listed.forEach((address, nodeId) ->
        check(links.computeIfAbsent(address, added -> new NodeLink(nodeId, address))));
  }

  private void check(NodeLink link) {
    if (link.connection == null && !link.isChecking) {
      link.isChecking = true;
      check
          .direct(link.address)
          .onComplete(connection -> connected(link, connection), failure -> failed(link, failure));
    }
  }

  private void connected(NodeLink link, HttpConnection connection) {
    if (link.isBroken) {
      log.info("link works again node={}", link.nodeId);
    }
    link.hasFailed = false;
    link.connection = connection;
    checked(link, null);
    var _ = NettyChannels.of(connection).closeFuture().addListener(done -> lost(link));
    if (links.get(link.address) != link) {
      disconnect(link);
    }
  }

  private static void disconnect(NodeLink link) {
    HttpConnection connection = link.connection;
    if (connection != null) {
      connection.close();
    }
  }

  /** A lost relay may come back with a version that would execute relayed calls itself. */
  private void lost(NodeLink link) {
    link.connection = null;
    links.values().stream()
        .filter(other -> other.relay == link)
        .forEach(other -> other.relay = null);
  }

  private void failed(NodeLink link, Throwable failure) {
    log.debug("no direct connection node={} error={}", link.nodeId, failure.toString());
    link.hasFailed = true;
    List<NodeLink> candidates =
        !closed && LinkCheck.isNetworkFailure(failure) ? candidates(link) : List.of();
    Promise<@Nullable NodeLink> first = Promise.promise();
    List<Future<NodeLink>> checks =
        candidates.stream()
            .map(relay ->
                check.through(relay.address, link.address).map(relay).onSuccess(first::tryComplete))
            .toList();
    Future.join(checks).onComplete(all -> first.tryComplete());
    first.future().onSuccess(relay -> checked(link, relay));
  }

  /** A relay is kept for as long as it works. */
  private List<NodeLink> candidates(NodeLink link) {
    NodeLink current = link.relay;
    if (current != null) {
      return List.of(current);
    }
    List<NodeLink> connected = new ArrayList<>(links.values());
    connected.removeIf(other -> other.connection == null);
    Collections.shuffle(connected);
    return connected.subList(0, Math.min(connected.size(), MAX_CANDIDATES));
  }

  private static void checked(NodeLink link, @Nullable NodeLink relay) {
    if (relay != null && link.relay != null && !link.isBroken) {
      log.warn("link is broken, relaying calls node={} relay={}", link.nodeId, relay.nodeId);
    }
    link.isBroken = relay != null && link.relay != null;
    link.relay = relay;
    link.isChecking = false;
  }
}
