package io.quorate.gateway.server;

import io.opentelemetry.api.trace.Span;
import io.quorate.gateway.auth.Authenticator;
import io.quorate.gateway.auth.ThrottledException;
import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.gateway.data.GrpcMethods;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.HeadRequest;
import io.quorate.gateway.kv.KvRoutes;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.gateway.problem.CorrelationId;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.quota.RateLimitAdmission;
import io.quorate.gateway.trace.Traces;
import io.quorate.runtime.grpc.GrpcRequests;
import io.quorate.runtime.guard.GuardedConnection;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes every request. Data routes are matched here by their raw path, because Vert.x's Router
 * normalises paths, and {@code ..} and {@code //} are parts of keys; gRPC by its media type; all
 * other requests go to the Router.
 *
 * <p>One per event loop.
 */
final class RequestRouter implements Handler<HttpServerRequest> {
  private static final Logger log = LoggerFactory.getLogger(RequestRouter.class);

  /** In lower case, as HTTP/2 wants it: Vert.x would convert it for each request. */
  private static final CharSequence REQUEST_ID =
      HttpHeaders.createOptimized(CorrelationId.HEADER.toLowerCase(Locale.ROOT));

  private static final CharSequence CONTENT_TYPE_OPTIONS =
      HttpHeaders.createOptimized("X-Content-Type-Options");
  private static final CharSequence NOSNIFF = HttpHeaders.createOptimized("nosniff");

  private static final String ONE_YEAR = "max-age=31536000";

  /** UNKNOWN, DEADLINE_EXCEEDED, INTERNAL, UNAVAILABLE, DATA_LOSS: server-side errors. */
  private static final Set<String> GRPC_FAULTS = Set.of("2", "4", "13", "14", "15");

  private final DataRoute[] data;
  private final GrpcMethods grpc;
  private final Handler<HttpServerRequest> router;
  private final GatewayMetrics metrics;
  private final Authenticator authenticator;
  private final RateLimitAdmission admission;
  private final Traces traces;

  /**
   * For one event loop.
   *
   * @param data the data routes, matched in this order
   */
  RequestRouter(
      List<DataRoute> data,
      GrpcMethods grpc,
      Handler<HttpServerRequest> router,
      GatewayMetrics metrics,
      Authenticator authenticator,
      RateLimitAdmission admission,
      Traces traces) {
    this.data = data.toArray(new DataRoute[0]);
    this.grpc = grpc;
    this.router = router;
    this.metrics = metrics;
    this.authenticator = authenticator;
    this.admission = admission;
    this.traces = traces;
  }

  @Override
  public void handle(HttpServerRequest received) {
    HttpServerRequest request = HeadRequest.of(received);
    HttpServerResponse response = request.response();
    String requestId = CorrelationId.next();
    response.headers().set(REQUEST_ID, requestId);
    boolean isCall = GrpcRequests.isCall(request);
    if (!isCall) {
      response.headers().set(CONTENT_TYPE_OPTIONS, NOSNIFF);
    }
    if (InvalidRequests.rejectsFraming(request)) {
      return;
    }
    String path = Objects.requireNonNullElse(request.path(), "");
    DataRoute dataRoute = isCall ? null : dataRoute(path);
    RouteClass route =
        isCall ? RouteClass.GRPC : dataRoute != null ? dataRoute.classOf(request) : classOf(path);
    Ending ending = new Ending(request, route, System.nanoTime());
    GuardedConnection.of(request.connection()).whenOver(request, ending);
    Exchange exchange = new Exchange(request, requestId);
    // The read of a key is the hot path, and sets the header itself.
    if (!path.startsWith(KvRoutes.ROOT)) {
      exchange.preventCaching();
    }
    if (isCall && grpc.isAnonymous(path)) {
      serveCall(exchange, ending);
      return;
    }
    Future<?> caller =
        authenticator.prepare(
            request.getHeader(HttpHeaders.AUTHORIZATION),
            () -> RequestOrigin.of(request, requestId));
    if (caller.succeeded()) {
      dispatch(exchange, ending, path, dataRoute);
      return;
    }
    request.pause();
    caller.onComplete(known -> {
      ThrottledException.setRetryAfter(known.cause(), response);
      if (known.failed() && isCall) {
        exchange.refuseCall(Problems.errorOf(known.cause()));
      } else if (known.failed()) {
        exchange.fail(known.cause());
      } else if (exchange.open()) {
        dispatch(exchange, ending, path, dataRoute);
      }
      request.resume();
    });
  }

  private void dispatch(
      Exchange exchange, Ending ending, String path, @Nullable DataRoute dataRoute) {
    HttpServerRequest request = exchange.request();
    HttpServerResponse response = request.response();
    RouteClass route = ending.route;
    if (!RateLimitAdmission.isFree(route, request)) {
      ending.visit = admission.enter(exchange, route, path, ending.begunNanos);
      if (ending.visit == null) {
        return;
      }
    }
    if (route == RouteClass.GRPC) {
      serveCall(exchange, ending);
    } else if (dataRoute != null) {
      request.exceptionHandler(failure ->
          log.debug("request {} was cut off: {}", exchange.requestId(), failure.getMessage()));
      try {
        dataRoute.handle(exchange);
      } catch (RuntimeException e) {
        exchange.fail(e);
      }
    } else if (path.equals("*") && HttpMethod.OPTIONS.equals(request.method())) {
      exchange.options("GET, HEAD, PUT, POST, DELETE, OPTIONS");
    } else {
      // Security headers for browsers, which may display or cache the router's responses.
      response.putHeader("X-Frame-Options", "DENY").putHeader("Referrer-Policy", "no-referrer");
      if (request.isSSL()) {
        // No includeSubDomains: other services may run on subdomains of this host.
        response.putHeader("Strict-Transport-Security", ONE_YEAR);
      }
      router.handle(request);
    }
  }

  private void serveCall(Exchange exchange, Ending ending) {
    HttpServerRequest request = exchange.request();
    if (GrpcRequests.rejectsCompressed(request)) {
      exchange.dropBody();
      return;
    }
    if (GrpcRequests.streamsRequests(request) && ending.visit != null) {
      GuardedConnection.of(request.connection()).allowStreaming(request);
    }
    grpc.handle(exchange);
  }

  private @Nullable DataRoute dataRoute(String path) {
    for (DataRoute route : data) {
      if (route.matches(path)) {
        return route;
      }
    }
    return null;
  }

  /** Records metrics, span and usage when a response ends or its client disconnects. */
  private final class Ending implements Runnable {
    private final HttpServerRequest request;
    private final RouteClass route;
    private final long begunNanos;
    private final @Nullable Span span;
    private RateLimitAdmission.@Nullable Visit visit;

    Ending(HttpServerRequest request, RouteClass route, long begunNanos) {
      this.request = request;
      this.route = route;
      this.begunNanos = begunNanos;
      this.span = traces.begin(request, route);
    }

    @Override
    public void run() {
      long nowNanos = System.nanoTime();
      HttpServerResponse response = request.response();
      int status = status(response);
      metrics.request(route, status, nowNanos - begunNanos);
      if (span != null) {
        Traces.end(span, status);
      }
      if (visit != null) {
        visit.over(status, begunNanos, nowNanos);
      }
    }

    /** Returns 0 if no status was sent. A stream that its client closes keeps its status. */
    private int status(HttpServerResponse response) {
      if (!response.headWritten()) {
        return 0;
      }
      return route == RouteClass.GRPC ? statusOfCall(response) : response.getStatusCode();
    }

    /** Maps the gRPC status to an HTTP status, since gRPC sends failures with 200 too. */
    private int statusOfCall(HttpServerResponse response) {
      String trailer = response.trailers().get(GrpcRequests.STATUS);
      String status = trailer == null ? response.headers().get(GrpcRequests.STATUS) : trailer;
      if (status == null || status.equals("0")) {
        return response.getStatusCode();
      }
      return GRPC_FAULTS.contains(status) ? 500 : 400;
    }
  }

  /** Classifies a path that is not a data route. */
  private static RouteClass classOf(String path) {
    if (path.startsWith("/v1/auth/")) {
      return RouteClass.AUTH;
    }
    if (path.startsWith("/admin/")) {
      return path.endsWith("/events") ? RouteClass.EVENTS : RouteClass.ADMIN;
    }
    return path.startsWith("/ui/") || path.startsWith("/docs/") ? RouteClass.UI : RouteClass.OTHER;
  }
}
