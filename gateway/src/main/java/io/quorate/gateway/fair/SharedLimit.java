package io.quorate.gateway.fair;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the number of long-lived things of one kind over all event loops, such as watches. A
 * tenant may have three quarters of them. Thread-safe.
 */
public final class SharedLimit {
  private final String things;
  private final int limit;

  // Guarded by this.
  private final Map<Integer, Integer> byTenant = new HashMap<>();
  private int used;

  /**
   * Creates a limit of which nothing is used.
   *
   * @param things what is counted, in the plural
   */
  public SharedLimit(String things, int limit) {
    this.things = things;
    this.limit = limit;
  }

  public int limit() {
    return limit;
  }

  /**
   * Counts one more for a tenant.
   *
   * @throws QuorateException TOO_MANY_REQUESTS
   */
  public synchronized void acquire(int tenantId) {
    int tenantLimit = limit - limit / 4;
    if (used >= limit || byTenant.getOrDefault(tenantId, 0) >= tenantLimit) {
      throw ErrorCode.TOO_MANY_REQUESTS.error(
          "too many %s at this gateway, which holds %s and %s of one tenant; close some, add gateways, or raise their heap with -Xmx"
              .formatted(things, limit, tenantLimit));
    }
    used++;
    byTenant.merge(tenantId, 1, Integer::sum);
  }

  public synchronized void release(int tenantId) {
    used--;
    byTenant.computeIfPresent(tenantId, (id, count) -> count == 1 ? null : count - 1);
  }
}
