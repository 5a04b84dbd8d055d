package io.quorate.runtime.fair;

import java.util.concurrent.TimeUnit;

/**
 * Tracks whether tenants compete for a resource, such as a group or an event loop. A tenant that is
 * alone is not paced. Thread-safe.
 */
public final class Contention {
  /** A resource stays shared for this long, so that a tenant with rare requests is protected. */
  private static final long SHARED_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Pauses leave the resource unused, so they need more recent light requests. */
  private static final long LIGHT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LastTwo all = new LastTwo();
  private final LastTwo light = new LastTwo();

  /** The two tenants that were seen last, which is enough to find one beside any tenant. */
  private static final class LastTwo {
    int lastId;
    long lastNanos;
    int formerId;
    long formerNanos;

    void saw(int tenantId, long nowNanos) {
      if (tenantId != lastId) {
        formerId = lastId;
        formerNanos = lastNanos;
        lastId = tenantId;
      }
      lastNanos = nowNanos;
    }

    boolean hasOtherSince(int tenantId, long sinceNanos) {
      return tenantId == lastId
          ? formerId != 0 && formerNanos - sinceNanos > 0
          : lastId != 0 && lastNanos - sinceNanos > 0;
    }
  }

  /** Records a request with its estimated work. Tenant 0 stands for no tenant, and is ignored. */
  public synchronized void saw(int tenantId, long work, long nowNanos) {
    if (tenantId != 0) {
      all.saw(tenantId, nowNanos);
      if (work <= Work.TURN) {
        light.saw(tenantId, nowNanos);
      }
    }
  }

  /** Whether several tenants have sent requests recently. */
  public synchronized boolean isShared(long nowNanos) {
    return all.hasOtherSince(all.lastId, nowNanos - SHARED_NANOS);
  }

  /** Whether another tenant is sending light requests. */
  public synchronized boolean hasLightNeighbour(int tenantId, long nowNanos) {
    return light.hasOtherSince(tenantId, nowNanos - LIGHT_NANOS);
  }
}
