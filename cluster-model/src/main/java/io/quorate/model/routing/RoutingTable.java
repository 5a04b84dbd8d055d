package io.quorate.model.routing;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.PausingJobs;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.catalog.VersionLosses;
import io.quorate.model.catalog.VersionRuleStarts;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.OperationLevel;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.VersionRules;
import io.quorate.proto.op.WriteContext;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * One catalog's routes, indexed for look-ups: tenant and shard to group, group to replicas, node to
 * address. Immutable; each new catalog yields a new table.
 *
 * <p>An inconsistent catalog (two groups for a shard, an unknown group) is rejected as a whole:
 * using part of it would misroute writes.
 */
public final class RoutingTable {
  private final Map<String, HostPort> nodes = new HashMap<>();
  private final Map<String, Set<String>> voters = new HashMap<>();
  private final Map<String, GroupRoute> groups = new HashMap<>();
  private final TenantDirectory directory;
  private final Set<Integer> removed = new HashSet<>();

  /** Built on first use, since most tenants send no request before the next table. */
  private final Map<Integer, TenantRoute> tenants = new ConcurrentHashMap<>();

  private final Map<Integer, VersionRules> versionRules = new ConcurrentHashMap<>();

  private RoutingTable(TenantDirectory directory) {
    this.directory = directory;
  }

  /**
   * Builds the table from a catalog.
   *
   * @throws IllegalArgumentException if the catalog is inconsistent
   */
  public static RoutingTable of(CatalogView view) {
    return of(TenantDirectory.of(view));
  }

  /**
   * As {@link #of(CatalogView)}, but checks only the tenants that have changed in the directory.
   */
  public static RoutingTable of(TenantDirectory directory) {
    CatalogView view = directory.view();
    RoutingTable table = new RoutingTable(directory);
    for (NodeRecord node : view.getNodesList()) {
      table.nodes.put(node.getNodeId(), HostPort.parse(node.getAddress()));
    }
    for (GroupRecord group : view.getGroupsList()) {
      table.groups.put(
          group.getGroupId(), new GroupRoute(group.getGroupId(), group.getReplicasList()));
      table.voters.put(group.getGroupId(), Set.copyOf(Memberships.of(group).getVotersList()));
    }
    view.getRemovedTenantsList().forEach(gone -> table.removed.add(gone.getTenantId()));
    if (!table.groups.keySet().containsAll(directory.shardsByGroup().keySet())) {
      throw new IllegalArgumentException("invalid route in the catalog: its group is unknown");
    }
    directory.changed().forEach(table::groupsByShard);
    return table;
  }

  private GroupRoute[] groupsByShard(int tenantId) {
    TenantRecord tenant = directory.recordOrEmpty(tenantId);
    int count = tenant.getShards();
    if (count < 0 || count > Shards.MAX_SHARDS || Integer.bitCount(count) > 1) {
      throw new IllegalArgumentException(
          "tenant " + tenant.getName() + " has " + count + " shards");
    }
    GroupRoute[] groupOfShard = new GroupRoute[count];
    directory.routes(tenantId).forEach(range -> assign(range, groupOfShard));
    return groupOfShard;
  }

  private @Nullable TenantRoute build(int tenantId) {
    GroupRoute[] groupOfShard = groupsByShard(tenantId);
    long tenantEpoch =
        directory.routes(tenantId).stream().mapToLong(ShardRangeRecord::getEpoch).max().orElse(0);
    return groupOfShard.length == 0
        ? null
        : new TenantRoute(tenantId, tenantEpoch, groupOfShard, pastMoves(tenantId));
  }

  /** Each route has its own copy of a handover. If one has lost the source, so has the move. */
  private List<ShardLayout.PastMove> pastMoves(int tenantId) {
    SortedMap<Long, ShardLayout.PastMove> byEpoch = new TreeMap<>();
    for (ShardRangeRecord route : directory.routes(tenantId)) {
      for (Handover handover : route.getHandoversList()) {
        ShardLayout.PastMove known = byEpoch.get(handover.getEpoch());
        BitSet shards = known == null ? new BitSet() : known.shards();
        shards.set(route.getFirstShard(), route.getLastShard() + 1);
        if (known == null || known.source() != null) {
          byEpoch.put(
              handover.getEpoch(),
              new ShardLayout.PastMove(handover, groups.get(handover.getSource()), shards));
        }
      }
    }
    return List.copyOf(byEpoch.values());
  }

  /** Whether all nodes can take consistent cuts and find the revision of a past time. */
  public boolean hasCutsAndTimes() {
    return FormatLevel.RECOVERY.isActiveIn(directory.view());
  }

  /** Whether all nodes can apply sorted blocks. */
  public boolean hasIngestion() {
    return FormatLevel.LARGE_DATA.isActiveIn(directory.view());
  }

  /** Whether all nodes have the format level {@link FormatLevel#UNDO}. */
  public boolean hasVersionReads() {
    return FormatLevel.UNDO.isActiveIn(directory.view());
  }

  /** Whether all nodes have the format level {@link FormatLevel#ETCD_ACCESS}. */
  public boolean hasContinuedReads() {
    return FormatLevel.ETCD_ACCESS.isActiveIn(directory.view());
  }

  /** Whether all nodes have the format level {@link FormatLevel#ETCD_API}. */
  public boolean hasEtcdApi() {
    return FormatLevel.ETCD_API.isActiveIn(directory.view());
  }

  /** The epoch that operations routed by this table carry. */
  public long epoch() {
    return directory.view().getEpoch();
  }

  /**
   * Returns the routes of a tenant's shards.
   *
   * @throws QuorateException TENANT_SUSPENDED, or UNAVAILABLE for a tenant that this catalog does
   *     not have (yet)
   */
  public TenantRoute tenant(int tenantId) {
    requireServed(tenantId);
    TenantRoute tenant = find(tenantId);
    if (tenant == null) {
      throw ErrorCode.UNAVAILABLE.error(
          "the routing table has no entry for this tenant; retry in a few seconds");
    }
    return tenant;
  }

  /** Returns a tenant's routes even if it is suspended; null if it is unknown or has no shards. */
  public @Nullable TenantRoute find(int tenantId) {
    TenantRoute known = tenants.get(tenantId);
    return known != null ? known : tenants.computeIfAbsent(tenantId, this::build);
  }

  /**
   * Checks that a tenant is not suspended, for streams and waits that were admitted earlier.
   *
   * @throws QuorateException TENANT_SUSPENDED
   */
  public void requireServed(int tenantId) {
    TenantRecord tenant = directory.recordOrEmpty(tenantId);
    if (tenant.getSuspended() || tenant.getRemoveAtMs() > 0 || removed.contains(tenantId)) {
      throw ErrorCode.TENANT_SUSPENDED.error(
          "the tenant is suspended; ask an operator to resume it");
    }
  }

  /** Whether all nodes have the format level {@link FormatLevel#MOVE_CONTINUITY}. */
  public boolean hasMoveContinuity() {
    return FormatLevel.MOVE_CONTINUITY.isActiveIn(directory.view());
  }

  /** Whether all nodes have the format level {@link FormatLevel#TRANSACTIONS}. */
  public boolean hasTransactions() {
    return FormatLevel.TRANSACTIONS.isActiveIn(directory.view());
  }

  /** Whether all nodes have the format level {@link FormatLevel#AUTHORS}. */
  public boolean hasAuthors() {
    return FormatLevel.AUTHORS.isActiveIn(directory.view());
  }

  /** Whether all nodes can search for the changes of a prefix. */
  public boolean hasChangeSearch() {
    return FormatLevel.LONG_RUNNING.isActiveIn(directory.view());
  }

  /** The Unix time at which a tenant was created; 0 if it is unknown. */
  public long createdAtMs(int tenantId) {
    return directory.find(tenantId).map(TenantRecord::getCreatedAtMs).orElse(0L);
  }

  /** Whether all nodes accept frames that they may queue. */
  public boolean hasPatientFrames() {
    return FormatLevel.LONG_RUNNING.isActiveIn(directory.view());
  }

  /** Whether all nodes can purge some keys without compacting their tenant. */
  public boolean hasKeyPurges() {
    return FormatLevel.LONG_RUNNING.isActiveIn(directory.view());
  }

  /** Whether a tenant has rules for keeping versions. */
  public boolean keepsVersions(int tenantId) {
    return directory.find(tenantId).filter(tenant -> tenant.getVersionRulesCount() > 0).isPresent();
  }

  /** The context for a change of a tenant's keys; none until all nodes can read it. */
  public WriteContext change(int tenantId, @Nullable Author author) {
    if (!hasAuthors()) {
      return WriteContext.NONE;
    }
    VersionRules known = versionRules.get(tenantId);
    return WriteContext.change(
        author,
        known != null
            ? known
            : versionRules.computeIfAbsent(
                tenantId,
                id -> new VersionRules(rulesSince(id, Long.MAX_VALUE).rules(), hasLastingUndo())));
  }

  /** Whether all nodes can merge equal kept versions, and revert from kept versions. */
  public boolean hasLastingUndo() {
    return FormatLevel.LONG_RUNNING.isActiveIn(directory.view());
  }

  /** As {@link VersionLosses#since}. */
  public List<Long> lossesSince(int tenantId, long timeMs) {
    return directory
        .find(tenantId)
        .map(tenant -> VersionLosses.since(directory.view().getCluster(), tenant, timeMs))
        .orElse(List.of());
  }

  /** As {@link VersionRuleStarts#since}. */
  public VersionRules rulesSince(int tenantId, long timeMs) {
    return directory
        .find(tenantId)
        .map(tenant -> VersionRuleStarts.since(tenant, timeMs))
        .orElse(VersionRules.NONE);
  }

  /**
   * The operation for a transaction of a tenant.
   *
   * @throws QuorateException if it has no keys, or if not all nodes can run it
   */
  public Operation.OfTxn transaction(int tenantId, int shardCount, Txn txn) {
    if (txn.isWide() && !txn.isPlainWrite()) {
      throw Txn.tooMany();
    } else if (txn.isWide() && !hasSafeDefaults()) {
      throw ErrorCode.TOO_MANY_OPERATIONS.error(
          "more than %s operations in a transaction need all storage nodes to be upgraded; finish the upgrade"
              .formatted(Limits.MAX_TXN_OPERATIONS));
    }
    Operation.OfTxn operation =
        Operation.OfTxn.of(tenantId, shardCount, epoch(), txn, hasTransactions());
    if (!hasTransactions() && OperationLevel.needsTransactions(operation)) {
      throw ErrorCode.OPERATION_UNKNOWN.error(
          "comparisons of a number, count or digest need all storage nodes to be upgraded; finish the upgrade");
    }
    return operation;
  }

  /** Rejects a change of a TTL, with OPERATION_UNKNOWN, until all nodes can apply it. */
  public void checkTtlChange(Operation operation) {
    if (!FormatLevel.OPERATIONS.isActiveIn(directory.view())
        && OperationLevel.changesTtl(operation)) {
      throw ErrorCode.OPERATION_UNKNOWN.error(
          "expire and persist need all storage nodes to be upgraded; finish the upgrade, or put the value again");
    }
  }

  /** The catalog from which this table was built. */
  public TenantDirectory directory() {
    return directory;
  }

  /** Whether all nodes can stage transactions. */
  public boolean hasParallelCommits() {
    return FormatLevel.OPERATIONS.isActiveIn(directory.view());
  }

  public boolean haveSameVoters(String groupId, String otherId) {
    return Objects.equals(voters.get(groupId), voters.get(otherId));
  }

  public boolean hasGroup(String groupId) {
    return groups.containsKey(groupId);
  }

  public @Nullable HostPort addressOf(String nodeId) {
    return nodes.get(nodeId);
  }

  /** All nodes by id. */
  public Map<String, HostPort> nodes() {
    return Map.copyOf(nodes);
  }

  private void assign(ShardRangeRecord range, GroupRoute[] groupOfShard) {
    GroupRoute group = groups.get(range.getGroupId());
    int first = range.getFirstShard();
    int last = range.getLastShard();
    if (group == null || first < 0 || first > last || last >= groupOfShard.length) {

      throw new IllegalArgumentException("invalid route in the catalog: " + range);
    }
    for (int shard = first; shard <= last; shard++) {
      if (groupOfShard[shard] != null) {
        throw new IllegalArgumentException("a shard has two routes: " + range);
      }
      groupOfShard[shard] = group;
    }
  }

  /** Whether all nodes can pause any tenant, and keep a compaction to etcd's API. */
  public boolean hasSafeDefaults() {
    return FormatLevel.SAFE_DEFAULTS.isActiveIn(directory.view());
  }

  /** The id of the job that may have paused a tenant. */
  public Optional<Long> pausingJob(int tenantId) {
    return PausingJobs.of(directory.view().getJobsList(), tenantId).map(JobRecord::getJobId);
  }
}
