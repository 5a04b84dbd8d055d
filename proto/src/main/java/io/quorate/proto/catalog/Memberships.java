package io.quorate.proto.catalog;

import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.WantedMembers;
import java.util.Set;

/** The voters and learners of groups. */
public final class Memberships {
  private Memberships() {}

  /** The members that the catalog records; during a change, old and new ones together. */
  public static WantedMembers of(GroupRecord group) {
    return WantedMembers.newBuilder()
        .setGroupId(group.getGroupId())
        .addAllVoters(
            group.getReplicasList().stream()
                .filter(nodeId -> !group.getLearnersList().contains(nodeId))
                .toList())
        .addAllLearners(group.getLearnersList())
        .build();
  }

  /** Whether both have the same voters and the same learners, in any order. */
  public static boolean areSame(WantedMembers some, WantedMembers others) {
    return Set.copyOf(some.getVotersList()).equals(Set.copyOf(others.getVotersList()))
        && Set.copyOf(some.getLearnersList()).equals(Set.copyOf(others.getLearnersList()));
  }
}
