package io.quorate.gateway.server;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.http.Bodies;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.problem.CorrelationId;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.StreamResetException;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * The router for all but data routes: sign-in, administration, the UI, metrics. It rejects
 * unsupported methods and unknown paths, and converts exceptions to problem+json.
 */
public final class ApiRouter {
  private static final long MAX_BODY_BYTES = 64 << 10;

  private ApiRouter() {}

  public static Router of(Vertx vertx, List<RouteModule> modules) {
    return of(vertx, modules, request -> {});
  }

  /**
   * Creates the router of a port with admin routes.
   *
   * @param admitAdmin gets each of their requests when its body has arrived
   */
  static Router of(Vertx vertx, List<RouteModule> modules, Consumer<HttpServerRequest> admitAdmin) {
    Router router = Router.router(vertx);
    router
        .route()
        .handler(
            context -> {
              Bodies.requirePlain(context.request().headers());
              context.next();
            });
    router.route().handler(BodyHandler.create(false).setBodyLimit(MAX_BODY_BYTES));
    router
        .route()
        .handler(
            context -> {
              if (context.request().path().startsWith("/admin/")) {
                admitAdmin.accept(context.request());
              }
              context.next();
            });
    modules.forEach(module -> module.mount(router));
    for (Route route : router.getRoutes()) {
      if (route.methods() != null && route.methods().contains(HttpMethod.GET)) {
        route.method(HttpMethod.HEAD);
      }
    }
    AllowedMethods allowed = AllowedMethods.of(router);
    router.route().last().handler(context -> unrouted(context, allowed));
    router.route().failureHandler(ApiRouter::failed);
    return router;
  }

  private static void unrouted(RoutingContext context, AllowedMethods allowed) {
    Exchange exchange = new Exchange(context.request(), CorrelationId.of(context.response()));
    String methods = allowed.at(context.normalizedPath());
    if (methods.isEmpty()) {
      exchange.fail(ErrorCode.NOT_FOUND.error("there is no such route"));
    } else {
      exchange.methodNotAllowed(methods);
    }
  }

  /** Sends the error response for the router's own rejections and for exceptions from routes. */
  private static void failed(RoutingContext context) {
    Exchange exchange = new Exchange(context.request(), CorrelationId.of(context.response()));
    Throwable failure = context.failure();
    // The body was cut off, because its client has left or was evicted.
    if (!context.request().isEnded()
        && (failure instanceof HttpClosedException
            || failure instanceof StreamResetException
            || failure instanceof IOException)) {
      return;
    }
    switch (context.statusCode()) {
      case 413 ->
          exchange.fail(
              ErrorCode.PAYLOAD_TOO_LARGE.error(
                  "the body is larger than " + MAX_BODY_BYTES + " bytes"));
      case 400 ->
          exchange.fail(
              failure instanceof QuorateException ? failure : invalid("the request is malformed"));
      default ->
          exchange.fail(
              failure != null
                  ? failure
                  : new IllegalStateException("bare status " + context.statusCode()));
    }
  }
}
