package io.quorate.gateway.openapi;

import io.quorate.gateway.http.JsonResponse;
import io.quorate.gateway.http.RouteModule;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code GET /openapi.json} without authentication, since it holds no secret and tools fetch
 * it before they sign in. The document is loaded lazily, off the event loop: few processes need it,
 * and it should not slow their startup. One per event loop.
 */
public final class OpenApiRoute implements RouteModule {
  private final Vertx vertx;
  private @Nullable Future<ApiDocument> document;

  public OpenApiRoute(Vertx vertx) {
    this.vertx = vertx;
  }

  @Override
  public void mount(Router router) {
    router.get("/openapi.json").handler(this::handle);
  }

  private void handle(RoutingContext context) {
    if (document == null) {
      document = vertx.executeBlocking(ApiDocument::load);
    }
    document.onComplete(
        read -> JsonResponse.send(context, "no-cache", read.etag(), read.body()), context::fail);
  }
}
