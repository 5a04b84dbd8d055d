package io.quorate.gateway.fake;

import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.problem.CorrelationId;
import io.quorate.gateway.server.ApiRouter;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;

/** Some routes behind a port, whose responses have a request id. */
public final class RoutedServer {
  private RoutedServer() {}

  /** Serves on a port of its own, from now on. */
  public static HttpServer start(Vertx vertx, RouteModule... modules) {
    return start(vertx, new HttpServerOptions(), modules);
  }

  public static HttpServer start(Vertx vertx, HttpServerOptions options, RouteModule... modules) {
    Handler<HttpServerRequest> router = ApiRouter.of(vertx, List.of(modules));
    return vertx
        .createHttpServer(options)
        .requestHandler(request -> {
          CorrelationId.of(request.response());
          router.handle(request);
        })
        .listen(0, "127.0.0.1")
        .toCompletionStage()
        .toCompletableFuture()
        .join();
  }
}
