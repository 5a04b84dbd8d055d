package io.quorate.storage.admin;

import static io.quorate.storage.admin.AdminErrors.checkArgument;
import static io.quorate.storage.admin.AdminErrors.conflict;

import io.quorate.internal.v1.ArchivedMove;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveDecision;
import io.quorate.internal.v1.MoveWork;
import io.quorate.internal.v1.RemoveGroupRequest;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.Memberships;
import io.quorate.proto.catalog.MoveWorks;
import io.quorate.proto.catalog.TenantDirectory;
import io.quorate.proto.error.QuorateException;
import java.util.List;

/**
 * Removes a data group, as a job that first moves its shards away. The catalog keeps its id, which
 * names archives and occurs in tokens. Pure.
 */
public final class GroupRemoval {
  private static final int MAX_REMOVED = 10_000;

  private GroupRemoval() {}

  static JobRecord begin(RemoveGroupRequest request, CatalogTransaction catalog) {
    String groupId = request.getGroupId();
    catalog.describe("group.remove", "group/" + groupId);
    TenantMoves.requireLevel(catalog);
    checkArgument(
        !groupId.equals(CatalogKeys.GROUP),
        "the group meta holds the catalog, and can't be removed");
    List<String> groups = catalog.dataGroupIds();
    if (!groups.contains(groupId)) {
      throw Memberships.noGroup(groupId);
    } else if (groups.size() == 1) {
      throw conflict("the cluster's last data group can't be removed; add a group first");
    } else if (catalog.cluster().getRemovedGroupsCount() >= MAX_REMOVED) {
      throw conflict("the cluster has reached its limit of " + MAX_REMOVED + " removed groups");
    }
    checkArgument(!request.getTarget().equals(groupId), "the shards must move to another group");
    TenantMoves.requireNoMove(any -> true, catalog);
    TenantDirectory tenants = catalog.placement();
    List<ShardMove> moves =
        catalog.groupChoice(tenants).evacuation(groupId, request.getTarget(), Integer.MAX_VALUE);
    if (!request.getTarget().isEmpty()) {
      TenantMoves.requireTarget(
          moves.stream().flatMap(move -> tenants.find(move.getTenantId()).stream()).toList(),
          request.getTarget(),
          catalog);
    }
    JobRecord.Builder job =
        Jobs.create(request.getPriority(), catalog).setCopyBytes(request.getCopyBytes());
    job.getMoveBuilder()
        .setRemovedGroup(groupId)
        .setTarget(request.getTarget())
        .setTotalShards(moves.stream().mapToInt(MoveWorks::shards).sum());
    proceed(job, catalog);
    return Jobs.save(job, catalog);
  }

  /** Begins the next move, or the wait before the removal. */
  static void proceed(JobRecord.Builder job, CatalogTransaction catalog) {
    MoveWork.Builder work = job.getMoveBuilder();
    try {
      catalog
          .groupChoice(catalog.placement())
          .evacuation(work.getRemovedGroup(), work.getTarget(), 1)
          .stream()
          .findFirst()
          .ifPresentOrElse(
              move -> TenantMoves.start(move, work, catalog),
              () -> work.setEmptiedAtMs(catalog.nowMs()));
    } catch (QuorateException noTarget) {
      job.setResult(noTarget.code().code()).setError(noTarget.detail());
    }
  }

  /** Whether another running job still needs a group. */
  public static boolean isInUse(String groupId, List<JobRecord> running) {
    return running.stream()
        .anyMatch(
            job ->
                job.getChangingList().contains(groupId)
                    || job.getStepsList().stream()
                        .anyMatch(step -> step.getGroupId().equals(groupId))
                    || job.getBackup().getGroupsList().contains(groupId)
                    || job.getOverwrite().getGroupsList().contains(groupId));
  }

  static void finish(MoveDecision archiveEnd, JobRecord.Builder job, CatalogTransaction catalog) {
    String groupId = job.getMove().getRemovedGroup();
    if (job.getMove().getEmptiedAtMs() == 0 || isInUse(groupId, Jobs.running(catalog))) {
      throw conflict("the group is still in use");
    }
    job.getMoveBuilder().clearEmptiedAtMs();
    TenantDirectory tenants = catalog.placement();
    if (tenants.shardsByGroup().getOrDefault(groupId, 0) > 0) {
      proceed(job, catalog);
      return;
    }
    for (TenantRecord listed : tenants.view().getTenantsList()) {
      if (listed.getAllowedGroupsList().contains(groupId)) {
        catalog.put(
            catalog.tenant(listed.getName()).toBuilder()
                .clearAllowedGroups()
                .addAllAllowedGroups(
                    listed.getAllowedGroupsList().stream()
                        .filter(id -> !id.equals(groupId))
                        .toList())
                .build());
      }
    }
    catalog.delete(CatalogKeys.group(groupId));
    catalog.put(
        CatalogKeys.CLUSTER, catalog.cluster().toBuilder().addRemovedGroups(groupId).build());
    catalog.put(
        CatalogKeys.LAST_MOVE,
        ArchivedMove.newBuilder()
            .setMove(ShardMove.newBuilder().setSource(groupId))
            .setDecision(archiveEnd)
            .setAtMs(catalog.nowMs())
            .build());
    var unused = CatalogNumbers.nextEpoch(catalog);
  }
}
