package io.quorate.gateway.server;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.http.BoundedBody;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.problem.CorrelationId;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.function.Consumer;

/**
 * The router for all but data routes: sign-in, administration, the UI, metrics. It rejects
 * unsupported methods and unknown paths, and converts exceptions to problem+json.
 */
public final class ApiRouter {
  private ApiRouter() {}

  public static Handler<HttpServerRequest> of(Vertx vertx, List<RouteModule> modules) {
    return of(vertx, modules, request -> {});
  }

  /**
   * Creates the router of a port with admin routes.
   *
   * @param admitAdmin gets each of their requests when its body has arrived
   */
  static Handler<HttpServerRequest> of(
      Vertx vertx, List<RouteModule> modules, Consumer<HttpServerRequest> admitAdmin) {
    Router router = Router.router(vertx);
    router.route().handler(ApiRouter::requireValidPath);
    router.route().handler(BoundedBody::read);
    router
        .route()
        .handler(context -> {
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
    // An invalid escape in the query fails the matching of routes, and so of their failure
    // handlers.
    router.errorHandler(400, context -> exchange(context.request()).fail(malformed("query")));
    return request -> {
      try {
        router.handle(request);
      } catch (IndexOutOfBoundsException e) {
        // Vert.x parses the header before any route runs, and fails like this for some characters.
        exchange(request).fail(malformed("Host header"));
      }
    };
  }

  private static void requireValidPath(RoutingContext context) {
    try {
      var _ = context.normalizedPath();
    } catch (IllegalArgumentException e) {
      exchange(context.request()).fail(malformed("path"));
      return;
    }
    context.next();
  }

  private static Exchange exchange(HttpServerRequest request) {
    return new Exchange(request, CorrelationId.of(request.response()));
  }

  private static QuorateException malformed(String part) {
    return invalid("the " + part + " is malformed");
  }

  private static void unrouted(RoutingContext context, AllowedMethods allowed) {
    Exchange exchange = exchange(context.request());
    String methods = allowed.at(context.normalizedPath());
    if (methods.isEmpty()) {
      exchange.fail(ErrorCode.NOT_FOUND.error("there is no such route"));
    } else {
      exchange.methodNotAllowed(methods);
    }
  }

  /** Sends the error response for the router's own rejections and for exceptions from routes. */
  private static void failed(RoutingContext context) {
    Throwable failure = context.failure();
    exchange(context.request())
        .fail(
            switch (context.statusCode()) {
              case 400 -> failure instanceof QuorateException ? failure : malformed("request");
              case 404 -> ErrorCode.NOT_FOUND.error("there is no such route");
              default ->
                  failure != null
                      ? failure
                      : new IllegalStateException("bare status " + context.statusCode());
            });
  }
}
