package io.quorate.storage.control.job.move;

import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.MoveTenantRequest;
import io.quorate.internal.v1.RaiseRevisionsRequest;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.admin.MapCatalog;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;

/** A catalog with the groups g1 to g3, and the tenant acme, whose four shards are in g1. */
public final class MoveCatalog {
  public static final int TENANT = 3;

  private final Administration rules = new Administration(600_000, MasterKeySource.NONE, 1);
  public final MapCatalog records = new MapCatalog();
  public long nowMs = MapCatalog.NOW_MS;

  public MoveCatalog() {
    this(FormatLevel.SUPPORTED);
  }

  public MoveCatalog(FormatLevel level) {
    records.put(
        CatalogKeys.CLUSTER, ClusterRecord.newBuilder().setFormatLevel(level.number()).build());
    List.of("meta", "g1", "g2", "g3")
        .forEach(id ->
            records.put(
                CatalogKeys.group(id),
                GroupRecord.newBuilder().setGroupId(id).addReplicas("n1").build()));
    records.put(
        CatalogKeys.tenant("acme"),
        TenantRecord.newBuilder().setName("acme").setTenantId(TENANT).setShards(4).build());
    records.put(
        CatalogKeys.route(TENANT, 0),
        ShardRangeRecord.newBuilder()
            .setTenantId(TENANT)
            .setLastShard(3)
            .setGroupId("g1")
            .setEpoch(1)
            .build());
  }

  public JobRecord change(CatalogChange.Builder change) {
    change.getActorBuilder().setTenant(change.hasRevert() ? "acme" : "system").setSubject("admin");
    return records.change(rules, change.build(), nowMs).getJob();
  }

  public JobRecord begin(String target, int firstShard, int lastShard) {
    return change(
        CatalogChange.newBuilder()
            .setMoveTenant(
                MoveTenantRequest.newBuilder()
                    .setTenant("acme")
                    .setTarget(target)
                    .setFirstShard(firstShard)
                    .setLastShard(lastShard)));
  }

  public JobRecord advance(JobRecord job, MoveEvent.Builder event) {
    return change(
        CatalogChange.newBuilder()
            .setAdvanceJob(
                AdvanceJobRequest.newBuilder()
                    .setJobId(job.getJobId())
                    .setMove(event.setMoveId(job.getMove().getCurrent().getMoveId()))));
  }

  /** Does what the recovery of a group does to its record. */
  public void setFloor(String groupId, long floor) {
    records.put(
        CatalogKeys.group(groupId),
        GroupRecord.newBuilder().setGroupId(groupId).setRevisionFloor(floor).build());
  }

  /** Does what the beginning of a group's recovery does to its record. */
  public void recover(String groupId) {
    records.put(
        CatalogKeys.group(groupId),
        Memberships.group(view(), groupId).orElseThrow().toBuilder()
            .setRecoveredEpoch(view().getEpoch())
            .build());
  }

  /** Does what follows a loss of the catalog's history. */
  public void recover() {
    change(
        CatalogChange.newBuilder().setRaiseRevisions(RaiseRevisionsRequest.getDefaultInstance()));
  }

  public CatalogView view() {
    CatalogTransaction now = new CatalogTransaction(records, 0);
    return CatalogView.newBuilder()
        .setCluster(now.cluster())
        .setEpoch(CatalogNumbers.epoch(now))
        .addAllTenants(now.tenants())
        .addAllRoutes(now.routes(TENANT))
        .addAllGroups(now.listWritten(CatalogKeys.GROUPS, GroupRecord.parser()))
        .addAllJobs(now.claims().running())
        .build();
  }
}
