package io.quorate.runtime.link;

import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.time.Duration;

/**
 * Sends each request directly, or to the current relay of its node. It chooses before anything is
 * sent and never resends, so a failure means the same on both ways. A request must name its node
 * with {@link RequestOptions#setServer}. Thread-safe.
 */
public record RelayingClient(HttpClient direct, Relays relays) implements HttpClient {
  @Override
  public Future<HttpClientRequest> request(RequestOptions request) {
    SocketAddress node = (SocketAddress) request.getServer();
    SocketAddress relay = relays.relayTo(node);
    if (relay != null) {
      return direct
          .request(new RequestOptions(request).setServer(relay))
          .map(opened -> relayed(opened, node));
    }
    Future<HttpClientRequest> opening = direct.request(request);
    return opening.succeeded() ? opening : opening.onFailure(failure -> relays.connectFailed(node));
  }

  static HttpClientRequest relayed(HttpClientRequest request, SocketAddress node) {
    return request.putHeader(Relays.HEADER, node.host() + ":" + node.port());
  }

  @Override
  public Future<Void> shutdown(Duration timeout) {
    return direct.shutdown(timeout);
  }
}
