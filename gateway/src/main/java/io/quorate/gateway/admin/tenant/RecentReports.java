package io.quorate.gateway.admin.tenant;

import io.quorate.model.access.Principal;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Lets the users of a tenant share each report for a second, so that they can't multiply the calls
 * to the nodes. It holds only the reports of one second. For one event loop.
 */
public final class RecentReports<T> {
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Map<Integer, Future<T>> byTenant = new HashMap<>();
  private long clearedNanos = System.nanoTime();

  /** Returns the report on the caller's own tenant. Staff always get a new one, on any tenant. */
  public Future<T> get(Principal caller, Supplier<Future<T>> report) {
    if (System.nanoTime() - clearedNanos > MAX_AGE_NANOS) {
      byTenant.clear();
      clearedNanos = System.nanoTime();
    }
    return caller.isStaff()
        ? report.get()
        : byTenant.computeIfAbsent(caller.tenantId(), id -> report.get());
  }
}
