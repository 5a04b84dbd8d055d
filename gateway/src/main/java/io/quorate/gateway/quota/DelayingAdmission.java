package io.quorate.gateway.quota;

import static java.util.Objects.requireNonNull;

import io.quorate.gateway.batch.LoopTimer;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.gateway.metrics.ShedReason;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Admission control for clients that don't retry: a request beyond its tenant's rate limits waits
 * in a queue until the limits allow it, or until its deadline. It shares the meters and the
 * connection counts with {@link RateLimitAdmission}. One per event loop, used there only.
 */
public final class DelayingAdmission {
  static final int MAX_WAITING = 10_000;
  private static final int RETRY_MS = 5;

  private final TenantMeters meters;
  private final RateLimitAdmission connections;
  private final GatewayMetrics metrics;
  private final LoopTimer timer;

  /** Only tenants with waiting requests have queues. */
  private final Map<Integer, Queues> queues = new HashMap<>();

  /** How a request competes with the other requests of its tenant. */
  public enum Priority {
    /** It skips the queues, which puts its tenant into debt. At the debt's cap, it is small. */
    URGENT,
    /** It takes turns with the normal requests, and has a reserved part of the byte limit. */
    SMALL,
    NORMAL
  }

  private record Waiting(
      RouteClass kind, long deadlineNanos, BooleanSupplier isGone, Promise<Void> admitted) {}

  private static final class Queues {
    final Deque<Waiting> small = new ArrayDeque<>();
    final Deque<Waiting> normal = new ArrayDeque<>();
    boolean isTurnOfSmall = true;

    Deque<Waiting> of(boolean isSmall) {
      return isSmall ? small : normal;
    }
  }

  public DelayingAdmission(
      TenantMeters meters,
      RateLimitAdmission connections,
      GatewayMetrics metrics,
      LoopTimer timer) {
    this.meters = meters;
    this.connections = connections;
    this.metrics = metrics;
    this.timer = timer;
  }

  /**
   * Admits a request as soon as its tenant's limits allow it.
   *
   * @param isGone whether the client has given up, so that the request costs nothing
   * @return fails with RATE_LIMITED
   */
  public Future<Void> admit(
      int tenantId,
      RouteClass kind,
      Priority priority,
      long deadlineNanos,
      BooleanSupplier isGone) {
    TenantMeter tenant = meters.of(tenantId);
    long nowNanos = timer.nanoTime();
    Queues waiting = queues.get(tenantId);
    boolean isSmall = priority != Priority.NORMAL;
    if (priority == Priority.URGENT
        ? tenant.requests().borrow(1, nowNanos)
        : waiting == null && take(tenant, isSmall, nowNanos)) {
      tenant.served(kind);
      return Future.succeededFuture();
    }
    if (waiting == null) {
      waiting = new Queues();
      queues.put(tenantId, waiting);
      timer.schedule(RETRY_MS, () -> drain(tenantId));
    } else if (waiting.of(isSmall).size() >= MAX_WAITING) {
      return Future.failedFuture(rejection(tenant));
    }
    Promise<Void> admitted = Promise.promise();
    waiting.of(isSmall).add(new Waiting(kind, deadlineNanos, isGone, admitted));
    tenant.delayed();
    return admitted.future();
  }

  private static boolean take(TenantMeter tenant, boolean isSmall, long nowNanos) {
    return (tenant.bytes().hasAny(nowNanos) || (isSmall && tenant.smallBytes().hasAny(nowNanos)))
        && tenant.requests().take(1, nowNanos);
  }

  private void drain(int tenantId) {
    TenantMeter tenant = meters.of(tenantId);
    Queues waiting = requireNonNull(queues.get(tenantId));
    while (!waiting.small.isEmpty() || !waiting.normal.isEmpty()) {
      boolean isSmall = waiting.isTurnOfSmall;
      if (!endFirst(tenant, waiting, isSmall) && !endFirst(tenant, waiting, !isSmall)) {
        timer.schedule(RETRY_MS, () -> drain(tenantId));
        return;
      }
    }
    queues.remove(tenantId);
  }

  /** Admits or rejects the first request of one queue; false if it has none that can leave. */
  private boolean endFirst(TenantMeter tenant, Queues waiting, boolean isSmall) {
    Deque<Waiting> queue = waiting.of(isSmall);
    Waiting first = queue.peek();
    if (first == null) {
      return false;
    }
    long nowNanos = timer.nanoTime();
    if (nowNanos - first.deadlineNanos() >= 0 || first.isGone().getAsBoolean()) {
      queue.remove().admitted().fail(rejection(tenant));
    } else if (take(tenant, isSmall, nowNanos)) {
      tenant.served(first.kind());
      waiting.isTurnOfSmall = !isSmall;
      queue.remove().admitted().complete();
    } else {
      return false;
    }
    return true;
  }

  private QuorateException rejection(TenantMeter tenant) {
    tenant.rejected();
    metrics.shed(tenant.bytes().hasAny(timer.nanoTime()) ? ShedReason.REQUESTS : ShedReason.BYTES);
    return ErrorCode.RATE_LIMITED.error("the tenant exceeds its rate limit");
  }

  /** Records how a call has ended, for its tenant's time series. */
  public void completed(int tenantId, RouteClass kind, int status, long nanos) {
    meters.of(tenantId).completed(kind, status, nanos);
  }

  /** Charges the bytes that a request has received or sent. */
  public void transferred(int tenantId, Priority priority, long in, long out) {
    TenantMeter tenant = meters.of(tenantId);
    long nowNanos = timer.nanoTime();
    tenant.transferred(in, out, nowNanos);
    if (priority == Priority.SMALL) {
      tenant.smallBytes().charge(in + out, nowNanos);
    }
  }

  /** Counts a connection without a request for a tenant, unless that has reached its limit. */
  public boolean connect(int tenantId, HttpConnection connection) {
    return connections.connect(connection, meters.of(tenantId));
  }

  /**
   * Counts a request and its connection for a tenant.
   *
   * @param isLong whether the request may stay open for any time
   * @throws QuorateException TOO_MANY_CONNECTIONS, TOO_MANY_REQUESTS
   */
  public void open(int tenantId, HttpServerRequest request, boolean isLong) {
    HttpConnection connection = request.connection();
    if (!connect(tenantId, connection)) {
      metrics.shed(ShedReason.CONNECTIONS);
      // Otherwise the tenant would keep the excess connection.
      var _ = connection.shutdown();
      throw ErrorCode.TOO_MANY_CONNECTIONS.error(
          "the tenant has reached its connection limit; close some, add gateways, or raise its limit");
    }
    connections.open().admit(request, tenantId, isLong);
  }

  /**
   * Counts a watch for a tenant.
   *
   * @return to be run once, when the watch has ended
   * @throws QuorateException TOO_MANY_REQUESTS
   */
  public Runnable requireWatch(int tenantId) {
    TenantMeter tenant = meters.of(tenantId);
    if (!tenant.watch()) {
      metrics.shed(ShedReason.WATCHES);
      throw ErrorCode.TOO_MANY_REQUESTS.error("the tenant has reached its watch limit");
    }
    return tenant::unwatch;
  }
}
