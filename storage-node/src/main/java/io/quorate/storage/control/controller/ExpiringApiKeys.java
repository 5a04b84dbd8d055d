package io.quorate.storage.control.controller;

import io.quorate.client.admin.ApiKeyLabel;
import io.quorate.internal.v1.ApiKeyRecord;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.proto.time.Timestamps;
import io.quorate.storage.cluster.catalog.CatalogRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the API keys whose expiry is about to stop a program. A sweep reads one page of
 * the catalog at each tick. On the reconciler thread, except {@link #count}.
 */
public final class ExpiringApiKeys {
  private static final Logger LOG = LoggerFactory.getLogger(ExpiringApiKeys.class);
  private static final int PAGE_KEYS = 500;
  private static final int MAX_LOGGED = 20;
  private static final long PAUSE_MS = 60_000;
  private static final long DAY_MS = 86_400_000;

  /** The keys that the log has named within a day. */
  private final Map<String, Long> loggedAtMs = new HashMap<>();

  private String after = "";
  private int found;
  private long nextSweepMs = Long.MIN_VALUE;
  private volatile int count;

  /** The result of the last sweep; 0 unless this node leads {@code meta}. */
  public int count() {
    return count;
  }

  void reset() {
    after = "";
    found = 0;
    count = 0;
    nextSweepMs = Long.MIN_VALUE;
  }

  /**
   * Continues the sweep, if one is due.
   *
   * @param page reads up to a number of API keys after a name
   */
  void tick(
      BiFunction<String, Integer, List<CatalogRecord>> page,
      TenantDirectory tenants,
      long nowMs,
      long monotonicMs) {
    if (monotonicMs < nextSweepMs) {
      return;
    }
    List<CatalogRecord> records = page.apply(after, PAGE_KEYS);
    for (CatalogRecord record : records) {
      after = record.key();
      ApiKeyRecord key = record.parse(ApiKeyRecord.parser());
      if (isDue(key, nowMs)) {
        tenants
            .find(key.getTenantId())
            .filter(tenant -> tenant.getRemoveAtMs() == 0)
            .ifPresent(tenant -> report(tenant.getName(), key, monotonicMs));
      }
    }
    if (records.isEmpty()) {
      count = found;
      found = 0;
      after = "";
      nextSweepMs = monotonicMs + PAUSE_MS;
      loggedAtMs.values().removeIf(atMs -> monotonicMs - atMs > DAY_MS);
    }
  }

  /** Keys that are short-lived on purpose would keep an alert firing. */
  private static boolean isDue(ApiKeyRecord key, long nowMs) {
    long leftMs = key.getExpiresAtMs() - nowMs;
    long lifetimeMs = key.getExpiresAtMs() - key.getCreatedAtMs();
    return key.getLastUsedAtMs() != 0
        && lifetimeMs >= DAY_MS
        && leftMs > 0
        && leftMs < Math.min(ApiKeyLabel.WARNING_PERIOD.toMillis(), lifetimeMs / 3);
  }

  private void report(String tenant, ApiKeyRecord key, long monotonicMs) {
    if (++found <= MAX_LOGGED && loggedAtMs.putIfAbsent(key.getKeyId(), monotonicMs) == null) {
      LOG.warn(
          "API key expires soon tenant={} key={} user={} expires_at={}",
          tenant,
          key.getKeyId(),
          key.getUsername(),
          Timestamps.of(key.getExpiresAtMs()));
    }
  }
}
