package io.quorate.gateway.quota;

import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ShareReply;
import io.quorate.internal.v1.TenantDemand;
import io.quorate.internal.v1.TenantShare;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The meters of all tenants that this gateway has seen lately; one for all event loops. Any of them
 * may look up a meter; {@link #demands} and {@link #shares} are called by one thread.
 */
public final class TenantMeters {
  private static final long KEPT_NANOS = TimeUnit.HOURS.toNanos(1);

  private final CatalogSource catalogs;
  private final Supplier<RateLimits> configured;
  private final Map<Integer, TenantMeter> meters = new ConcurrentHashMap<>();
  private volatile TenantDirectory tenants = TenantDirectory.EMPTY;
  private volatile RateLimits defaults;
  private volatile int gateways = 1;
  private volatile int waitingElsewhere;
  private long learnedRevision = -1;
  private long toldAtNanos = System.nanoTime();

  /**
   * Creates an empty set of meters.
   *
   * @param configured the limits of tenants without limits of their own
   */
  public TenantMeters(CatalogSource catalogs, Supplier<RateLimits> configured) {
    this.catalogs = catalogs;
    this.configured = configured;
    this.defaults = configured.get();
  }

  TenantMeter of(int tenantId) {
    TenantMeter known = meters.get(tenantId);
    return known != null ? known : meters.computeIfAbsent(tenantId, this::made);
  }

  private TenantMeter made(int tenantId) {
    TenantMeter meter = new TenantMeter(tenantId, 1.0 / gateways, System.nanoTime());
    meter.limit(limitsOf(tenantId));
    return meter;
  }

  /** Charges a request's additional operations, beyond the one charged on admission. */
  public void more(int tenantId, int requests) {
    if (requests > 0) {
      of(tenantId).more(requests, System.nanoTime());
    }
  }

  /**
   * As {@link #more}, for requests with so many operations that the cap on debt would let a tenant
   * exceed its limit by sending several at once.
   *
   * @throws QuorateException RATE_LIMITED if the tenant's debt has reached the cap
   */
  public void requireMore(int tenantId, int requests) {
    TenantMeter meter = of(tenantId);
    if (requests > 0 && !meter.tryMore(requests, System.nanoTime())) {
      meter.rejected();
      throw ErrorCode.RATE_LIMITED.error(
          "the tenant exceeds its rate limit of requests per second, in which each record counts;"
              + " retry later");
    }
  }

  /** The number of gateways in the cluster, as last reported. */
  public int gateways() {
    return gateways;
  }

  /** The most connections that wait for their handshakes at another gateway, as last reported. */
  public int waitingElsewhere() {
    return waitingElsewhere;
  }

  /** Returns a tenant's limits over all gateways. */
  public RateLimits limits(int tenantId) {
    return of(tenantId).limits();
  }

  /** Whether a tenant's streams may send more: not while its byte bucket is in debt. */
  public boolean mayReceive(int tenantId) {
    TenantMeter meter = meters.get(tenantId);
    return meter == null
        || meter.limits().bytesPerSecond() == 0
        || meter.bytes().hasAny(System.nanoTime());
  }

  /** Loads the limits from the newest catalog, then returns each tenant's demand. */
  List<TenantDemand> demands() {
    long now = System.nanoTime();
    double seconds = Math.max(1e-3, (now - toldAtNanos) / 1e9);
    toldAtNanos = now;
    learn();
    List<TenantDemand> demands = new ArrayList<>();
    meters.values().removeIf(meter -> meter.idleSince(now - KEPT_NANOS));
    for (TenantMeter meter : meters.values()) {
      TenantDemand demand = meter.demand(seconds, now);
      if (demand != null) {
        demands.add(demand);
      }
    }
    return demands;
  }

  /** Applies the limits of the catalog and the configuration if they have changed. */
  private void learn() {
    CatalogView view;
    try {
      view = catalogs.current();
    } catch (QuorateException e) {
      return; // No catalog yet, so no request is served.
    }
    if (view.getRevision() == learnedRevision && defaults.equals(configured.get())) {
      return;
    }
    defaults = configured.get();
    learnedRevision = view.getRevision();
    tenants = catalogs.tenants();
    meters.forEach((tenantId, meter) -> meter.limit(limitsOf(tenantId)));
  }

  private RateLimits limitsOf(int tenantId) {
    return tenants.find(tenantId).map(tenant -> defaults.with(tenant.getRates())).orElse(defaults);
  }

  /** Applies the shares in a reply, which are in the order of the reported demands. */
  void shares(List<TenantDemand> told, ShareReply reply) {
    if (reply.getGateways() == 0) {
      return; // The catalog's leader is still collecting reports from the gateways.
    }
    gateways = reply.getGateways();
    waitingElsewhere = reply.getWaitingElsewhere();
    for (int i = 0; i < Math.min(told.size(), reply.getTenantsCount()); i++) {
      TenantShare share = reply.getTenants(i);
      TenantMeter meter = meters.get(share.getTenantId());
      if (meter != null && told.get(i).getTenantId() == share.getTenantId()) {
        meter.share(share, told.get(i));
      }
    }
  }
}
