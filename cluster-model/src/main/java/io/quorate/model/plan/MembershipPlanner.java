package io.quorate.model.plan;

import io.quorate.client.admin.GroupPlan;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MembersPlanRequest;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.MembershipJob;
import io.quorate.proto.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Turns a request to change members into a plan for each group, and into the catalog change that
 * executes these plans. {@link GroupPlanner} plans the single groups. Pure.
 */
public final class MembershipPlanner {
  private final CatalogView catalog;
  private final MembersPlanRequest request;
  private final CandidateNodes nodes;

  /** The plan of each group, and the change that executes them. */
  public record Result(List<GroupPlan> groups, CatalogChange change) {}

  private MembershipPlanner(CatalogView catalog, MembersPlanRequest request) {
    this.catalog = catalog;
    this.request = request;
    this.nodes = new CandidateNodes(catalog, request.getObserved());
  }

  /** Throws a QuorateException if the change is impossible, or would cost a group its quorum. */
  public static Result plan(CatalogView catalog, MembersPlanRequest request) {
    MembershipPlanner planner = new MembershipPlanner(catalog, request);
    return switch (request.getKind()) {
      case "group.create" -> planner.creation();
      case "node.drain" -> planner.drain();
      case MembershipJob.REJOIN -> planner.rejoin();
      case MembershipJob.VOTERS -> planner.voters();
      default -> planner.job("group/" + request.getGroupIds(0), request.getGroupIdsList());
    };
  }

  /** The plan has no group id: the catalog assigns one when it applies the change. */
  private Result creation() {
    GroupPlan plan =
        new GroupPlanner(
                nodes, GroupRecord.getDefaultInstance(), ObservedGroup.getDefaultInstance())
            .create(request.getVotersList(), usualVoters());
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change.getCreateGroupBuilder().addAllVoters(plan.voters());
    return new Result(List.of(plan), change.build());
  }

  /** The number of voters that every group has reached, and at least three. */
  private int usualVoters() {
    int fewest =
        catalog.getGroupsList().stream()
            .map(group -> group.hasChange() ? group.getChange().getWanted() : Memberships.of(group))
            .mapToInt(WantedMembers::getVotersCount)
            .min()
            .orElse(0);
    return Math.max(Memberships.LEAST_VOTERS, fewest);
  }

  private Result drain() {
    String node = request.getNodeId();
    nodes.requireKnown(node);
    List<String> hosted =
        Memberships.groupsOf(catalog, node).stream().map(GroupRecord::getGroupId).toList();
    return job("node/" + node, request.getGroupIdsCount() > 0 ? request.getGroupIdsList() : hosted);
  }

  private Result rejoin() {
    String node = request.getNodeId();
    nodes.requireNewDirectory(node, request.getIncarnation());
    if (!FormatLevel.OPERATIONS.isActiveIn(catalog)) {
      throw ErrorCode.CONFLICT.error(
          "a node can't rejoin before an upgrade from 0.6.0 has finished: replace it with quorate cluster decommission "
              + node);
    }
    catalog.getGroupsList().forEach(group -> requireKnownMembers(group, node));
    Result planned =
        job(
            "node/" + node,
            Memberships.groupsOf(catalog, node).stream().map(GroupRecord::getGroupId).toList());
    CatalogChange.Builder change = planned.change().toBuilder();
    change
        .getChangeMembersBuilder()
        .getRejoiningBuilder()
        .setNodeId(node)
        .setIncarnation(request.getIncarnation());
    return new Result(planned.groups(), change.build());
  }

  /** A recovered catalog may not know that the node has become a voter of a group. */
  private void requireKnownMembers(GroupRecord group, String node) {
    ObservedGroup state = request.getObserved().getGroupsMap().get(group.getGroupId());
    if (group.getKnownEpoch() != 0
        && !group.getReplicasList().contains(node)
        && (state == null
            || state.getWithoutQuorum()
            || state.getMembersList().stream()
                .anyMatch(member -> member.getNodeId().equals(node)))) {
      throw ErrorCode.CONFLICT.error(
          "since the recovery of meta, it is not known whether %s is a member of %s: retry when that group is healthy"
              .formatted(node, group.getGroupId()));
    }
  }

  private Result voters() {
    List<String> groupIds =
        request.getGroupIdsCount() > 0
            ? request.getGroupIdsList()
            : catalog.getGroupsList().stream().map(GroupRecord::getGroupId).toList();
    return job("cluster", groupIds.stream().filter(id -> !hasWantedVoters(id)).toList());
  }

  private boolean hasWantedVoters(String groupId) {
    return Memberships.group(catalog, groupId)
        .filter(group -> MembershipJob.isIdle(group, catalog))
        .filter(group -> Memberships.of(group).getVotersCount() == request.getVoterCount())
        .isPresent();
  }

  private Result job(String target, List<String> groupIds) {
    List<GroupPlan> plans = new ArrayList<>();
    ChangeMembersRequest.Builder job =
        ChangeMembersRequest.newBuilder().setKind(request.getKind()).setTarget(target);
    for (String groupId : groupIds) {
      ObservedGroup state = request.getObserved().getGroupsMap().get(groupId);
      GroupRecord group = Memberships.group(catalog, groupId).orElse(null);
      if (group == null || state == null) {
        throw Memberships.noGroup(groupId);
      }
      GroupPlanner.Steps planned = steps(new GroupPlanner(nodes, group, state));
      plans.add(planned.plan());
      job.addAllSteps(planned.steps()).addPlannedFor(group);
    }
    return new Result(plans, CatalogChange.newBuilder().setChangeMembers(job).build());
  }

  private GroupPlanner.Steps steps(GroupPlanner group) {
    String node = request.getNodeId();
    String replacement = request.hasReplacement() ? request.getReplacement() : null;
    return switch (request.getKind()) {
      case "member.add" ->
          group.add(
              Stream.concat(Stream.of(node), request.getMoreNodeIdsList().stream()).toList(),
              request.getLearner());
      case "member.remove" -> group.remove(node);
      case "member.promote" -> group.vote(node, false);
      case "member.demote" -> group.vote(node, true);
      case "member.replace" -> group.replace(node, replacement);
      case "member.repair" -> group.repair(node);
      case "node.drain" -> group.drain(node, replacement);
      case MembershipJob.REJOIN -> group.rejoin(node);
      case MembershipJob.VOTERS -> group.resize(request.getVoterCount());
      case "group.recover" -> group.recover(request.getObserved());
      default -> throw new UnsupportedOperationException("unknown kind " + request.getKind());
    };
  }
}
