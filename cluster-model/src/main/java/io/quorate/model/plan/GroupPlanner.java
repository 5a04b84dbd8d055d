package io.quorate.model.plan;

import static io.quorate.model.catalog.Memberships.replaced;
import static io.quorate.model.catalog.Memberships.without;

import io.quorate.client.admin.GroupPlan;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedMember;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the steps that change one group's members. {@link CandidateNodes} chooses new members, and
 * {@link GroupQuorum} rejects changes that would leave the group without a quorum.
 */
final class GroupPlanner {
  private final CandidateNodes nodes;
  private final GroupRecord group;
  private final ObservedGroup state;
  private final GroupQuorum quorum;
  private final String groupId;
  private final List<String> members;
  private final List<String> voters;
  private final List<String> learners;

  /**
   * A change of one group.
   *
   * @param steps applied in order
   */
  record Steps(GroupPlan plan, List<WantedMembers> steps) {}

  GroupPlanner(CandidateNodes nodes, GroupRecord group, ObservedGroup state) {
    this.nodes = nodes;
    this.group = group;
    this.state = state;
    this.quorum = new GroupQuorum(nodes, group, state);
    this.groupId = group.getGroupId();
    this.members = group.getReplicasList();
    this.voters = Memberships.of(group).getVotersList();
    this.learners = group.getLearnersList();
  }

  /**
   * Plans the first voters of a group that has no members yet.
   *
   * @param chosen the requested nodes; empty picks the best candidates
   * @param count how many to pick
   */
  GroupPlan create(List<String> chosen, int count) {
    chosen.forEach(this::requireNew);
    List<String> first = chosen.isEmpty() ? filled(chosen, nodes.spare(members), count) : chosen;
    return quorum.plan(first, List.of(), List.of(), 0, List.of());
  }

  Steps add(List<String> added, boolean learner) {
    added.forEach(this::requireNew);
    return withRole(added, learner);
  }

  /** Adds the best candidates as voters, or removes the voters that are needed least. */
  Steps resize(int count) {
    List<String> next = new ArrayList<>(voters);
    List<String> candidates = nodes.undrained(members);
    if (next.size() + candidates.size() < count) {
      throw ErrorCode.CONFLICT.error(
          "%s can have only %s voters, because no other node is up and free to take a replica: add %s more%s"
              .formatted(
                  groupId,
                  next.size() + candidates.size(),
                  count - next.size() - candidates.size(),
                  learners.isEmpty() ? "" : ", or promote its learners"));
    }
    while (next.size() < count) {
      String node = nodes.best(candidates, next);
      nodes.countReplica(node);
      next.add(node);
    }
    while (next.size() > count) {
      next.remove(nodes.leastNeeded(next, quorum.down(next)));
    }
    return change(next, learners);
  }

  Steps remove(String node) {
    requireMember(node);
    return change(without(voters, node), without(learners, node));
  }

  /** Makes a learner a voter, or a voter a learner. */
  Steps vote(String node, boolean learner) {
    requireMember(node);
    if (learner == learners.contains(node)) {
      throw ErrorCode.MEMBER_EXISTS.error(
          "%s is a %s of %s already".formatted(node, learner ? "learner" : "voter", groupId));
    }
    long lag = quorum.member(node).map(ObservedMember::getLagEntries).orElse(0L);
    if (!learner && lag > Memberships.MAX_LAG_ENTRIES) {
      throw ErrorCode.LEARNER_LAGGING.error(
          "%s is %s entries behind in %s: promote it when it has caught up"
              .formatted(node, lag, groupId));
    }
    return withRole(List.of(node), learner);
  }

  /**
   * @param chosen the replacement node; null picks the best candidate
   */
  Steps replace(String node, @Nullable String chosen) {
    requireMember(node);
    String with = chosen == null ? replacementOf(node) : chosen;
    requireNew(with);
    nodes.countReplica(with);
    return change(replaced(voters, node, with), replaced(learners, node, with));
  }

  /**
   * Replaces a member, or removes it if there is no candidate and the group has over three voters.
   */
  Steps drain(String node, @Nullable String chosen) {
    boolean leaves =
        chosen == null
            && nodes.spare(members).isEmpty()
            && voters.size() > Memberships.LEAST_VOTERS;
    return leaves ? remove(node) : replace(node, chosen);
  }

  /** Deletes a replica and copies it again; meanwhile the others must keep a quorum. */
  Steps repair(String node) {
    Steps steps = rejoin(node);
    nodes.requireUp(node);
    return steps;
  }

  /** Removes a member and adds it again, even if the other nodes reject it until then. */
  Steps rejoin(String node) {
    WantedMembers without = remove(node).steps().get(0);
    return new Steps(
        quorum.plan(voters, learners, quorum.down(without.getVotersList()), 1, List.of()),
        List.of(without, Memberships.of(groupId, voters, learners)));
  }

  /**
   * Recovers a group that has permanently lost its quorum: it continues from the most advanced
   * reachable replica, then returns to its former voter count if enough nodes are up.
   */
  Steps recover(ObservedCluster cluster) {
    requireRecoverable(
        cluster.getGroupsOrDefault(CatalogKeys.GROUP, ObservedGroup.getDefaultInstance()));
    String survivor =
        state.getMembersList().stream()
            .filter(ObservedMember::getUp)
            .min(Comparator.comparingLong(ObservedMember::getMissingEntries))
            .map(ObservedMember::getNodeId)
            .orElseThrow(() ->
                ErrorCode.UNAVAILABLE.error(
                    "no replica of " + groupId + " replies: start one of its nodes"));
    List<String> next = filled(List.of(survivor), nodes.up(), voters.size());
    WantedMembers alone =
        Memberships.of(groupId, List.of(survivor), List.of()).toBuilder()
            .setSurvivor(survivor)
            .build();
    return new Steps(
        quorum.plan(next, List.of(), List.of(), next.size() - 1, losses(survivor)),
        next.size() == 1
            ? List.of(alone)
            : List.of(alone, Memberships.of(groupId, next, List.of())));
  }

  private void requireRecoverable(ObservedGroup meta) {
    if (!state.getWithoutQuorum()) {
      throw ErrorCode.CONFLICT.error(
          "%s has a quorum: there is nothing to recover".formatted(groupId));
    }
    if (meta.getWithoutQuorum()) {
      throw ErrorCode.UNAVAILABLE.error(
          "group meta has no quorum and must be recovered first: "
              + Memberships.howToRecover(CatalogKeys.GROUP));
    }
    String starting =
        state.getMembersList().stream()
            .filter(ObservedMember::getStarting)
            .map(ObservedMember::getNodeId)
            .collect(Collectors.joining(", "));
    if (!starting.isEmpty()) {
      throw ErrorCode.CONFLICT.error(
          "%s is still starting on %s, or waits for the disk there, and may have newer writes: wait for it, or stop the node if it hangs"
              .formatted(groupId, starting));
    }
  }

  private List<String> losses(String survivor) {
    List<String> losses = new ArrayList<>();
    losses.add(
        "the group continues from the replica on %s (%s keys, up to log index %s): newer writes are lost"
            .formatted(survivor, state.getKeys(), state.getLogLastIndex()));
    if (group.getKnownEpoch() != 0) {
      losses.add(
          "meta was recovered or rolled back, so continue only if `quorate cluster nodes` lists every surviving node: let a missing node join again first, or its replica, which may be newer, is deleted");
    }
    List<String> lost = without(members, survivor).stream().filter(n -> !nodes.isUp(n)).toList();
    if (!lost.isEmpty()) {
      losses.add(
          "do not start %s again with the old data, even after this job has ended"
              .formatted(String.join(", ", lost)));
    }
    return losses;
  }

  /** Adds the best candidates, until there are enough voters or no more candidates. */
  private List<String> filled(List<String> first, List<String> candidates, int size) {
    List<String> filled = new ArrayList<>(first);
    while (filled.size() < Math.min(size, candidates.size())) {
      filled.add(nodes.best(candidates, filled));
    }
    return filled;
  }

  private String replacementOf(String node) {
    List<String> candidates = nodes.spare(members);
    if (candidates.isEmpty()) {
      throw ErrorCode.CONFLICT.error(
          "no other node can take a replica of %s: add a node, or remove the member"
              .formatted(groupId));
    }
    return nodes.best(candidates, without(members, node));
  }

  private Steps withRole(List<String> changed, boolean learner) {
    List<String> nextVoters = new ArrayList<>(voters);
    List<String> nextLearners = new ArrayList<>(learners);
    nextVoters.removeAll(changed);
    nextLearners.removeAll(changed);
    (learner ? nextLearners : nextVoters).addAll(changed.stream().distinct().toList());
    return change(nextVoters, nextLearners);
  }

  private Steps change(List<String> nextVoters, List<String> nextLearners) {
    quorum.requireKept(nextVoters);
    long added =
        Stream.concat(nextVoters.stream(), nextLearners.stream())
            .filter(node -> !members.contains(node))
            .count();
    return new Steps(
        quorum.plan(nextVoters, nextLearners, quorum.down(nextVoters), added, List.of()),
        List.of(Memberships.of(groupId, nextVoters, nextLearners)));
  }

  private void requireMember(String node) {
    if (!members.contains(node)) {
      throw ErrorCode.NOT_FOUND.error(
          "%s is not a member of %s: see quorate cluster members %s"
              .formatted(node, groupId, groupId));
    }
  }

  private void requireNew(String node) {
    nodes.requireKnown(node);
    if (members.contains(node)) {
      throw ErrorCode.MEMBER_EXISTS.error(
          "%s is a member of %s already: choose another node for that group"
              .formatted(node, groupId));
    }
    nodes.requireUp(node);
  }
}
