package io.quorate.storage.service.rates;

import io.quorate.internal.v1.ShareReply;
import io.quorate.internal.v1.ShareRequest;
import io.quorate.internal.v1.TenantDemand;
import io.quorate.internal.v1.TenantShare;
import io.quorate.internal.v1.TenantTraffic;
import io.quorate.internal.v1.TrafficCounts;
import io.quorate.internal.v1.TrafficReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;

/**
 * The rate limit coordinator, at the leader of {@code meta}: collects each gateway's demand per
 * tenant and replies with its share of the tenant's limits. Silent gateways and idle tenants are
 * evicted.
 *
 * <p>The state is a few seconds old at most, so it is not replicated. A new leader gives no shares
 * until all gateways must have reported, and they keep their current ones; otherwise the first to
 * report would get everything. Thread-safe.
 */
public final class RateShares {
  /** Gateways report every second: one that is silent this long is evicted, freeing its share. */
  static final long GONE_NANOS = TimeUnit.SECONDS.toNanos(5);

  static final long LEARNING_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Long, since tenants without traffic are only reported occasionally. */
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(60);

  private final LongSupplier nanoTime;

  // Guarded by this.
  private final Map<String, Long> heardAt = new HashMap<>();
  private final Map<Integer, Map<String, Told>> tenants = new HashMap<>();
  private final Map<String, Integer> waitingConnections = new HashMap<>();
  private long since;
  private long sweptAt;

  private record Told(TenantDemand demand, long atNanos) {}

  public RateShares(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Records a gateway's demand, and returns its shares. */
  public synchronized ShareReply share(ShareRequest request) {
    long now = nanoTime.getAsLong();
    sweep(now);
    if (heardAt.isEmpty()) {
      since = now;
    }
    heardAt.put(request.getGatewayId(), now);
    waitingConnections.remove(request.getGatewayId());
    int waitingElsewhere = waitingConnections.values().stream().reduce(0, Math::max);
    waitingConnections.put(request.getGatewayId(), request.getLoad().getWaitingConnections());
    for (TenantDemand demand : request.getTenantsList()) {
      tenants
          .computeIfAbsent(demand.getTenantId(), tenantId -> new HashMap<>())
          .put(request.getGatewayId(), new Told(demand, now));
    }
    ShareReply.Builder reply = ShareReply.newBuilder();
    if (now - since >= LEARNING_NANOS) {
      reply.setGateways(heardAt.size()).setWaitingElsewhere(waitingElsewhere);
      for (TenantDemand demand : request.getTenantsList()) {
        reply.addTenants(share(demand, request.getGatewayId()));
      }
    }
    return reply.build();
  }

  private TenantShare share(TenantDemand own, String gatewayId) {
    List<TenantDemand> all = new ArrayList<>();
    all.add(own);
    int connections = 0;
    int watches = 0;
    for (Map.Entry<String, Told> other : told(own.getTenantId()).entrySet()) {
      if (!other.getKey().equals(gatewayId)) {
        TenantDemand demand = other.getValue().demand();
        all.add(demand);
        connections += demand.getConnections();
        watches += demand.getWatches();
      }
    }
    return TenantShare.newBuilder()
        .setTenantId(own.getTenantId())
        .setRequestsPerSecond(part(own.getRequestsLimit(), all, TenantDemand::getRequestsPerSecond))
        .setBytesPerSecond(part(own.getBytesLimit(), all, TenantDemand::getBytesPerSecond))
        .setConnectionsElsewhere(connections)
        .setWatchesElsewhere(watches)
        .build();
  }

  private double part(long limit, List<TenantDemand> all, ToDoubleFunction<TenantDemand> wanted) {
    if (limit == 0) {
      return 0;
    }
    double[] wishes = all.stream().mapToDouble(wanted).toArray();
    return MaxMinShares.share((double) limit, wishes, 0, heardAt.size());
  }

  /** Returns a tenant's traffic summed over all gateways; for id 0, that of each tenant. */
  public synchronized TrafficReply traffic(int tenantId) {
    sweep(nanoTime.getAsLong());
    if (tenantId == 0) {
      return all();
    }
    Map<String, Told> told = told(tenantId);
    TrafficReply.Builder sum = TrafficReply.newBuilder().setGateways(told.size());
    for (Told one : told.values()) {
      TenantDemand demand = one.demand();
      sum.setRequestsPerSecond(sum.getRequestsPerSecond() + demand.getRequestsPerSecond())
          .setBytesPerSecond(sum.getBytesPerSecond() + demand.getBytesPerSecond())
          .setConnections(sum.getConnections() + demand.getConnections())
          .setWatches(sum.getWatches() + demand.getWatches())
          .setSinceStart(sum(sum.getSinceStart(), demand.getSinceStart()));
    }
    return sum.build();
  }

  private TrafficReply all() {
    TrafficReply.Builder all = TrafficReply.newBuilder().setGateways(heardAt.size());
    tenants.forEach((tenantId, told) -> {
      TenantTraffic.Builder sum = all.addTenantsBuilder().setTenantId(tenantId);
      for (Told one : told.values()) {
        TenantDemand demand = one.demand();
        sum.setRequestsPerSecond(sum.getRequestsPerSecond() + demand.getRequestsPerSecond())
            .setBytesPerSecond(sum.getBytesPerSecond() + demand.getBytesPerSecond());
      }
    });
    return all.build();
  }

  private Map<String, Told> told(int tenantId) {
    return tenants.getOrDefault(tenantId, Map.of());
  }

  private static TrafficCounts sum(TrafficCounts one, TrafficCounts other) {
    return TrafficCounts.newBuilder()
        .setReads(one.getReads() + other.getReads())
        .setWrites(one.getWrites() + other.getWrites())
        .setBatches(one.getBatches() + other.getBatches())
        .setScans(one.getScans() + other.getScans())
        .setWatches(one.getWatches() + other.getWatches())
        .setLeases(one.getLeases() + other.getLeases())
        .setRejected(one.getRejected() + other.getRejected())
        .setBytesIn(one.getBytesIn() + other.getBytesIn())
        .setBytesOut(one.getBytesOut() + other.getBytesOut())
        .build();
  }

  /** Evicts silent gateways and unreported tenants, at most once a second. */
  private void sweep(long now) {
    if (now - sweptAt < TimeUnit.SECONDS.toNanos(1) && !heardAt.isEmpty()) {
      return;
    }
    sweptAt = now;
    heardAt.values().removeIf(at -> now - at > GONE_NANOS);
    waitingConnections.keySet().retainAll(heardAt.keySet());
    tenants
        .values()
        .removeIf(told -> {
          told.entrySet()
              .removeIf(one ->
                  !heardAt.containsKey(one.getKey())
                      || now - one.getValue().atNanos() > KEPT_NANOS);
          return told.isEmpty();
        });
  }
}
