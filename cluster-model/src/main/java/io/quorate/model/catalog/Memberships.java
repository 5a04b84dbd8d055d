package io.quorate.model.catalog;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The voters and learners of groups, and the rules that planners and health checks share. */
public final class Memberships {
  /** With fewer voters a group tolerates no failure. */
  public static final int LEAST_VOTERS = 3;

  /** A member with more lag is behind: about the entries that a busy group appends in a second. */
  public static final long MAX_LAG_ENTRIES = 10_000;

  private Memberships() {}

  /** Whether a view has removed the machine of this name, and no other has taken its place. */
  public static boolean isCutOff(String name, CatalogView view) {
    return view.getRemovedMachinesList().stream().anyMatch(gone -> gone.getName().equals(name))
        && view.getAdmittedMachinesList().stream().noneMatch(known -> known.getName().equals(name));
  }

  /** The members that the catalog records; during a change, old and new ones together. */
  public static WantedMembers of(GroupRecord group) {
    List<String> learners = group.getLearnersList();
    return of(
        group.getGroupId(),
        group.getReplicasList().stream().filter(nodeId -> !learners.contains(nodeId)).toList(),
        learners);
  }

  /** These members of a group. */
  public static WantedMembers of(String groupId, List<String> voters, List<String> learners) {
    return WantedMembers.newBuilder()
        .setGroupId(groupId)
        .addAllVoters(voters)
        .addAllLearners(learners)
        .build();
  }

  /** The ids of nodes or groups, except one. */
  public static List<String> without(List<String> ids, String id) {
    return ids.stream().filter(other -> !other.equals(id)).toList();
  }

  /** The ids of nodes, with another node in the place of one. */
  public static List<String> replaced(List<String> nodeIds, String nodeId, String with) {
    return nodeIds.stream().map(id -> id.equals(nodeId) ? with : id).toList();
  }

  /** The voters, followed by the learners. */
  public static List<String> all(WantedMembers members) {
    return Stream.concat(members.getVotersList().stream(), members.getLearnersList().stream())
        .toList();
  }

  /** The nodes that a change gives a new replica. */
  public static List<String> added(GroupChange change) {
    List<String> before = all(change.getBefore());
    return all(change.getWanted()).stream().filter(nodeId -> !before.contains(nodeId)).toList();
  }

  /** The ids of all nodes, in the catalog's order. */
  public static List<String> nodeIds(CatalogView catalog) {
    return catalog.getNodesList().stream().map(NodeRecord::getNodeId).toList();
  }

  /** Whether both have the same voters and the same learners, in any order. */
  public static boolean areSame(WantedMembers some, WantedMembers others) {
    return Set.copyOf(some.getVotersList()).equals(Set.copyOf(others.getVotersList()))
        && Set.copyOf(some.getLearnersList()).equals(Set.copyOf(others.getLearnersList()));
  }

  /** The groups that have a replica on the node. */
  public static List<GroupRecord> groupsOf(CatalogView catalog, String nodeId) {
    return catalog.getGroupsList().stream()
        .filter(group -> group.getReplicasList().contains(nodeId))
        .toList();
  }

  /** A group's record; empty if there is no such group. */
  public static Optional<GroupRecord> group(CatalogView catalog, String groupId) {
    return catalog.getGroupsList().stream()
        .filter(group -> group.getGroupId().equals(groupId))
        .findFirst();
  }

  /** The error for an operator who names a group that does not exist. */
  public static QuorateException noGroup(String groupId) {
    return ErrorCode.NOT_FOUND.error(
        "there is no group %s: see quorate cluster groups".formatted(groupId));
  }

  /** Whether several voters share a zone whose loss would leave the group without a quorum. */
  public static boolean isTooManyInOneZone(long inZone, int voters) {
    return inZone > 1 && 2 * inZone >= voters;
  }

  /** Tells an operator how to recover a group that has permanently lost its quorum. */
  public static String howToRecover(String groupId) {
    return groupId.equals(CatalogKeys.GROUP)
        ? "stop a node that has a replica of meta, run quorate node --config FILE --recover-meta"
            + " there, and start it"
        : "quorate cluster recover " + groupId;
  }

  /** The highest revision floor that a group was given, including that of a running recovery. */
  public static long revisionFloor(GroupRecord group) {
    return Math.max(group.getRevisionFloor(), group.getChange().getRevisionFloor());
  }

  /** The ids of the groups that hold tenants' keys, which are all but {@code meta}. */
  public static List<String> dataGroupIds(List<GroupRecord> groups) {
    return groups.stream()
        .map(GroupRecord::getGroupId)
        .filter(groupId -> !groupId.equals(CatalogKeys.GROUP))
        .toList();
  }
}
