package io.quorate.gateway.quota;

import io.quorate.gateway.auth.Access;
import io.quorate.gateway.batch.LoopTimer;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.gateway.metrics.ShedReason;
import io.quorate.model.access.Principal;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admission control: enforces tenants' rate limits before a request's body is read, since rejected
 * requests come in any number and must cost next to nothing.
 *
 * <p>So the caller is verified here first, and once more by the route, from the cache, for its
 * rights. One per event loop, used there only.
 */
public final class RateLimitAdmission {
  private static final Logger log = LoggerFactory.getLogger(RateLimitAdmission.class);

  private final TenantMeters meters;
  private final Access access;
  private final GatewayMetrics metrics;
  private final IntSupplier tenantConnections;
  private final OpenRequests open;
  private final DelayedRejections late;
  private final Map<HttpConnection, Connected> connections = new HashMap<>();
  private final Set<Visit> streams = new HashSet<>();

  private static final class Connected {
    @Nullable TenantMeter tenant;
  }

  /**
   * Creates the admission control of one event loop.
   *
   * @param tenantConnections most connections of one tenant at this gateway, whatever its quota
   */
  public RateLimitAdmission(
      TenantMeters meters,
      Access access,
      GatewayMetrics metrics,
      IntSupplier tenantConnections,
      OpenRequests open,
      LoopTimer timer) {
    this.meters = meters;
    this.access = access;
    this.metrics = metrics;
    this.tenantConnections = tenantConnections;
    this.open = open;
    this.late = new DelayedRejections(timer);
  }

  /** An admitted request. */
  public final class Visit {
    private final TenantMeter tenant;
    private final RouteClass kind;
    private final HttpServerRequest request;
    private long chargedOut;

    private Visit(TenantMeter tenant, RouteClass kind, HttpServerRequest request) {
      this.tenant = tenant;
      this.kind = kind;
      this.request = request;
    }

    /** Records that the response has ended or the client has disconnected. Call it once. */
    public void over(int status, long begunNanos, long nowNanos) {
      tenant.completed(kind, status, nowNanos - begunNanos);
      if (kind == RouteClass.WATCH) {
        tenant.unwatch();
        streams.remove(this);
      }
      charge(request.bytesRead(), nowNanos);
    }

    private void charge(long in, long nowNanos) {
      long out = request.response().bytesWritten();
      if (in == 0 && out == chargedOut) {
        return;
      }
      tenant.transferred(in, out - chargedOut, nowNanos);
      chargedOut = out;
    }
  }

  /**
   * Admits a request that is not {@link #isFree exempt}, or rejects it, possibly after a delay.
   *
   * @return null if it is rejected
   */
  public @Nullable Visit enter(Exchange exchange, RouteClass route, String path, long nowNanos) {
    RouteClass kind = kindOf(route, path);
    if (kind == null) {
      throw new IllegalArgumentException(route + " is free");
    }
    HttpServerRequest request = exchange.request();
    boolean isCall = route == RouteClass.GRPC;
    Principal caller;
    try {
      caller =
          isCall
              ? access.authenticator().authenticate(request.getHeader(HttpHeaders.AUTHORIZATION))
              : access.caller(request);
      open.admit(request, caller.tenantId(), kind == RouteClass.WATCH);
    } catch (QuorateException e) {
      refuse(exchange, isCall, e);
      return null;
    }
    TenantMeter tenant = meters.of(caller.tenantId());
    QuorateException refusal = refusal(tenant, kind, request.connection(), nowNanos);
    if (refusal != null) {
      tenant.rejected();
      if (refusal.code() == ErrorCode.RATE_LIMITED) {
        // Set the headers now: the buckets refill before the delayed rejection is sent.
        setRates(exchange, tenant, nowNanos);
        exchange.dropBody();
        late.add(() -> refuse(exchange, isCall, refusal));
      } else {
        refuse(exchange, isCall, refusal);
        if (refusal.code() == ErrorCode.TOO_MANY_CONNECTIONS) {
          // Otherwise the tenant would keep the excess connection.
          var _ = request.connection().shutdown();
        }
      }
      return null;
    }
    tenant.served(kind);
    exchange.letIn(caller.tenantId());
    if (tenant.requests().isLow(nowNanos) || tenant.bytes().isLow(nowNanos)) {
      RateHeaders.set(request.response().headers(), tenant, nowNanos);
    }
    Visit visit = new Visit(tenant, kind, request);
    if (kind == RouteClass.WATCH) {
      streams.add(visit);
    }
    return visit;
  }

  /** Charges an exempt request to its tenant's open requests, if its caller is signed in. */
  public void enterFree(HttpServerRequest request) {
    try {
      open.admit(request, access.caller(request).tenantId(), false);
    } catch (QuorateException e) {
      log.debug("request stays in the budget of unauthenticated callers reason={}", e.detail());
    }
  }

  OpenRequests open() {
    return open;
  }

  /** Whether a request is exempt from tenants' limits. */
  public static boolean isFree(RouteClass route, HttpServerRequest request) {
    return kindOf(route, "") == null || HttpMethod.OPTIONS.equals(request.method());
  }

  /** Returns the class that a request is metered as; null if it is exempt, as a sign-in is. */
  private static @Nullable RouteClass kindOf(RouteClass route, String path) {
    return switch (route) {
      case AUTH, ADMIN, EVENTS, UI, OTHER -> null;
      case GRPC ->
          switch (path) {
            case "/quorate.v1.Kv/Get" -> RouteClass.KV_READ;
            case "/quorate.v1.Kv/Put", "/quorate.v1.Kv/Delete", "/quorate.v1.Kv/Expire" ->
                RouteClass.KV_WRITE;
            case "/quorate.v1.Kv/Scan",
                "/quorate.v1.Kv/History",
                "/quorate.v1.Lock/List",
                "/quorate.v1.Election/List" ->
                RouteClass.SCAN;
            case "/quorate.v1.Watch/Watch" -> RouteClass.WATCH;
            case "/quorate.v1.Kv/Batch", "/quorate.v1.Kv/Txn" -> RouteClass.BATCH;
            default -> RouteClass.LEASE;
          };
      default -> route;
    };
  }

  private @Nullable QuorateException refusal(
      TenantMeter tenant, RouteClass kind, HttpConnection connection, long nowNanos) {
    if (!tenant.bytes().hasAny(nowNanos)) {
      metrics.shed(ShedReason.BYTES);
      return ErrorCode.RATE_LIMITED.error(
          "the tenant exceeds its rate limit of bytes per second; retry after the time in"
              + " Retry-After");
    }
    if (!tenant.requests().take(1, nowNanos)) {
      metrics.shed(ShedReason.REQUESTS);
      return ErrorCode.RATE_LIMITED.error(
          "the tenant exceeds its rate limit of requests per second; retry after the time in"
              + " Retry-After");
    }
    if (!connect(connection, tenant)) {
      metrics.shed(ShedReason.CONNECTIONS);
      return ErrorCode.TOO_MANY_CONNECTIONS.error(
          "the tenant has reached its connection limit; reuse or close connections");
    }
    if (kind == RouteClass.WATCH && !tenant.watch()) {
      metrics.shed(ShedReason.WATCHES);
      return ErrorCode.TOO_MANY_REQUESTS.error(
          "the tenant has reached its watch limit; close watches, or watch a prefix");
    }
    return null;
  }

  /** Counts a connection against the tenant that used it last: proxies share connections. */
  boolean connect(HttpConnection connection, TenantMeter tenant) {
    Connected known = connections.get(connection);
    if (known == null || known.tenant == tenant) {
      return true;
    }
    if (!tenant.connect(tenantConnections.getAsInt())) {
      return false;
    }
    if (known.tenant != null) {
      known.tenant.disconnect();
    }
    known.tenant = tenant;
    return true;
  }

  /** Registers a new client connection. */
  public void opened(HttpConnection connection) {
    connections.put(connection, new Connected());
  }

  public void closed(HttpConnection connection) {
    Connected known = connections.remove(connection);
    if (known != null && known.tenant != null) {
      known.tenant.disconnect();
    }
  }

  /** Charges the bytes that streams have sent; call it several times a second. */
  public void chargeStreams() {
    long nowNanos = System.nanoTime();
    streams.forEach(stream -> stream.charge(0, nowNanos));
  }

  private static void setRates(Exchange exchange, TenantMeter tenant, long nowNanos) {
    long seconds =
        Math.max(tenant.requests().secondsToWait(nowNanos), tenant.bytes().secondsToWait(nowNanos));
    exchange.response().headers().set(HttpHeaders.RETRY_AFTER, Long.toString(seconds));
    RateHeaders.set(exchange.response().headers(), tenant, nowNanos);
  }

  private static void refuse(Exchange exchange, boolean isCall, QuorateException refusal) {
    if (isCall) {
      exchange.refuseCall(refusal);
    } else {
      exchange.fail(refusal);
    }
  }
}
