package io.quorate.storage.cluster.rpc;

import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.runtime.grpc.GrpcRequests;
import io.quorate.runtime.link.Relays;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Forwards an authenticated server's internal calls to a node that the server can't reach. It uses
 * only its direct link to that node, so a call makes at most one extra hop. Raft streams are not
 * forwarded, because they need the certificate of the calling node itself.
 *
 * <p>One instance per event loop, used on it only.
 */
final class CallRelay implements Handler<HttpServerRequest> {
  static final int MAX_CALLS = 1_024;
  private static final Pattern METHODS =
      Pattern.compile("/quorate\\.internal\\.v1\\.(?!Raft/)\\w+/\\w+");

  private final String nodeId;
  private final HttpClient client;
  private final Predicate<SocketAddress> reaches;
  private final Handler<HttpServerRequest> local;
  private int calls;

  /**
   * Creates the relay in front of a node's own services.
   *
   * @param reaches whether the catalog has a node at an address, and the link to it works
   */
  CallRelay(
      String nodeId,
      HttpClient client,
      Predicate<SocketAddress> reaches,
      Handler<HttpServerRequest> local) {
    this.nodeId = nodeId;
    this.client = client;
    this.reaches = reaches;
    this.local = local;
  }

  @Override
  public void handle(HttpServerRequest request) {
    String target = request.getHeader(Relays.HEADER);
    if (target == null) {
      local.handle(request);
      return;
    }
    SocketAddress node;
    try {
      node = HostPort.parse(target).socketAddress();
    } catch (ConfigException e) {
      reject(request, ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
      return;
    }
    if (request.version() != HttpVersion.HTTP_2 || !METHODS.matcher(request.path()).matches()) {
      reject(request, ErrorCode.INVALID_ARGUMENT, "this call needs a direct connection");
    } else if (!reaches.test(node)) {
      reject(request, ErrorCode.UNAVAILABLE, "it reaches no node of the catalog there");
    } else if (calls >= MAX_CALLS) {
      reject(request, ErrorCode.UNAVAILABLE, "too many relayed calls are in flight");
    } else {
      forward(request, node);
    }
  }

  private void forward(HttpServerRequest request, SocketAddress node) {
    Future<HttpClientRequest> opening =
        client.request(
            new RequestOptions().setMethod(HttpMethod.POST).setServer(node).setURI(request.path()));
    RelayedCall call = new RelayedCall(request);
    calls++;
    request
        .response()
        .closeHandler(closed -> {
          calls--;
          call.cancel();
        });
    opening.onComplete(
        call::send,
        failure -> {
          call.cancel();
          if (!request.response().closed()) {
            reject(request, ErrorCode.UNAVAILABLE, String.valueOf(failure.getMessage()));
          }
        });
  }

  /** Only for a call of which nothing was forwarded, since its caller may resend it. */
  private void reject(HttpServerRequest request, ErrorCode code, String reason) {
    GrpcRequests.reject(
        request,
        code.grpcStatus(),
        code.code(),
        "node %s can't relay to %s: %s"
            .formatted(nodeId, request.getHeader(Relays.HEADER), reason));
  }
}
