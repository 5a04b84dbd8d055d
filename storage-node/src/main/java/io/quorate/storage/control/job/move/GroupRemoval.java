package io.quorate.storage.control.job.move;

import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;
import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.MoveWork;
import io.quorate.internal.v1.MoveWorkOrBuilder;
import io.quorate.internal.v1.NodeState.LedGroup;
import io.quorate.internal.v1.PlannedTarget;
import io.quorate.internal.v1.RemoveGroupRequest;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.ArchivedEvent;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Use;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.job.Deadline;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.control.job.Jobs;
import io.quorate.storage.control.job.membership.MemberChanges;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Removes a data group, as a job that first moves its shards away. The catalog keeps its id, which
 * names archives and occurs in tokens. Pure.
 */
final class GroupRemoval {
  /**
   * How long an emptied group stays, for the watches and scans that still read its history. Each
   * watch gets a new token within 15 seconds.
   */
  private static final long EMPTY_GROUP_MS = 30_000;

  /** How long the removal of an emptied group waits for its archive, and for other jobs. */
  static final long DEADLINE_MS = TimeUnit.HOURS.toMillis(1);

  private static final int MAX_REMOVED = 10_000;

  /** Bounds the transaction of the removal. */
  private static final int MAX_SCHEDULED = 5_000;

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
    TenantMoves.requireRoom(Claim.allTenants(Use.GROUP_REMOVAL), catalog);
    TenantDirectory tenants = catalog.placement();
    List<ShardMove> moves =
        catalog.groupChoice(tenants).evacuation(groupId, request.getTarget(), Integer.MAX_VALUE);
    MoveWorks.requirePlanned(request.getPlanId(), moves);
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
    if (request.getTarget().isEmpty()) {
      storePlan(moves, job.getMoveBuilder());
    }
    proceed(job, catalog);
    return Jobs.save(job, catalog);
  }

  /** The job stores the plan by target, which takes two bytes for each tenant. */
  private static void storePlan(List<ShardMove> moves, MoveWork.Builder work) {
    Map<String, Set<Integer>> tenants = new TreeMap<>();
    for (ShardMove move : moves) {
      tenants.computeIfAbsent(move.getTarget(), id -> new TreeSet<>()).add(move.getTenantId());
    }
    tenants.forEach(
        (target, ids) -> work.addPlannedBuilder().setGroupId(target).addAllTenantIds(ids));
  }

  /**
   * The planned target of the next tenant; empty if it has none, so that one is chosen now.
   *
   * @throws QuorateException if the tenant may no longer move there
   */
  private static String nextTarget(MoveWorkOrBuilder work, CatalogTransaction catalog) {
    TenantDirectory tenants = catalog.placement();
    Optional<TenantRecord> next =
        tenants.view().getRoutesList().stream()
            .filter(route -> route.getGroupId().equals(work.getRemovedGroup()))
            .flatMap(route -> tenants.find(route.getTenantId()).stream())
            .findFirst();
    for (PlannedTarget planned : work.getPlannedList()) {
      if (next.isPresent() && planned.getTenantIdsList().contains(next.get().getTenantId())) {
        TenantMoves.requireTarget(List.of(next.get()), planned.getGroupId(), catalog);
        return planned.getGroupId();
      }
    }
    return work.getTarget();
  }

  /** Begins the next move, or the wait before the removal. */
  static void proceed(JobRecord.Builder job, CatalogTransaction catalog) {
    MoveWork.Builder work = job.getMoveBuilder();
    try {
      catalog
          .groupChoice(catalog.placement())
          .evacuation(work.getRemovedGroup(), nextTarget(work, catalog), 1)
          .stream()
          .findFirst()
          .ifPresentOrElse(
              move -> TenantMoves.start(move, work, catalog),
              () -> work.setEmptiedAtMs(catalog.nowMs()));
    } catch (QuorateException noTarget) {
      job.setResult(noTarget.code().code()).setError(noTarget.detail());
    }
  }

  /**
   * Other moves wait for a removal, so it fails in the end. The group then stays, without shards.
   */
  static Deadline deadline(MoveWork work) {
    return new Deadline.At(
        work.getEmptiedAtMs(),
        DEADLINE_MS,
        "the group has no shards, but has waited an hour for its archive, another job or the recovery of a group; check quorate cluster health, and remove it again");
  }

  /** Deletes an emptied group, once its readers have had their time and its archive is complete. */
  static Optional<MoveEvent.Builder> lastEvent(MoveWork work, JobContext context) {
    String groupId = work.getRemovedGroup();
    // The absolute value ends the wait when the clock is set back.
    if (work.getEmptiedAtMs() == 0
        || Math.abs(context.nowMs() - work.getEmptiedAtMs())
            < Math.min(context.historyMs(), EMPTY_GROUP_MS)
        || !Claims.of(context.view()).allows(Claim.group(Use.GROUP_DELETION, groupId))
        || context.isRepairPending().getAsBoolean()) {
      return Optional.empty();
    }
    NodeStates states = context.states();
    Optional<LedGroup> report = states.recentReport(groupId, context.monotonicMs());
    // A group without a leader can be removed too, unless restores need its archive to be whole.
    if (report.isPresent()
        ? report.get().getArchiveBehind()
        : !states.hasHadTimeForReports(context.monotonicMs())
            || hasHandedOver(groupId, context.view())) {
      return Optional.empty();
    }
    LedGroup led = report.orElse(LedGroup.getDefaultInstance());
    HistoryPoint end = MoveCodec.point(led.getArchivedRevision(), led.getArchivedHistoryId());
    return Optional.of(MoveEvent.newBuilder().setRemoveGroup(MoveCodec.encodeArchiveEnd(end)));
  }

  private static boolean hasHandedOver(String groupId, CatalogView view) {
    return view.getRoutesList().stream()
        .flatMap(route -> route.getHandoversList().stream())
        .anyMatch(handover -> handover.getSource().equals(groupId));
  }

  static void finish(HistoryPoint archiveEnd, JobRecord.Builder job, CatalogTransaction catalog) {
    String groupId = job.getMove().getRemovedGroup();
    if (job.getMove().getEmptiedAtMs() == 0
        || !catalog.claims().allows(Claim.group(Use.GROUP_DELETION, groupId))) {
      throw conflict("the group is still in use");
    }
    job.getMoveBuilder().clearEmptiedAtMs();
    TenantDirectory tenants = catalog.placement();
    if (tenants.shardsByGroup().getOrDefault(groupId, 0) > 0) {
      proceed(job, catalog);
    } else {
      delete(groupId, archiveEnd, catalog);
    }
  }

  /** Repeats a removal that a recovery of the catalog has lost. */
  static void forget(String groupId, CatalogTransaction catalog) {
    catalog.describe("group.recover_removal", "group/" + groupId);
    if (catalog.group(groupId).getKnownEpoch() == 0
        || catalog.placement().shardsByGroup().getOrDefault(groupId, 0) > 0) {
      throw conflict("the group is in use again");
    }
    MemberChanges.giveUp(groupId, catalog);
    Jobs.failBlockers(
        Claim.group(Use.GROUP_DELETION, groupId), "group " + groupId + " was removed", catalog);
    MoveJobs.groupIsGone(groupId, catalog);
    delete(groupId, HistoryPoint.getDefaultInstance(), catalog);
  }

  private static void delete(String groupId, HistoryPoint archiveEnd, CatalogTransaction catalog) {
    for (TenantRecord listed : catalog.placement().view().getTenantsList()) {
      if (listed.getAllowedGroupsList().contains(groupId)) {
        catalog.put(
            catalog.tenant(listed.getName()).toBuilder()
                .clearAllowedGroups()
                .addAllAllowedGroups(Memberships.without(listed.getAllowedGroupsList(), groupId))
                .build());
      }
    }
    catalog.delete(CatalogKeys.group(groupId));
    // The schedule ends with its group, and its backups stay in the store.
    catalog
        .names(CatalogKeys.scheduledGroupBackups(groupId), MAX_SCHEDULED)
        .forEach(catalog::delete);
    catalog.put(
        CatalogKeys.CLUSTER, catalog.cluster().toBuilder().addRemovedGroups(groupId).build());
    catalog.put(
        CatalogKeys.LAST_MOVE,
        MoveCodec.encode(new ArchivedEvent.GroupRemoved(groupId, archiveEnd), catalog.nowMs()));
    var _ = CatalogNumbers.nextEpoch(catalog);
  }
}
