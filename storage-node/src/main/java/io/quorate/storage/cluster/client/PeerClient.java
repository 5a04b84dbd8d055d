package io.quorate.storage.cluster.client;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.model.catalog.ClusterIds;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.GrpcTrailers;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.grpc.NodeConnections;
import io.quorate.proto.grpc.ProbedClient;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.vertx.VertxGrpc;
import io.quorate.runtime.grpc.GrpcRequests;
import io.quorate.storage.cluster.rpc.NotLeaderException;
import io.quorate.storage.platform.identity.ClusterKey;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A gRPC client of other nodes' internal services, authenticated as a process of the cluster. Each
 * instance has its own connections. Thread-safe.
 */
public final class PeerClient {
  private static final long MAX_MESSAGE_BYTES = 16 << 20;
  private static final long STATUS_TIMEOUT_MS = 3_000;

  private final GrpcClient client;
  private final String secret;
  private final Supplier<String> clusterId;
  private final String caller;

  /**
   * Creates a client that uses no relays, for a process that has no catalog.
   *
   * @param http has the node's certificate, if the cluster uses TLS
   */
  public PeerClient(Vertx vertx, HttpClientOptions http, String secret) {
    this(
        vertx,
        new ProbedClient(vertx, http, NodeConnections.PING_INTERVAL_MS),
        secret,
        () -> "",
        "this process");
  }

  /** Creates a client that owns {@code http}. Errors name this process as {@code caller}. */
  public PeerClient(
      Vertx vertx, HttpClient http, String secret, Supplier<String> clusterId, String caller) {
    // Only this constructor takes both options and an HTTP client.
    this.client = VertxGrpc.client(vertx, MAX_MESSAGE_BYTES, http);
    this.caller = caller;
    this.secret = secret;
    this.clusterId = clusterId;
  }

  String caller() {
    return caller;
  }

  /** Opens a call; fails after a few seconds if the node does not respond. */
  <Q, R> Future<GrpcClientRequest<Q, R>> open(SocketAddress node, Method<Q, R> method) {
    return GrpcRequests.inTime(client.request(node, method.client()))
        .andThen(opened -> {
          if (opened.succeeded()) {
            opened
                .result()
                .headers()
                .set(ClusterKey.HEADER, secret)
                .set(ClusterIds.HEADER, ClusterIds.stated(clusterId.get()));
          }
        });
  }

  /** Makes one unary call, which fails with a {@link QuorateException} if the node rejects it. */
  <Q, R> Future<R> call(SocketAddress node, Method<Q, R> method, Q request, long deadlineMs) {
    return open(node, method).compose(call -> send(call, request, deadlineMs));
  }

  /** Requests the status of whichever node has this address. */
  public Future<NodeStatus> status(HostPort address) {
    return call(
        address.socketAddress(),
        Methods.NODE_STATUS,
        StatusRequest.getDefaultInstance(),
        STATUS_TIMEOUT_MS);
  }

  /** The node enforces the deadline. The local timeout is for a node that does not respond. */
  static <Q, R> Future<R> send(GrpcClientRequest<Q, R> call, Q request, long deadlineMs) {
    call.timeout(deadlineMs, TimeUnit.MILLISECONDS);
    return call.send(request)
        .compose(response -> response.last().recover(error -> failure(response, error)))
        .timeout(2 * deadlineMs, TimeUnit.MILLISECONDS)
        .onFailure(error -> {
          if (!(error instanceof QuorateException)) {
            call.cancel();
          }
        });
  }

  Future<Void> close() {
    return client.close();
  }

  /** The error that the node put into the trailers, if it did. */
  private static <R> Future<R> failure(GrpcClientResponse<?, R> response, Throwable error) {
    if (response.trailers() == null) {
      return Future.failedFuture(error);
    }
    GrpcTrailers trailers = new GrpcTrailers(response.headers(), response.trailers());
    if (!trailers.hasCode()) {
      return Future.failedFuture(error);
    }
    QuorateException sent = trailers.error(ErrorCode.INTERNAL);
    String leader = trailers.get(GrpcTrailers.LEADER);
    boolean isRedirect = sent.code() == ErrorCode.NOT_LEADER && !leader.isEmpty();
    return Future.failedFuture(isRedirect ? new NotLeaderException(sent.detail(), leader) : sent);
  }
}
