package io.quorate.storage.control.admin.tenant;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.internal.v1.StorageQuota;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UpdateTenantRequest;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.time.TimeSpan;
import io.quorate.storage.control.admin.access.ClientCaChanges;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.LinkedHashMap;
import java.util.Map;

/** Updates the tenant settings that staff may change. Pure. */
public final class TenantUpdate {
  /** With a shorter window, scans would fail between pages. */
  static final long LEAST_HISTORY_WINDOW_MS = 10_000;

  private TenantUpdate() {}

  public static TenantRecord apply(
      UpdateTenantRequest request, CatalogTransaction catalog, long clusterWindowMs) {
    String tenant = request.getName();
    catalog.describe("tenant.update", "tenant/" + tenant).setTenant(tenant);
    TenantRecord present = catalog.tenant(tenant);
    if (request.hasEtcd()) {
      catalog.detail("etcd", Boolean.toString(request.getEtcd()));
    }
    TenantRecord next = applied(present, request, clusterWindowMs);
    Map<String, Long> before = limits(present);
    limits(next)
        .forEach((name, limit) -> {
          long old = before.getOrDefault(name, 0L);
          if (old != limit) {
            catalog.detail(name, "from " + text(old) + " to " + text(limit));
          }
        });
    return catalog.update(
        present,
        request.hasClientCas()
            ? ClientCaChanges.apply(next, request.getClientCas(), catalog)
            : next);
  }

  /**
   * Returns the tenant with the update applied.
   *
   * @param clusterWindowMs how long the cluster keeps history: a tenant can have less, not more
   * @throws QuorateException if the update is invalid
   */
  static TenantRecord applied(
      TenantRecord present, UpdateTenantRequest request, long clusterWindowMs) {
    TenantRecord.Builder next = present.toBuilder();
    if (request.hasHistoryWindowMs()) {
      next.setHistoryWindowMs(window(request.getHistoryWindowMs(), clusterWindowMs));
    }
    if (request.hasStorageQuota()) {
      StorageQuota quota = request.getStorageQuota();
      if (quota.getWarnPercent() > 100 || quota.getMaxBytes() < 0 || quota.getMaxKeys() < 0) {
        throw invalid(
            "quota", "invalid quota: limits must not be negative, and warn_percent is at most 100");
      }
      if (quota.equals(StorageQuota.getDefaultInstance())) {
        next.clearStorageQuota();
      } else {
        next.setStorageQuota(quota);
      }
    }
    if (request.hasEtcd()) {
      if (request.getEtcd() && present.getShards() != 1) {
        throw invalid("etcd's API needs a tenant with one shard");
      }
      next.setEtcd(request.getEtcd());
    }
    if (request.hasRates()) {
      next.setRates(present.getRates().toBuilder().mergeFrom(request.getRates()));
    }
    TenantRecord changed = next.build();
    if (present.getShards() == 0 && !changed.equals(present)) {
      throw invalid(
          "tenant "
              + present.getName()
              + " holds no data, so it can't have limits or a history window");
    }
    return changed;
  }

  /** A tenant's limits, by their names in the audit log; 0 where it has none of its own. */
  private static Map<String, Long> limits(TenantRecord tenant) {
    Map<String, Long> limits = new LinkedHashMap<>();
    limits.put("max_bytes", tenant.getStorageQuota().getMaxBytes());
    limits.put("max_keys", tenant.getStorageQuota().getMaxKeys());
    limits.put("warn_percent", (long) tenant.getStorageQuota().getWarnPercent());
    limits.put("requests_per_second", tenant.getRates().getRequestsPerSecond());
    limits.put("bytes_per_second", tenant.getRates().getBytesPerSecond());
    limits.put("connections", (long) tenant.getRates().getConnections());
    limits.put("watches", (long) tenant.getRates().getWatches());
    limits.put("leases", (long) tenant.getRates().getLeases());
    limits.put("history_window_ms", tenant.getHistoryWindowMs());
    return limits;
  }

  private static String text(long limit) {
    return limit == 0 ? "none" : Long.toString(limit);
  }

  private static long window(long windowMs, long clusterWindowMs) {
    if (windowMs != 0 && Long.compareUnsigned(windowMs, LEAST_HISTORY_WINDOW_MS) < 0) {
      throw invalid(
          "a history window must be " + TimeSpan.text(LEAST_HISTORY_WINDOW_MS) + " at least");
    }
    if (Long.compareUnsigned(windowMs, clusterWindowMs) > 0) {
      throw ErrorCode.HISTORY_WINDOW_TOO_LONG.error(
          "the cluster keeps history for " + TimeSpan.text(clusterWindowMs) + " only");
    }
    return windowMs;
  }
}
