package io.quorate.storage.quota;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.StorageQuota;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Operation;
import io.quorate.storage.apply.GroupStateMachine;
import io.quorate.storage.apply.StateView;
import io.quorate.storage.apply.StoreKeys;
import io.quorate.storage.apply.Usage;
import io.quorate.storage.group.Admission;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Admission control for the groups of one node: rejects requests of suspended tenants, and enforces
 * storage quotas and lease limits.
 *
 * <p>A tenant's usage in the group at hand is exact; for other groups, the {@link UsageLedger} has
 * a recent value. So a quota is exceeded by at most the writes of about two seconds. A tenant
 * without rules costs one map lookup. One thread calls {@link #learn}, any thread the rest.
 */
public final class TenantRules implements Admission {
  private final UsageLedger ledger;
  private volatile Map<Integer, TenantRecord> tenants = Map.of();

  public TenantRules(UsageLedger ledger) {
    this.ledger = ledger;
  }

  public void learn(CatalogView view) {
    Map<Integer, TenantRecord> learned = new HashMap<>();
    view.getTenantsList().forEach(tenant -> learned.put(tenant.getTenantId(), tenant));
    tenants = learned;
  }

  private TenantRecord tenant(int tenantId) {
    return tenants.getOrDefault(tenantId, TenantRecord.getDefaultInstance());
  }

  /** How far back a tenant may read; 0: as far as the cluster keeps history. */
  public long historyWindowMs(int tenantId) {
    return tenant(tenantId).getHistoryWindowMs();
  }

  @Override
  public @Nullable ErrorCode refusalOfRead(int tenantId) {
    TenantRecord tenant = tenant(tenantId);
    return tenant.getSuspended() || tenant.getRemoveAtMs() > 0 ? ErrorCode.TENANT_SUSPENDED : null;
  }

  @Override
  public @Nullable ErrorCode refusalOfWrite(
      String groupId, Operation operation, GroupStateMachine machine) {
    int tenantId = operation.tenantId();
    ErrorCode suspended = refusalOfRead(tenantId);
    if (suspended != null) {
      return suspended;
    }
    TenantRecord tenant = tenant(tenantId);
    int maxLeases = tenant.getRates().getLeases();
    if (maxLeases > 0 && grants(operation) && machine.leases(tenantId) >= maxLeases) {
      return ErrorCode.TOO_MANY_LEASES;
    }
    if (!tenant.hasStorageQuota()) {
      return null;
    }
    StorageQuota quota = tenant.getStorageQuota();
    Usage usage = ledger.total(groupId, tenantId, machine.usage(tenantId));
    boolean hasAllBytes = isReached(quota.getMaxBytes(), usage.bytes());
    boolean hasAllKeys = isReached(quota.getMaxKeys(), usage.keys());
    if ((!hasAllBytes && !hasAllKeys) || !operation.adds()) {
      return null;
    }
    UsageGrowth growth = growth(operation, machine);
    if (hasAllBytes && growth != UsageGrowth.NONE) {
      return ErrorCode.STORAGE_QUOTA_EXCEEDED;
    }
    return hasAllKeys && growth == UsageGrowth.KEYS ? ErrorCode.KEY_QUOTA_EXCEEDED : null;
  }

  private static boolean grants(Operation operation) {
    Operation inner =
        operation instanceof Operation.Idempotent idempotent ? idempotent.operation() : operation;
    return inner instanceof Operation.GrantLease;
  }

  private static boolean isReached(long most, long present) {
    return most != 0 && present >= most;
  }

  private static UsageGrowth growth(Operation operation, GroupStateMachine machine) {
    try (StateView view = machine.view()) {
      long revision = view.position().revision();
      return UsageGrowth.of(
          operation,
          key -> view.get(StoreKeys.of(operation.tenantId(), operation.shard(), key), revision));
    }
  }
}
