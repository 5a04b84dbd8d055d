package io.quorate.gateway.admin;

import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.GroupPlan;
import io.quorate.client.admin.MemberInfo;
import io.quorate.client.admin.NodeInfo;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans changes of one group's members, and rejects those that would leave it without a quorum.
 *
 * @param replicas replica count by node, including planned replicas
 */
record MembershipPlanner(
    ClusterView cluster, GroupRecord group, GroupInfo state, Map<String, Integer> replicas) {

  /**
   * A change of one group.
   *
   * @param steps applied in order
   */
  record Change(GroupPlan plan, List<WantedMembers> steps) {}

  /** Returns a planner for a group that has no members yet. */
  static MembershipPlanner ofNewGroup(
      ClusterView cluster, String groupId, Map<String, Integer> replicas) {
    GroupInfo none =
        new GroupInfo(groupId, "healthy", null, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, List.of());
    return new MembershipPlanner(
        cluster, GroupRecord.newBuilder().setGroupId(groupId).build(), none, replicas);
  }

  /**
   * The first voters of a new group.
   *
   * @param chosen the requested nodes; empty picks the best three candidates
   */
  List<String> first(List<String> chosen) {
    chosen.forEach(this::requireNew);
    return chosen.isEmpty()
        ? filled(new ArrayList<>(), candidates(), GroupAssessment.LEAST_VOTERS)
        : chosen;
  }

  GroupPlan creation(List<String> voters) {
    return plan(voters, List.of(), down(voters), 0, List.of());
  }

  /** Adds the best candidates, until there are enough voters or no more candidates. */
  private List<String> filled(List<String> voters, List<String> candidates, int size) {
    while (voters.size() < Math.min(size, candidates.size())) {
      String next = best(candidates.stream().filter(node -> !voters.contains(node)), voters);
      replicas.merge(next, 1, Integer::sum);
      voters.add(next);
    }
    return voters;
  }

  Change add(String node, boolean learner) {
    requireNew(node);
    return withRole(node, learner);
  }

  Change remove(String node) {
    requireMember(node);
    return change(without(voters(), node), without(learners(), node));
  }

  /** Makes a learner a voter, or a voter a learner. */
  Change vote(String node, boolean learner) {
    requireMember(node);
    if (learner == learners().contains(node)) {
      throw ErrorCode.MEMBER_EXISTS.error(
          "%s is a %s of %s already"
              .formatted(node, learner ? "learner" : "voter", group.getGroupId()));
    }
    long lag = member(node).map(MemberInfo::lagEntries).orElse(0L);
    if (!learner && lag > GroupAssessment.LAG_WARNING_ENTRIES) {
      throw ErrorCode.LEARNER_LAGGING.error(
          "%s is %s entries behind in %s: promote it when it has caught up"
              .formatted(node, lag, group.getGroupId()));
    }
    return withRole(node, learner);
  }

  private Change withRole(String node, boolean learner) {
    List<String> voters = without(voters(), node);
    List<String> learners = without(learners(), node);
    (learner ? learners : voters).add(node);
    return change(voters, learners);
  }

  /**
   * @param chosen the replacement node; null picks the best candidate
   */
  Change replace(String node, @Nullable String chosen) {
    requireMember(node);
    String with = chosen == null ? spare(without(members(), node)) : chosen;
    requireNew(with);
    replicas.merge(with, 1, Integer::sum);
    List<String> voters = voters();
    List<String> learners = learners();
    voters.replaceAll(member -> member.equals(node) ? with : member);
    learners.replaceAll(member -> member.equals(node) ? with : member);
    return change(voters, learners);
  }

  /**
   * Replaces a member, or removes it if there is no candidate and the group has over three voters.
   */
  Change drain(String node, @Nullable String chosen) {
    requireMember(node);
    boolean leaves =
        chosen == null && candidates().isEmpty() && voters().size() > GroupAssessment.LEAST_VOTERS;
    return leaves ? remove(node) : replace(node, chosen);
  }

  /** Deletes a replica and copies it again; meanwhile the others must keep a quorum. */
  Change repair(String node) {
    WantedMembers without = remove(node).steps().get(0);
    if (!isUp(node)) {
      throw silent(node);
    }
    return new Change(
        plan(voters(), learners(), down(without.getVotersList()), 1, List.of()),
        List.of(without, step(voters(), learners())));
  }

  /**
   * Recovers a group that has permanently lost its quorum: it continues from the most advanced
   * reachable replica, then returns to its former voter count if enough nodes are up.
   */
  Change recover() {
    String groupId = group.getGroupId();
    if (!HealthState.isWithoutQuorum(state)) {
      throw ErrorCode.CONFLICT.error(
          "%s has a quorum: there is nothing to recover".formatted(groupId));
    }
    if (cluster.group(CatalogKeys.GROUP).filter(HealthState::isWithoutQuorum).isPresent()) {
      throw ErrorCode.UNAVAILABLE.error(
          "group meta has no quorum and must be recovered first: " + Remedies.RECOVER_META);
    }
    String starting =
        state.members().stream()
            .filter(member -> member.state().equals(GroupMembers.STARTING))
            .map(MemberInfo::nodeId)
            .collect(Collectors.joining(", "));
    if (!starting.isEmpty()) {
      throw ErrorCode.CONFLICT.error(
          "%s is still starting on %s, and may have newer writes: wait for it, or stop the node if it hangs"
              .formatted(groupId, starting));
    }
    String survivor =
        state.members().stream()
            .filter(GroupMembers::isUp)
            .min(Comparator.comparingLong(GroupMembers::missingEntries))
            .map(MemberInfo::nodeId)
            .orElseThrow(
                () ->
                    ErrorCode.UNAVAILABLE.error(
                        "no replica of " + groupId + " replies: start one of its nodes"));
    List<String> up = cluster.nodes().stream().map(NodeInfo::nodeId).filter(this::isUp).toList();
    List<String> voters = filled(new ArrayList<>(List.of(survivor)), up, voters().size());
    WantedMembers alone =
        step(List.of(survivor), List.of()).toBuilder().setSurvivor(survivor).build();
    List<String> losses = new ArrayList<>();
    losses.add(
        "the group continues from the replica on %s (%s keys, up to log index %s): newer writes are lost"
            .formatted(survivor, state.keys(), state.logLastIndex()));
    if (group.getKnownEpoch() != 0) {
      losses.add(
          "the catalog went back, and may lack nodes with a newer replica: let those join again first, or their replicas are deleted");
    }
    List<String> lost = without(members(), survivor).stream().filter(node -> !isUp(node)).toList();
    if (!lost.isEmpty()) {
      losses.add("do not start %s before this job has ended".formatted(String.join(", ", lost)));
    }
    return new Change(
        plan(voters, List.of(), List.of(), voters.size() - 1, losses),
        voters.size() == 1 ? List.of(alone) : List.of(alone, step(voters, List.of())));
  }

  private String spare(List<String> others) {
    List<String> candidates = candidates();
    if (candidates.isEmpty()) {
      throw ErrorCode.CONFLICT.error(
          "no other node can take a replica of %s: add a node, or remove the member"
              .formatted(group.getGroupId()));
    }
    return best(candidates.stream(), others);
  }

  private List<String> candidates() {
    return cluster.nodes().stream()
        .filter(node -> !node.maintenance())
        .map(NodeInfo::nodeId)
        .filter(node -> !group.getReplicasList().contains(node) && isUp(node))
        .toList();
  }

  /** Picks a candidate, preferring a zone that the others are not in, then the fewest replicas. */
  private String best(Stream<String> candidates, List<String> others) {
    Set<String> taken =
        others.stream().map(this::zone).filter(zone -> !zone.isEmpty()).collect(Collectors.toSet());
    return candidates
        .min(
            Comparator.<String, Boolean>comparing(node -> taken.contains(zone(node)))
                .thenComparing(node -> replicas.getOrDefault(node, 0))
                .thenComparing(Comparator.naturalOrder()))
        .orElseThrow();
  }

  private String zone(String nodeId) {
    return cluster.node(nodeId).map(NodeInfo::zone).orElse("");
  }

  private Optional<MemberInfo> member(String node) {
    return state.members().stream().filter(member -> member.nodeId().equals(node)).findFirst();
  }

  private List<String> members() {
    return group.getReplicasList();
  }

  private List<String> voters() {
    List<String> voters = new ArrayList<>(group.getReplicasList());
    voters.removeAll(group.getLearnersList());
    return voters;
  }

  private List<String> learners() {
    return new ArrayList<>(group.getLearnersList());
  }

  private static List<String> without(List<String> nodes, String node) {
    List<String> others = new ArrayList<>(nodes);
    others.remove(node);
    return others;
  }

  private void requireMember(String node) {
    if (!group.getReplicasList().contains(node)) {
      String groupId = group.getGroupId();
      throw ErrorCode.NOT_FOUND.error(
          "%s is not a member of %s: see quorate cluster members %s"
              .formatted(node, groupId, groupId));
    }
  }

  private void requireNew(String node) {
    if (cluster.node(node).isEmpty()) {
      throw ErrorCode.NODE_NOT_FOUND.error("there is no node " + node);
    }
    if (group.getReplicasList().contains(node)) {
      throw ErrorCode.MEMBER_EXISTS.error(
          "%s is a member of %s already: choose another node for that group"
              .formatted(node, group.getGroupId()));
    }
    if (!isUp(node)) {
      throw silent(node);
    }
  }

  private QuorateException silent(String node) {
    String reason =
        cluster.node(node).filter(ClusterView::isReachable).isPresent()
            ? "%s is rejected by the other nodes: see quorate cluster health, or choose another node"
            : "%s does not reply: start it, or choose another node";
    return ErrorCode.NODE_UNREACHABLE.error(reason.formatted(node));
  }

  private boolean isUp(String node) {
    return cluster
        .node(node)
        .filter(ClusterView::isReachable)
        .filter(info -> info.findings().stream().noneMatch(NodeAssessment::isRejected))
        .isPresent();
  }

  /** Whether the node can vote now, or could after copying the state. */
  private boolean canVote(String node) {
    return member(node)
        .map(
            member ->
                GroupMembers.isUp(member)
                    && member.lagEntries() <= GroupAssessment.LAG_WARNING_ENTRIES
                    && !isUnheard(node))
        .orElseGet(() -> isUp(node));
  }

  /**
   * Whether the leader can't reach the node; false for a new leader, which has reached none yet.
   */
  private boolean isUnheard(String node) {
    List<String> unheard =
        state.members().stream()
            .filter(member -> GroupMembers.isUp(member) && member.cutOff())
            .map(MemberInfo::nodeId)
            .toList();
    return unheard.size() < voters().size() - 1 && unheard.contains(node);
  }

  private WantedMembers step(List<String> voters, List<String> learners) {
    return WantedMembers.newBuilder()
        .setGroupId(group.getGroupId())
        .addAllVoters(voters)
        .addAllLearners(learners)
        .build();
  }

  private Change change(List<String> voters, List<String> learners) {
    String groupId = group.getGroupId();
    if (voters.isEmpty()) {
      throw ErrorCode.LAST_VOTER.error(
          "a group needs a voter, and this is the last one of %s".formatted(groupId));
    }
    if (HealthState.isWithoutQuorum(state)) {
      throw ErrorCode.UNAVAILABLE.error(
          "%s has no quorum, and can't change its members without one: start its nodes, or if they are lost: %s"
              .formatted(groupId, Remedies.recovery(groupId)));
    }
    List<String> down = down(voters);
    if (tolerated(voters, down) < 0) {
      throw ErrorCode.QUORUM_NEEDED.error(
          "%s would lose its quorum: its voters would be %s; unreachable or behind: %s"
              .formatted(groupId, String.join(", ", voters), String.join(", ", down)));
    }
    long added =
        Stream.concat(voters.stream(), learners.stream())
            .filter(node -> !group.getReplicasList().contains(node))
            .count();
    return new Change(
        plan(voters, learners, down, added, List.of()), List.of(step(voters, learners)));
  }

  /**
   * @param down the voters that are still down after the change
   * @param losses data loss warnings, which are listed first
   */
  private GroupPlan plan(
      List<String> voters,
      List<String> learners,
      List<String> down,
      long copies,
      List<String> losses) {
    List<String> warnings = new ArrayList<>(losses);
    warnings.addAll(warnings(voters, down));
    return new GroupPlan(
        group.getGroupId(),
        voters,
        learners,
        state.failuresTolerated(),
        tolerated(voters, down),
        copies * state.sizeBytes(),
        warnings,
        voters());
  }

  /** How many more voters may fail before quorum is lost; negative if there is no quorum. */
  private static int tolerated(List<String> voters, List<String> down) {
    return voters.size() - down.size() - (voters.size() / 2 + 1);
  }

  private List<String> down(List<String> voters) {
    return voters.stream().filter(voter -> !canVote(voter)).toList();
  }

  private List<String> warnings(List<String> voters, List<String> down) {
    List<String> warnings = new ArrayList<>();
    if (!down.isEmpty()) {
      warnings.add("voters that do not reply, or are behind: " + String.join(", ", down));
    }
    if (tolerated(voters, down) == 0) {
      warnings.add("the loss of one more voter stops the group");
    }
    if (voters.size() % 2 == 0) {
      warnings.add(
          "%s voters tolerate no more failures than %s"
              .formatted(voters.size(), voters.size() - 1));
    }
    voters.stream()
        .collect(Collectors.groupingBy(this::zone, Collectors.counting()))
        .forEach(
            (zone, count) -> {
              if (!zone.isEmpty() && GroupAssessment.isTooManyInOneZone(count, voters.size())) {
                warnings.add(
                    "%s of %s voters are in zone %s: its loss stops the group"
                        .formatted(count, voters.size(), zone));
              }
            });
    return warnings;
  }
}
