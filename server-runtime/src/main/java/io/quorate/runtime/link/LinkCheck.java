package io.quorate.runtime.link;

import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.quorate.proto.tls.CertificateFault;
import io.quorate.runtime.grpc.GrpcRequests;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import javax.net.ssl.SSLException;

/**
 * Checks whether a node responds, directly or through a relay. It calls a method that no version
 * serves, so the response is an error that costs the node no work. Thread-safe.
 */
record LinkCheck(HttpClient client, String clusterKey) {
  private static final String PATH = "/quorate.internal.v1.Links/Check";
  private static final long TIMEOUT_MS = 3_000;

  /** Succeeds with the connection on which the node has responded. */
  Future<HttpConnection> direct(SocketAddress node) {
    return send(open(node)).map(response -> response.request().connection());
  }

  /** A node of a version that can't relay responds by itself, and so without the header. */
  Future<?> through(SocketAddress relay, SocketAddress node) {
    return send(open(relay).map(request -> RelayingClient.relayed(request, node)))
        .expecting(response -> response.headers().contains(Relays.HEADER));
  }

  /**
   * Whether a relay may bypass a failure. It must not hide a rejected certificate. Vert.x reports
   * every failed handshake as a TLS error, also that of a dropped connection, so the root cause
   * decides.
   */
  static boolean isNetworkFailure(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    boolean isTlsError =
        root instanceof SSLException && !(root instanceof SslHandshakeTimeoutException);
    return !isTlsError && CertificateFault.of(failure).isEmpty();
  }

  private Future<HttpClientRequest> open(SocketAddress node) {
    return client.request(
        new RequestOptions()
            .setMethod(HttpMethod.POST)
            .setServer(node)
            .setURI(PATH)
            .setIdleTimeout(TIMEOUT_MS));
  }

  private Future<HttpClientResponse> send(Future<HttpClientRequest> opening) {
    return opening.compose(request ->
        request
            .exceptionHandler(_ -> {}) // The response future reports the failure too.
            .putHeader(HttpHeaders.CONTENT_TYPE, GrpcRequests.CONTENT_TYPE)
            .putHeader("quorate-cluster-key", clusterKey)
            .send());
  }
}
