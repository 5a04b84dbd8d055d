package io.quorate.gateway.quota;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;

/**
 * The rate limit headers of draft-ietf-httpapi-ratelimit-headers: a tenant's quota and what remains
 * of it. They are sent with rejections and when little remains, so other responses pay nothing.
 */
final class RateHeaders {
  private static final CharSequence POLICY = HttpHeaders.createOptimized("RateLimit-Policy");
  private static final CharSequence LIMIT = HttpHeaders.createOptimized("RateLimit");

  private RateHeaders() {}

  /** Sets the headers for the request and byte limits, whichever are configured. */
  static void set(MultiMap headers, TenantMeter meter, long nowNanos) {
    RateLimits limits = meter.limits();
    StringBuilder policy = new StringBuilder();
    StringBuilder left = new StringBuilder();
    if (limits.requestsPerSecond() > 0) {
      policy.append("\"requests\";q=").append(limits.requestsPerSecond()).append(";w=1");
      append(left, "\"requests\"", meter.requests(), nowNanos);
    }
    if (limits.bytesPerSecond() > 0) {
      policy.append(policy.isEmpty() ? "" : ", ");
      policy.append("\"bytes\";q=").append(limits.bytesPerSecond());
      policy.append(";qu=\"content-bytes\";w=1");
      append(left, "\"bytes\"", meter.bytes(), nowNanos);
    }
    if (!policy.isEmpty()) {
      headers.set(POLICY, policy.toString()).set(LIMIT, left.toString());
    }
  }

  private static void append(StringBuilder out, String name, TokenBucket bucket, long nowNanos) {
    out.append(out.isEmpty() ? "" : ", ").append(name);
    out.append(";r=").append(bucket.left(nowNanos));
    out.append(";t=").append(bucket.secondsToWait(nowNanos));
  }
}
