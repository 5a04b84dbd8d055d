package io.quorate.gateway.server;

import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.kv.KeyPolls;
import io.quorate.gateway.metrics.RouteClass;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A route that {@link RequestRouter} matches by its raw path, with a handler for each method.
 *
 * @param path an exact path, or a prefix if it ends with a slash
 * @param reads the route class of GET and HEAD
 * @param writes the route class of all other methods
 * @param handlers in the order of the Allow header; an exception becomes the error response
 */
record DataRoute(
    String path,
    RouteClass reads,
    RouteClass writes,
    Map<HttpMethod, Consumer<Exchange>> handlers) {
  static DataRoute of(String path, RouteClass reads, RouteClass writes) {
    return new DataRoute(path, reads, writes, new LinkedHashMap<>());
  }

  static DataRoute of(String path, RouteClass counted) {
    return of(path, counted, counted);
  }

  /** Adds a method. The handler of GET also serves HEAD. */
  DataRoute on(HttpMethod method, Consumer<Exchange> handler) {
    handlers.put(method, handler);
    return HttpMethod.GET.equals(method) ? on(HttpMethod.HEAD, handler) : this;
  }

  boolean matches(String target) {
    return path.endsWith("/") ? target.startsWith(path) : target.equals(path);
  }

  RouteClass classOf(HttpServerRequest request) {
    HttpMethod method = request.method();
    if (!HttpMethod.GET.equals(method) && !HttpMethod.HEAD.equals(method)) {
      return writes;
    }
    return reads == RouteClass.KV_READ && KeyPolls.isPoll(request) ? RouteClass.WATCH : reads;
  }

  void handle(Exchange exchange) {
    HttpMethod method = exchange.request().method();
    Consumer<Exchange> handler = handlers.get(method);
    if (handler != null) {
      handler.accept(exchange);
    } else if (HttpMethod.OPTIONS.equals(method)) {
      exchange.options(allow());
    } else {
      exchange.methodNotAllowed(allow());
    }
  }

  private String allow() {
    return handlers.keySet().stream()
        .map(HttpMethod::name)
        .collect(Collectors.joining(", ", "", ", OPTIONS"));
  }
}
