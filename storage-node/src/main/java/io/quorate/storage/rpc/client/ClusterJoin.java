package io.quorate.storage.rpc.client;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.JoinRequest;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.identity.ClusterKey;
import io.quorate.storage.rpc.GrpcFailure;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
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

  private final GrpcClient client;
  private final String secret;
  private final JoinRequest request;
  private final BooleanSupplier hasJoined;
  private final Supplier<List<SocketAddress>> nodes;
  private volatile boolean pending;
  private volatile long notBeforeNanos = System.nanoTime();
  private int turn;

  /**
   * @param hasJoined whether the catalog lists this node, or once did: a removed node does not
   *     rejoin, unlike one that a recovered catalog lacks
   * @param nodes that may lead {@code meta}
   */
  public ClusterJoin(
      Vertx vertx,
      HttpClientOptions http,
      String secret,
      NodeRecord node,
      String token,
      BooleanSupplier hasJoined,
      Supplier<List<SocketAddress>> nodes) {
    this.client = GrpcClient.client(vertx, http);
    this.secret = secret;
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
    send(candidates.get(turn++ % candidates.size())).onComplete(ended -> pending = false);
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
        .request(to, Methods.CATALOG_CHANGE.client())
        .compose(
            call -> {
              call.headers().set(ClusterKey.HEADER, secret);
              call.timeout(TIMEOUT_MS, TimeUnit.MILLISECONDS);
              return call.send(change);
            })
        .compose(response -> response.last().transform(ended -> judge(response)))
        .timeout(2 * TIMEOUT_MS, TimeUnit.MILLISECONDS)
        .onFailure(
            error -> LOG.info("no reply to a join request from {}: {}", to, error.toString()));
  }

  private Future<?> judge(GrpcClientResponse<CatalogChange, CatalogChanged> response) {
    if (response.status() == GrpcStatus.OK) {
      LOG.info("joined the cluster node={}", request.getNode().getNodeId());
    } else if (isFinal(response)) {
      notBeforeNanos = System.nanoTime() + PAUSE_NANOS;
      LOG.error("the cluster rejected this node: {}", response.statusMessage());
    }
    return Future.succeededFuture();
  }

  /** Whether the join was rejected. A trailers-only response has its trailers in the headers. */
  private static boolean isFinal(GrpcClientResponse<CatalogChange, CatalogChanged> response) {
    String trailer = response.trailers().get(GrpcFailure.TRAILER_CODE);
    String code = trailer == null ? response.headers().get(GrpcFailure.TRAILER_CODE) : trailer;
    return Stream.of(
            ErrorCode.UNAUTHENTICATED,
            ErrorCode.JOIN_TOKEN_INVALID,
            ErrorCode.NODE_EXISTS,
            ErrorCode.ADDRESS_IN_USE)
        .anyMatch(rejection -> rejection.code().equals(code));
  }
}
