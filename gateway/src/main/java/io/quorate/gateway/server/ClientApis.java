package io.quorate.gateway.server;

import io.quorate.gateway.etcd.EtcdPort;
import io.quorate.runtime.grpc.GracefulGoAway;
import io.vertx.core.Future;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.util.Set;
import java.util.function.Supplier;

/** Connects the two APIs of an event loop to their ports. */
final class ClientApis {
  private ClientApis() {}

  record Native(Supplier<GatewayConfig> config, RequestRouter router, DataServices services)
      implements ClientPort.Api {
    @Override
    public void opened(HttpConnection connection) {
      AnonymousResetLimit.install(connection);
    }

    @Override
    public void handle(HttpServerRequest request) {
      router.handle(config.get().auth().proxies().resolve(request));
    }

    @Override
    public Future<?> announceShutdown(HttpConnection connection) {
      return Future.succeededFuture();
    }

    @Override
    public void endStreams(Set<HttpConnection> connections) {
      services.endWatches(connections);
    }
  }

  record Etcd(Supplier<GatewayConfig> config, EtcdPort port) implements ClientPort.Api {
    @Override
    public void opened(HttpConnection connection) {
      AnyAuthority.install(connection);
      port.opened(connection);
    }

    @Override
    public void handle(HttpServerRequest request) {
      if (!InvalidRequests.rejectsFraming(request)) {
        port.handle(config.get().auth().proxies().resolve(request));
      }
    }

    @Override
    public Future<?> announceShutdown(HttpConnection connection) {
      return GracefulGoAway.announce(connection);
    }

    @Override
    public void endStreams(Set<HttpConnection> connections) {
      var _ = port.stopStreams(connections::contains);
    }
  }
}
