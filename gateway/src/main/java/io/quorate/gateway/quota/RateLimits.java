package io.quorate.gateway.quota;

import io.quorate.internal.v1.RateQuota;

/**
 * A tenant's rate limits, over all gateways together; 0: no limit.
 *
 * @param bytesPerSecond of bodies, in both directions
 */
public record RateLimits(
    long requestsPerSecond, long bytesPerSecond, int connections, int watches) {
  public static final RateLimits NONE = new RateLimits(0, 0, 0, 0);

  /** Returns these defaults, overridden by the limits that the tenant's quota sets. */
  public RateLimits with(RateQuota own) {
    return new RateLimits(
        own.getRequestsPerSecond() == 0 ? requestsPerSecond : own.getRequestsPerSecond(),
        own.getBytesPerSecond() == 0 ? bytesPerSecond : own.getBytesPerSecond(),
        own.getConnections() == 0 ? connections : own.getConnections(),
        own.getWatches() == 0 ? watches : own.getWatches());
  }
}
