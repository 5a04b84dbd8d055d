package io.quorate.storage.cluster.client;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.JoinRequest;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends join requests to the leader of {@code meta} until the catalog lists this node. One request
 * is in flight at a time, and each retry goes to the next node. Ticks come from one thread, replies
 * on an event loop.
 */
public final class ClusterJoin {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);
  private static final long TIMEOUT_MS = 5_000;

  /** Delay before a rejected request is retried: each attempt writes an audit line. */
  private static final long PAUSE_NANOS = 60_000_000_000L;

  private static final Set<ErrorCode> REJECTIONS =
      Set.of(
          ErrorCode.UNAUTHENTICATED,
          ErrorCode.JOIN_TOKEN_INVALID,
          ErrorCode.NODE_EXISTS,
          ErrorCode.ADDRESS_IN_USE);

  private final PeerClient client;
  private final JoinRequest request;
  private final BooleanSupplier hasJoined;
  private final Supplier<List<SocketAddress>> nodes;
  private volatile boolean pending;
  private volatile long notBeforeNanos = System.nanoTime();
  private int attempts;

  /**
   * @param hasJoined whether the catalog lists this node, or once did: a removed node does not
   *     rejoin, unlike one that a recovered catalog lacks
   * @param nodes that may lead {@code meta}
   */
  public ClusterJoin(
      PeerClient client,
      NodeRecord node,
      String token,
      BooleanSupplier hasJoined,
      Supplier<List<SocketAddress>> nodes) {
    this.client = client;
    this.request = JoinRequest.newBuilder().setNode(node).setToken(token).build();
    this.hasJoined = hasJoined;
    this.nodes = nodes;
  }

  public void tick() {
    List<SocketAddress> candidates = nodes.get();
    if (pending || hasJoined.getAsBoolean() || candidates.isEmpty()) {
      return;
    }
    if (System.nanoTime() - notBeforeNanos < 0) {
      return;
    }
    pending = true;
    send(candidates.get(attempts++ % candidates.size())).onComplete(ended -> pending = false);
  }

  private Future<?> send(SocketAddress to) {
    CatalogChange change =
        CatalogChange.newBuilder()
            .setActor(
                Actor.newBuilder()
                    .setTenant("system")
                    .setSubject("node/" + request.getNode().getNodeId()))
            .setJoin(request)
            .build();
    return client
        .call(to, Methods.CATALOG_CHANGE, change, TIMEOUT_MS)
        .onSuccess(joined -> LOG.info("joined the cluster node={}", request.getNode().getNodeId()))
        .onFailure(error -> failed(to, error));
  }

  private void failed(SocketAddress to, Throwable error) {
    if (!(error instanceof QuorateException response)) {
      LOG.info("no reply to a join request from {}: {}", to, error.toString());
    } else if (REJECTIONS.contains(response.code())) {
      notBeforeNanos = System.nanoTime() + PAUSE_NANOS;
      LOG.error("the cluster rejected this node: {}", response.detail());
    }
  }
}
