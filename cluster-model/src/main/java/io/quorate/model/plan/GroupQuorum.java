package io.quorate.model.plan;

import io.quorate.client.admin.GroupPlan;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedMember;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Evaluates what other members would mean for a group's quorum: whether it survives the change, how
 * many failures it tolerates afterwards, and what an operator must be warned of. Pure.
 */
record GroupQuorum(CandidateNodes nodes, GroupRecord group, ObservedGroup state) {

  /** Fails unless the group has a quorum now, and would have one with these voters. */
  void requireKept(List<String> voters) {
    String groupId = group.getGroupId();
    if (voters.isEmpty()) {
      throw ErrorCode.LAST_VOTER.error(
          "a group needs a voter, and this is the last one of %s".formatted(groupId));
    }
    if (state.getWithoutQuorum()) {
      throw ErrorCode.UNAVAILABLE.error(
          "%s has no quorum, and can't change its members without one: start its nodes, or if they are lost: %s"
              .formatted(groupId, Memberships.howToRecover(groupId)));
    }
    List<String> down = down(voters);
    if (tolerated(voters, down) < 0) {
      throw ErrorCode.QUORUM_NEEDED.error(
          "%s would lose its quorum: its voters would be %s; unreachable or behind: %s"
              .formatted(groupId, String.join(", ", voters), String.join(", ", down)));
    }
  }

  /**
   * Describes the group with these members.
   *
   * @param down the voters that are still down after the change
   * @param copies how many members must copy the group's state
   * @param losses data loss warnings, which are listed first
   */
  GroupPlan plan(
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
        state.getFailuresTolerated(),
        tolerated(voters, down),
        copies * state.getSizeBytes(),
        warnings,
        Memberships.of(group).getVotersList());
  }

  List<String> down(List<String> voters) {
    return voters.stream().filter(voter -> !canVote(voter)).toList();
  }

  Optional<ObservedMember> member(String node) {
    return state.getMembersList().stream()
        .filter(member -> member.getNodeId().equals(node))
        .findFirst();
  }

  /** Whether the node can vote now, or could after copying the state. */
  private boolean canVote(String node) {
    return member(node)
        .map(member ->
            member.getUp()
                && !member.getStarting()
                && member.getLagEntries() <= Memberships.MAX_LAG_ENTRIES
                && !isUnheard(member))
        .orElseGet(() -> nodes.isUp(node));
  }

  /**
   * Whether the leader can't reach the member; false for a new leader, which has reached none yet.
   */
  private boolean isUnheard(ObservedMember member) {
    long unheard =
        state.getMembersList().stream().filter(any -> any.getUp() && any.getCutOff()).count();
    return member.getCutOff() && unheard < Memberships.of(group).getVotersCount() - 1;
  }

  /** How many more voters may fail before quorum is lost; negative if there is no quorum. */
  private static int tolerated(List<String> voters, List<String> down) {
    return voters.size() - down.size() - (voters.size() / 2 + 1);
  }

  private List<String> warnings(List<String> voters, List<String> down) {
    List<String> warnings = new ArrayList<>();
    if (!down.isEmpty()) {
      warnings.add("voters that do not reply, or are behind: " + String.join(", ", down));
    }
    if (tolerated(voters, down) == 0) {
      warnings.add(
          "the loss of one more voter stops the group"
              + (voters.size() < Memberships.LEAST_VOTERS
                  ? ": add voters afterwards, until it has " + Memberships.LEAST_VOTERS
                  : ""));
    }
    if (voters.size() % 2 == 0) {
      warnings.add(
          "%s voters tolerate no more failures than %s"
              .formatted(voters.size(), voters.size() - 1));
    }
    voters.stream()
        .collect(Collectors.groupingBy(nodes::zone, Collectors.counting()))
        .forEach((zone, count) -> {
          if (!zone.isEmpty() && Memberships.isTooManyInOneZone(count, voters.size())) {
            warnings.add(
                "%s of %s voters are in zone %s: its loss stops the group"
                    .formatted(count, voters.size(), zone));
          }
        });
    return warnings;
  }
}
