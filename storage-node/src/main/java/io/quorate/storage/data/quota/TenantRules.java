package io.quorate.storage.data.quota;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.StorageQuota;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.catalog.VersionRuleRecords;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.OperationLevel;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.apply.state.UsageShare;
import io.quorate.storage.data.group.Admission;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Admission control for the groups of one node: rejects requests of suspended tenants and for lost
 * shards, and enforces storage quotas and lease limits.
 *
 * <p>A tenant's usage in the group at hand is exact; for other groups, the {@link UsageLedger} has
 * a recent value. So a quota is exceeded by at most the writes of about two seconds. A tenant
 * without rules costs one map lookup. One thread calls {@link #learn}, any thread the rest.
 */
public final class TenantRules implements Admission {
  /**
   * How far existing keys of a tracked tenant may grow beyond its byte quota, in percent.
   * Kubernetes makes an object larger before it deletes it.
   */
  private static final int GROWTH_PERCENT = 5;

  /** The time that the clients of a resumed tenant get to renew their leases. */
  private static final long RENEWAL_NANOS = 60_000_000_000L;

  private final UsageLedger ledger;

  /** The suspended tenants, and until when the leases of resumed ones are spared. */
  private final Map<Integer, OptionalLong> spared = new ConcurrentHashMap<>();

  private volatile TenantDirectory tenants = TenantDirectory.EMPTY;
  private volatile boolean hasCatalog;
  private volatile boolean hasEtcdApi;
  private volatile boolean hasTransactions;
  private volatile boolean hasAuthors;
  private volatile boolean hasKeyPurges;
  private volatile boolean hasTtlChanges;
  private volatile boolean keepsRequestIds;

  public TenantRules(UsageLedger ledger) {
    this.ledger = ledger;
  }

  public void learn(TenantDirectory learned) {
    recall(learned);
    hasCatalog = true;
  }

  private void spareLeases(CatalogView view) {
    long now = System.nanoTime();
    spared.replaceAll((tenantId, until) ->
        until.isEmpty() && !isSuspended(tenant(tenantId))
            ? OptionalLong.of(now + RENEWAL_NANOS)
            : until);
    spared.values().removeIf(until -> until.orElse(now) - now < 0);
    if (FormatLevel.SAFE_DEFAULTS.isActiveIn(view)) {
      view.getTenantsList().stream()
          .filter(TenantRules::isSuspended)
          .forEach(tenant -> spared.put(tenant.getTenantId(), OptionalLong.empty()));
    }
  }

  @Override
  public Stream<Integer> cannotRenew() {
    long now = System.nanoTime();
    return spared.entrySet().stream()
        .filter(tenant -> tenant.getValue().orElse(now) - now >= 0)
        .map(Map.Entry::getKey);
  }

  /** Applies the rules of the node's previous run. The cluster's level may be higher by now. */
  void recall(TenantDirectory learned) {
    tenants = learned;
    hasEtcdApi = FormatLevel.ETCD_API.isActiveIn(learned.view());
    hasTransactions = FormatLevel.TRANSACTIONS.isActiveIn(learned.view());
    hasAuthors = FormatLevel.AUTHORS.isActiveIn(learned.view());
    hasKeyPurges = FormatLevel.LONG_RUNNING.isActiveIn(learned.view());
    hasTtlChanges = FormatLevel.OPERATIONS.isActiveIn(learned.view());
    keepsRequestIds = FormatLevel.OPERATIONS.isActiveIn(learned.view());
    spareLeases(learned.view());
  }

  @Override
  public boolean hasCatalog() {
    return hasCatalog;
  }

  @Override
  public boolean keepsRequestIds() {
    return keepsRequestIds;
  }

  @Override
  public boolean hasAuthors() {
    return hasAuthors;
  }

  private TenantRecord tenant(int tenantId) {
    return tenants.recordOrEmpty(tenantId);
  }

  /** How far back a tenant may read; 0: as far as the cluster keeps history. */
  public long historyWindowMs(int tenantId) {
    return tenant(tenantId).getHistoryWindowMs();
  }

  @Override
  public @Nullable ErrorCode refusalOfRead(int tenantId) {
    return suspension(tenant(tenantId));
  }

  static boolean isSuspended(TenantRecord tenant) {
    return tenant.getSuspended() || tenant.getRemoveAtMs() > 0;
  }

  /** A suspension from the previous run may be over, and gateways enforce the current ones. */
  private @Nullable ErrorCode suspension(TenantRecord tenant) {
    return hasCatalog && isSuspended(tenant) ? ErrorCode.TENANT_SUSPENDED : null;
  }

  @Override
  public @Nullable ErrorCode refusalOfRead(ReadOperation read) {
    TenantRecord tenant = tenant(read.tenantId());
    ErrorCode suspended = suspension(tenant);
    return suspended == null && LostShards.areNeeded(tenant, read)
        ? ErrorCode.SHARD_LOST
        : suspended;
  }

  @Override
  public @Nullable ErrorCode refusalOfFormat(Operation operation) {
    if ((!hasTransactions && OperationLevel.needsTransactions(operation))
        || (!hasTtlChanges && OperationLevel.changesTtl(operation))
        || (!hasKeyPurges && OperationLevel.isKeyPurge(operation))) {
      // The sender has checked the level, so this node's catalog is about to have it too.
      return ErrorCode.UNAVAILABLE;
    }
    // This is read before the level, which is set before it.
    boolean isLevelKnown = hasCatalog;
    ErrorCode tooNew = hasEtcdApi ? null : OperationLevel.refusalBelowEtcdApi(operation);
    // After a restart, a node can lead a group before it has the catalog.
    return tooNew == null || isLevelKnown ? tooNew : ErrorCode.UNAVAILABLE;
  }

  @Override
  public Outcome.@Nullable Refused refusalOfWrite(
      String groupId, Operation operation, GroupStateMachine machine) {
    int tenantId = operation.tenantId();
    TenantRecord tenant = tenant(tenantId);
    ErrorCode suspended = suspension(tenant);
    if (suspended != null) {
      return new Outcome.Refused(suspended);
    } else if (LostShards.areNeeded(tenant, operation)) {
      return new Outcome.Refused(ErrorCode.SHARD_LOST);
    }
    int maxLeases = tenant.getRates().getLeases();
    if (maxLeases > 0
        && operation.plain() instanceof Operation.GrantLease
        && machine.leases(tenantId) >= maxLeases) {
      return new Outcome.Refused(
          ErrorCode.TOO_MANY_LEASES,
          "the tenant has reached its limit of %s leases; revoke some, or ask an operator to raise the limit"
              .formatted(maxLeases));
    }
    if (!tenant.hasStorageQuota()) {
      return null;
    }
    StorageQuota quota = tenant.getStorageQuota();
    // Read first, so that the share includes every shard that this ownership has.
    Ownership owned = machine.ownership();
    UsageShare here = machine.share(tenantId);
    Usage usage =
        hasAllShards(groupId, tenantId, owned, here)
            ? here.usage()
            : ledger.total(groupId, tenantId, here);
    if (operation.plain() instanceof Operation.Ingest ingest) {
      return refusalOfBlock(ingest, tenant, usage, machine);
    }
    boolean hasAllBytes = isReached(quota.getMaxBytes(), usage.bytes());
    boolean hasAllKeys = isReached(quota.getMaxKeys(), usage.keys());
    if ((!hasAllBytes && !hasAllKeys) || !operation.adds()) {
      return null;
    }
    UsageGrowth growth = evaluate(operation, tenant, machine, UsageGrowth::of);
    boolean mayGrow =
        growth == UsageGrowth.BYTES
            && machine.tenantRevision(tenantId).isTracked()
            && usage.bytes() - quota.getMaxBytes() < quota.getMaxBytes() / 100 * GROWTH_PERCENT;
    if (hasAllBytes && growth != UsageGrowth.NONE && !mayGrow) {
      return QuotaRefusals.ofBytes(
          usage, quota.getMaxBytes(), 0, tenant.getVersionRulesCount() > 0);
    }
    return hasAllKeys && growth == UsageGrowth.KEYS
        ? QuotaRefusals.ofKeys(usage.keys(), quota.getMaxKeys(), 0)
        : null;
  }

  /**
   * Whether a group has all shards of a tenant. The routes may lag behind its last handover, or
   * name shards that it has not adopted yet.
   */
  private boolean hasAllShards(String groupId, int tenantId, Ownership owned, UsageShare here) {
    long newest = -1;
    for (ShardRangeRecord route : tenants.routes(tenantId)) {
      if (!route.getGroupId().equals(groupId)
          || owned.since(tenantId, route.getFirstShard()) == 0) {
        return false;
      }
      newest = Math.max(newest, route.getEpoch());
    }
    return newest >= here.handoverEpoch();
  }

  /** A block may be far larger than what is left of a quota, so it must fit as a whole. */
  private static Outcome.@Nullable Refused refusalOfBlock(
      Operation.Ingest ingest, TenantRecord tenant, Usage usage, GroupStateMachine machine) {
    Usage most = new Usage(ingest.block().keys(), ingest.block().dataBytes());
    // Only a block that may not fit is compared with the current keys.
    return excess(tenant, usage, most) == null
        ? null
        : excess(tenant, usage, evaluate(ingest, tenant, machine, UsageGrowth::addedBy));
  }

  private static Outcome.@Nullable Refused excess(TenantRecord tenant, Usage usage, Usage added) {
    StorageQuota quota = tenant.getStorageQuota();
    if (added.bytes() > 0 && isExceeded(quota.getMaxBytes(), usage.bytes() + added.bytes())) {
      return QuotaRefusals.ofBytes(
          usage, quota.getMaxBytes(), added.bytes(), tenant.getVersionRulesCount() > 0);
    }
    return added.keys() > 0 && isExceeded(quota.getMaxKeys(), usage.keys() + added.keys())
        ? QuotaRefusals.ofKeys(usage.keys(), quota.getMaxKeys(), added.keys())
        : null;
  }

  static boolean isAtQuota(TenantRecord tenant, Usage usage) {
    StorageQuota quota = tenant.getStorageQuota();
    return isReached(quota.getMaxBytes(), usage.bytes())
        || isReached(quota.getMaxKeys(), usage.keys());
  }

  private static boolean isExceeded(long most, long wanted) {
    return most != 0 && wanted > most;
  }

  private static boolean isReached(long most, long present) {
    return most != 0 && present >= most;
  }

  /** Applies a function to an operation and to the current versions of its keys. */
  private static <O extends Operation, R> R evaluate(
      O operation,
      TenantRecord tenant,
      GroupStateMachine machine,
      BiFunction<O, UsageGrowth.Stored, R> function) {
    try (StateView view = machine.view()) {
      long revision = view.position().revision();
      return function.apply(
          operation,
          new UsageGrowth.Stored(
              key ->
                  view.get(
                      StoreKeys.of(operation.tenantId(), operation.shardOf(key), key), revision),
              VersionRuleRecords.of(tenant)));
    }
  }
}
