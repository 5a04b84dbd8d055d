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

  /** Only tenants with waiting requests have a queue. */
  private final Map<Integer, Deque<Waiting>> queues = new HashMap<>();

  private record Waiting(
      RouteClass kind, long deadlineNanos, BooleanSupplier isGone, Promise<Void> admitted) {}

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
   * @param isUrgent whether the request may skip the queue, which puts its tenant into debt. It
   *     waits like others once that debt has reached its cap.
   * @param isGone whether the client has given up, so that the request costs nothing
   * @return fails with RATE_LIMITED
   */
  public Future<Void> admit(
      int tenantId, RouteClass kind, boolean isUrgent, long deadlineNanos, BooleanSupplier isGone) {
    TenantMeter tenant = meters.of(tenantId);
    long nowNanos = timer.nanoTime();
    Deque<Waiting> queue = queues.get(tenantId);
    if (isUrgent
        ? tenant.requests().borrow(1, nowNanos)
        : queue == null && take(tenant, nowNanos)) {
      tenant.served(kind);
      return Future.succeededFuture();
    }
    if (queue == null) {
      queue = new ArrayDeque<>();
      queues.put(tenantId, queue);
      timer.schedule(RETRY_MS, () -> drain(tenantId));
    } else if (queue.size() >= MAX_WAITING) {
      return Future.failedFuture(rejection(tenant));
    }
    Promise<Void> admitted = Promise.promise();
    queue.add(new Waiting(kind, deadlineNanos, isGone, admitted));
    tenant.delayed();
    return admitted.future();
  }

  private static boolean take(TenantMeter tenant, long nowNanos) {
    return tenant.bytes().hasAny(nowNanos) && tenant.requests().take(1, nowNanos);
  }

  private void drain(int tenantId) {
    TenantMeter tenant = meters.of(tenantId);
    Deque<Waiting> queue = requireNonNull(queues.get(tenantId));
    for (Waiting first = queue.peek(); first != null; first = queue.peek()) {
      long nowNanos = timer.nanoTime();
      if (nowNanos - first.deadlineNanos() >= 0 || first.isGone().getAsBoolean()) {
        queue.remove().admitted().fail(rejection(tenant));
      } else if (take(tenant, nowNanos)) {
        tenant.served(first.kind());
        queue.remove().admitted().complete();
      } else {
        timer.schedule(RETRY_MS, () -> drain(tenantId));
        return;
      }
    }
    queues.remove(tenantId);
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
  public void transferred(int tenantId, long in, long out) {
    meters.of(tenantId).transferred(in, out, timer.nanoTime());
  }

  /**
   * Counts a request and its connection for a tenant.
   *
   * @param isLong whether the request may stay open for any time
   * @throws QuorateException TOO_MANY_CONNECTIONS, TOO_MANY_REQUESTS
   */
  public void open(int tenantId, HttpServerRequest request, boolean isLong) {
    HttpConnection connection = request.connection();
    if (!connections.connect(connection, meters.of(tenantId))) {
      metrics.shed(ShedReason.CONNECTIONS);
      // Otherwise the tenant would keep the excess connection.
      var unused = connection.shutdown();
      throw ErrorCode.TOO_MANY_CONNECTIONS.error("the tenant has reached its connection limit");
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
