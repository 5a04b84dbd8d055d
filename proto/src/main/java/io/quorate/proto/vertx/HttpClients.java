package io.quorate.proto.vertx;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientBuilder;
import io.vertx.core.net.AddressResolver;
import io.vertx.core.net.SocketAddress;
import java.util.List;

/** Creates HTTP clients that follow a server to a new address. */
public final class HttpClients {
  private HttpClients() {}

  /**
   * Begins a client that resolves a name for each new connection. By default, Vert.x keeps the
   * address for five minutes whatever its TTL, and fails calls on an open connection if DNS fails.
   */
  public static HttpClientBuilder builder(Vertx vertx) {
    return vertx
        .httpClientBuilder()
        .withAddressResolver(AddressResolver.<SocketAddress>mappingResolver(name -> List.of(name)));
  }
}
