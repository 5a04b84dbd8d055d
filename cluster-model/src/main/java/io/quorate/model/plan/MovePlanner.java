package io.quorate.model.plan;

import io.quorate.client.admin.MoveRequests.MovePlan;
import io.quorate.client.admin.MoveRequests.PlannedShards;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedMember;
import io.quorate.internal.v1.ObservedNode;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Use;
import io.quorate.proto.error.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Estimates the size of moves, and checks that their groups can make them. Pure. */
public record MovePlanner(TenantDirectory tenants, ObservedCluster observed, UsageTotals usage) {
  private static final int MAX_LISTED = 100;

  /** A replica stores the copied keys in its log, its store and its snapshot. */
  private static final int COPIES_ON_DISK = 3;

  /** Throws a QuorateException if a group has no quorum, or too little disk space. */
  public MovePlan plan(List<ShardMove> moves, String removedGroup) {
    Map<Integer, Long> bytes = new HashMap<>();
    usage.getTenantsList().forEach(tenant -> bytes.put(tenant.getTenantId(), tenant.getBytes()));
    List<PlannedShards> planned = new ArrayList<>();
    Set<String> warnings = new LinkedHashSet<>();
    if (!removedGroup.isEmpty()) {
      warnings.add(
          "each tenant that has been in %s loses its history up to the time when it left; disconnected watchers must read their keys again"
              .formatted(removedGroup));
    }
    for (ShardMove move : moves) {
      TenantRecord tenant = tenants.find(move.getTenantId()).orElseThrow();
      planned.add(
          new PlannedShards(
              tenant.getName(),
              move.getFirstShard(),
              move.getLastShard(),
              move.getSource(),
              move.getTarget(),
              bytes.getOrDefault(move.getTenantId(), 0L)
                  * MoveWorks.shards(move)
                  / tenant.getShards()));
      addWarnings(move, tenant, warnings);
    }
    planned.stream()
        .collect(
            Collectors.groupingBy(
                PlannedShards::to, Collectors.summingLong(PlannedShards::sizeBytes)))
        .forEach(this::requireRoom);
    return new MovePlan(
        planned.stream().limit(MAX_LISTED).toList(),
        planned.size(),
        planned.stream().mapToLong(PlannedShards::sizeBytes).sum(),
        warnings.stream().limit(MAX_LISTED).toList(),
        null,
        MoveWorks.planId(moves));
  }

  private void addWarnings(ShardMove move, TenantRecord tenant, Set<String> warnings) {
    if (usage.getUnknownGroupsList().contains(move.getSource())) {
      warnings.add(
          "%s has not reported its usage yet, so more may be copied than this plan says"
              .formatted(move.getSource()));
    }
    int before = serving(move.getSource()).getFailuresTolerated();
    int after = serving(move.getTarget()).getFailuresTolerated();
    if (after < before) {
      warnings.add(
          "%s can lose only %s of its voters, whereas %s can lose %s"
              .formatted(move.getTarget(), after, move.getSource(), before));
    }
    if (tenant.getAllowedGroupsCount() > 0
        && !tenant.getAllowedGroupsList().contains(move.getTarget())) {
      warnings.add(
          "%s becomes a dedicated group of %s: its tenants stay, but no shards of other tenants can be created in it or moved to it"
              .formatted(move.getTarget(), tenant.getName()));
    }
    if (MoveWorks.lengthensRevisions(
        Memberships.group(tenants.view(), move.getSource()).orElseThrow(),
        Memberships.group(tenants.view(), move.getTarget()).orElseThrow())) {
      warnings.add(
          "all tenants of %s will get revisions of more than 14 digits, as in %s; some clients of etcd round them"
              .formatted(move.getTarget(), move.getSource()));
    }
    Claims.of(tenants.view()).blockers(Claim.tenant(Use.HANDOVER, tenant)).stream()
        .findFirst()
        .ifPresent(job -> warnings.add("the handover waits for the end of job " + job.getJobId()));
  }

  private ObservedGroup serving(String groupId) {
    ObservedGroup group = observed.getGroupsMap().get(groupId);
    if (group == null || group.getWithoutQuorum()) {
      throw ErrorCode.UNAVAILABLE.error(
          "group " + groupId + " has no quorum; see quorate cluster health");
    }
    return group;
  }

  private void requireRoom(String groupId, long bytes) {
    for (ObservedMember member : serving(groupId).getMembersList()) {
      ObservedNode node = observed.getNodesMap().get(member.getNodeId());
      if (node != null && node.getDiskFreeBytes() < COPIES_ON_DISK * bytes) {
        throw ErrorCode.CONFLICT.error(
            "node %s of group %s needs about %s MiB of free disk space for the move; free some, or move fewer shards"
                .formatted(member.getNodeId(), groupId, (COPIES_ON_DISK * bytes) >> 20));
      }
    }
  }
}
