package io.quorate.storage.data.group;

import io.quorate.internal.v1.TenantWork;
import io.quorate.storage.data.group.TenantOperations.Rate;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** How one replica's recent work is divided between its tenants. Immutable. */
public final class WorkShares {
  private static final int MAX_BUSIEST = 10;

  private final Map<Integer, Rate> rates;
  private final double total;

  public WorkShares(Map<Integer, Rate> rates) {
    this.rates = Map.copyOf(rates);
    this.total = rates.values().stream().mapToDouble(Rate::work).sum();
  }

  /** The figures of an idle tenant are all 0. */
  public TenantWork of(int tenantId) {
    Rate rate = rates.getOrDefault(tenantId, Rate.NONE);
    return TenantWork.newBuilder()
        .setTenantId(tenantId)
        .setShare(total == 0 ? 0 : rate.work() / total)
        .setWorkPerSecond(rate.work())
        .setOperationsPerSecond(rate.all())
        .setMeanWaitSeconds(rate.meanWaitSeconds())
        .build();
  }

  /** The tenants with the most work, in descending order. */
  public List<TenantWork> busiest() {
    return rates.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.comparingDouble(Rate::work).reversed()))
        .limit(MAX_BUSIEST)
        .map(tenant -> of(tenant.getKey()))
        .toList();
  }
}
