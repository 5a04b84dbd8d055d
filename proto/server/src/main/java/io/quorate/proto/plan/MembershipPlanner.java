package io.quorate.proto.plan;

import io.quorate.client.admin.GroupPlan;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MembersPlanRequest;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.proto.catalog.Memberships;
import java.util.ArrayList;
import java.util.List;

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
      default -> planner.job("group/" + request.getGroupIds(0), request.getGroupIdsList());
    };
  }

  /** The plan has no group id: the catalog assigns one when it applies the change. */
  private Result creation() {
    GroupPlan plan =
        new GroupPlanner(
                nodes, GroupRecord.getDefaultInstance(), ObservedGroup.getDefaultInstance())
            .create(request.getVotersList());
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change.getCreateGroupBuilder().addAllVoters(plan.voters());
    return new Result(List.of(plan), change.build());
  }

  private Result drain() {
    String node = request.getNodeId();
    nodes.requireKnown(node);
    List<String> hosted =
        Memberships.groupsOf(catalog, node).stream().map(GroupRecord::getGroupId).toList();
    return job("node/" + node, request.getGroupIdsCount() > 0 ? request.getGroupIdsList() : hosted);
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
      case "member.add" -> group.add(node, request.getLearner());
      case "member.remove" -> group.remove(node);
      case "member.promote" -> group.vote(node, false);
      case "member.demote" -> group.vote(node, true);
      case "member.replace" -> group.replace(node, replacement);
      case "member.repair" -> group.repair(node);
      case "node.drain" -> group.drain(node, replacement);
      case "group.recover" -> group.recover(request.getObserved());
      default -> throw new UnsupportedOperationException("unknown kind " + request.getKind());
    };
  }
}
