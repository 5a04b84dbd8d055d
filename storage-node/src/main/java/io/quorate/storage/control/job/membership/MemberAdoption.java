package io.quorate.storage.control.job.membership;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.MembershipJob;
import io.quorate.storage.cluster.health.NodeStates;
import java.util.Optional;

/**
 * Updates a recovered catalog to the members that groups really have, at the leader of {@code
 * meta}. A catalog that was recovered from a stale replica lacks the changes of the lost epochs.
 * The update is an ordinary membership job, which ends only when the group's leader confirms the
 * members, so a stale report deletes no replica of a member. Pure.
 */
public final class MemberAdoption {
  private MemberAdoption() {}

  public static Optional<CatalogChange.Builder> next(
      CatalogView view, NodeStates states, long nowMs) {
    if (!FormatLevel.RECOVERY.isActiveIn(view)) {
      return Optional.empty(); // The catalog may reject members of an earlier version.
    }
    return view.getGroupsList().stream()
        .filter(group -> group.getKnownEpoch() != 0 && MembershipJob.isIdle(group, view))
        .flatMap(group ->
            states
                .members(group.getGroupId(), nowMs)
                .filter(actual -> !Memberships.areSame(actual, Memberships.of(group)))
                .filter(actual -> areListed(actual, view))
                .map(actual -> job(group, actual))
                .stream())
        .findFirst();
  }

  private static boolean areListed(WantedMembers members, CatalogView view) {
    return Memberships.nodeIds(view).containsAll(Memberships.all(members));
  }

  private static CatalogChange.Builder job(GroupRecord group, WantedMembers actual) {
    return CatalogChange.newBuilder()
        .setChangeMembers(
            ChangeMembersRequest.newBuilder()
                .setKind("group.change_members")
                .setTarget("group/" + group.getGroupId())
                .addPlannedFor(group)
                .addSteps(actual.toBuilder().setGroupId(group.getGroupId())));
  }
}
