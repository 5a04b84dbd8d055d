package io.quorate.storage.control.autopilot;

import io.quorate.client.admin.GroupPlan;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MachineChange;
import io.quorate.internal.v1.MembersPlanRequest;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.MembershipJob;
import io.quorate.model.plan.MembershipPlanner;
import io.quorate.proto.error.QuorateException;
import java.util.List;
import java.util.Optional;

/**
 * Gives the groups of a cluster that began on one machine three voters, once it has three nodes.
 * Two voters would survive no more failures than one, and would stop with either. This happens only
 * once, so that it undoes no operator's choice. Pure.
 */
final class InitialGrowth {
  private InitialGrowth() {}

  static Optional<Autopilot.Verdict> next(
      CatalogView view, ObservedCluster observed, ReplicaLayout layout) {
    if (!view.getCluster().getGrowing()
        || !layout.groups.stream().allMatch(ReplicaLayout.PlacedGroup::isIdle)) {
      return Optional.empty();
    }
    List<String> small =
        view.getGroupsList().stream()
            .filter(group -> Memberships.of(group).getVotersCount() < Memberships.LEAST_VOTERS)
            .map(GroupRecord::getGroupId)
            .toList();
    if (small.isEmpty()) {
      return Optional.of(
          Autopilot.Verdict.of(
              CatalogChange.newBuilder().setMachine(MachineChange.newBuilder().setEndGrowth(true)),
              "all groups have three voters"));
    }
    if (layout.hosts.values().stream().filter(ReplicaLayout.Host::isAvailable).count()
        < Memberships.LEAST_VOTERS) {
      return Optional.of(
          Autopilot.waiting("the groups get three voters when three nodes are available"));
    }
    try {
      MembershipPlanner.Result plan =
          MembershipPlanner.plan(
              view,
              MembersPlanRequest.newBuilder()
                  .setKind(MembershipJob.VOTERS)
                  .setVoterCount(Memberships.LEAST_VOTERS)
                  .addAllGroupIds(small)
                  .setObserved(observed)
                  .build());
      return Optional.of(
          Autopilot.job(
              plan.change().getChangeMembers().toBuilder()
                  .setCopyBytes(plan.groups().stream().mapToLong(GroupPlan::copyBytes).sum()),
              List.of(),
              "the cluster now has three nodes"));
    } catch (QuorateException impossible) {
      return Optional.of(
          Autopilot.waiting("the groups can't get three voters: %s", impossible.detail()));
    }
  }
}
