package io.quorate.system.acceptance.ui;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.PoolOptions;
import java.net.URI;

/** A reverse proxy that serves a gateway below a path, and removes that path from each request. */
final class PathProxy {
  /** Each event stream of a page keeps one. */
  private static final int CONNECTIONS = 100;

  private PathProxy() {}

  /** Returns the gateway's URL through the proxy, which runs until {@code vertx} is closed. */
  static String start(Vertx vertx, String path, String gateway) {
    HttpClient client = vertx.createHttpClient(new PoolOptions().setHttp1MaxSize(CONNECTIONS));
    int gatewayPort = URI.create(gateway).getPort();
    int port =
        vertx
            .createHttpServer()
            .requestHandler(request -> {
              if (!request.uri().startsWith(path + "/")) {
                request.response().setStatusCode(404).end();
                return;
              }
              String uri = request.uri().substring(path.length());
              request
                  .body()
                  .compose(body ->
                      client
                          .request(request.method(), gatewayPort, "127.0.0.1", uri)
                          .compose(forwarded -> {
                            forwarded.headers().setAll(request.headers());
                            return forwarded.send(body);
                          })
                          .compose(response -> relay(response, request)))
                  .onFailure(failure -> request.connection().close());
            })
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .join()
            .actualPort();
    return "http://localhost:" + port + path;
  }

  private static Future<Void> relay(HttpClientResponse response, HttpServerRequest request) {
    request.response().setStatusCode(response.statusCode()).headers().setAll(response.headers());
    request.response().closeHandler(closed -> response.request().connection().close());
    return request.response().send(response);
  }
}
