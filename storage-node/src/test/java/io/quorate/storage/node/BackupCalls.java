package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.RestoreInPlaceRequest;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.Await;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The calls that tests of backups make to a cluster, which the subclass starts. */
abstract class BackupCalls {
  static final ScanBudget ALL = new ScanBudget(Integer.MAX_VALUE, Integer.MAX_VALUE, false, false);

  static TestCluster cluster;

  /** Of restored tenants: each attempt has another one. */
  static final Map<String, String> names = new HashMap<>();

  static JobRecord restoreInPlace(RestoreInPlaceRequest.Builder request) {
    JobRecord job = ended(change(CatalogChange.newBuilder().setRestoreInPlace(request)));
    assertThat(job.getResult()).as(job.getError()).isEqualTo("ok");
    return job;
  }

  /** Where a key is. */
  static ShardRangeRecord route(String tenantName, String key) {
    TenantRecord tenant = tenant(tenantName);
    int shard = Shards.shardOf(key.getBytes(StandardCharsets.UTF_8), tenant.getShards());
    return routes(tenant).stream()
        .filter(route -> route.getFirstShard() <= shard && shard <= route.getLastShard())
        .findFirst()
        .orElseThrow();
  }

  static void delete(String tenantName, String key) {
    ShardRangeRecord route = route(tenantName, key);
    byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
    int shard = Shards.shardOf(bytes, tenant(tenantName).getShards());
    Operation delete =
        new Operation.Delete(route.getTenantId(), shard, route.getEpoch(), Condition.ALWAYS, bytes);
    var _ =
        TestCluster.eventually(
            20_000,
            "deletion",
            () ->
                outcome(
                    leader(route.getGroupId())
                        .propose(new Command.Data(delete))
                        .toCompletableFuture()
                        .join()));
  }

  static CatalogChanged createTenant(String name, int shards) {
    return createTenant(CreateTenantRequest.newBuilder().setName(name).setShards(shards));
  }

  static CatalogChanged createTenant(CreateTenantRequest.Builder tenant) {
    return new ClusterOperator(cluster)
        .changeOnce(CatalogChange.newBuilder().setCreateTenant(tenant));
  }

  static BackupRequest backup(String backupId) {
    return BackupRequest.newBuilder().setBackupId(backupId).build();
  }

  static List<BackupInfo> list(String backupId) throws Exception {
    List<BackupInfo> backups = new ArrayList<>();
    for (var manifest :
        cluster.callMeta(Methods.NODE_LIST_BACKUPS, backup(backupId)).getManifestsList()) {
      backups.add(ApiJson.MAPPER.readValue(manifest.toByteArray(), BackupInfo.class));
    }
    return backups;
  }

  static JobRecord create(String tenant) {
    return change(
        CatalogChange.newBuilder()
            .setCreateBackup(CreateBackupRequest.newBuilder().setTenant(tenant)));
  }

  static JobRecord restore(String backupId, String into, int shards) {
    return change(
        CatalogChange.newBuilder()
            .setRestoreBackup(
                RestoreBackupRequest.newBuilder()
                    .setBackupId(backupId)
                    .setTenant(CreateTenantRequest.newBuilder().setName(into).setShards(shards))));
  }

  static JobRecord change(CatalogChange.Builder change) {
    return new ClusterOperator(cluster).changeOnce(change).getJob();
  }

  static JobRecord ended(JobRecord job) {
    return new ClusterOperator(cluster).ended(job);
  }

  static JobRecord succeeded(JobRecord job) {
    JobRecord ended = ended(job);
    assertThat(ended.getResult()).as(ended.getError()).isEqualTo("ok");
    return ended;
  }

  static TenantRecord tenant(String name) {
    return cluster.catalog().getTenantsList().stream()
        .filter(tenant -> tenant.getName().equals(names.getOrDefault(name, name)))
        .findFirst()
        .orElseThrow();
  }

  static List<ShardRangeRecord> routes(TenantRecord tenant) {
    CatalogView view = cluster.catalog();
    return view.getRoutesList().stream()
        .filter(route -> route.getTenantId() == tenant.getTenantId())
        .toList();
  }

  static Group leader(String groupId) {
    return Await.value(() -> cluster.group(cluster.leaderOf(groupId), groupId));
  }

  /** Leaderships move soon after the start. */
  static void put(String tenantName, Map<String, String> keys, Lifetime lifetime) {
    var _ = TestCluster.eventually(20_000, "write", () -> putOnce(tenantName, keys, lifetime));
  }

  static int putOnce(String tenantName, Map<String, String> keys, Lifetime lifetime) {
    TenantRecord tenant = tenant(tenantName);
    List<CompletableFuture<CommandResult>> puts = new ArrayList<>();
    for (ShardRangeRecord route : routes(tenant)) {
      Group group = leader(route.getGroupId());
      keys.forEach((key, value) -> {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        int shard = Shards.shardOf(bytes, tenant.getShards());
        if (route.getFirstShard() <= shard && shard <= route.getLastShard()) {
          Operation put =
              new Operation.Put(
                  tenant.getTenantId(),
                  shard,
                  route.getEpoch(),
                  Condition.ALWAYS,
                  bytes,
                  value.getBytes(StandardCharsets.UTF_8),
                  lifetime);
          puts.add(group.propose(new Command.Data(put)).toCompletableFuture());
        }
      });
    }
    puts.forEach(put -> outcome(put.join()));
    return puts.size();
  }

  static SortedMap<String, String> contents(String tenantName) {
    TenantRecord tenant = tenant(tenantName);
    SortedMap<String, String> contents = new TreeMap<>();
    for (ShardRangeRecord route : routes(tenant)) {
      byte[] start = StoreKeys.of(tenant.getTenantId(), route.getFirstShard(), new byte[0]);
      byte[] end = StoreKeys.endOf(tenant.getTenantId(), route.getLastShard(), new byte[0]);
      try (StateView view = leader(route.getGroupId()).machine().view()) {
        for (KeyVersion row : view.scan(start, end, view.position().revision(), ALL)) {
          contents.put(
              new String(StoreKeys.keyOf(row.key()), StandardCharsets.UTF_8),
              new String(row.version().value(), StandardCharsets.UTF_8));
        }
      }
    }
    return contents;
  }

  /** A new tenant's groups reject writes until they have heard of it. */
  static Outcome outcome(CommandResult result) {
    Outcome outcome = ((CommandResult.Data) result).outcome();
    assertThat(outcome).isNotInstanceOf(Outcome.Refused.class);
    return outcome;
  }

  static JobRecord restoreAt(BackupInfo backup, String into, long ms) {
    RestoreBackupRequest.Builder request =
        RestoreBackupRequest.newBuilder().setBackupId(backup.backupId()).setUntilMs(ms);
    request.getTenantBuilder().setName(into + "-" + System.nanoTime()).setShards(1);
    JobRecord job = ended(change(CatalogChange.newBuilder().setRestoreBackup(request)));
    names.put(into, job.getBackup().getTenant().getName());
    return job;
  }
}
