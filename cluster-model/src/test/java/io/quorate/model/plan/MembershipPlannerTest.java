package io.quorate.model.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.admin.GroupPlan;
import io.quorate.client.admin.MemberRequests.DrainNode;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MembersPlanRequest;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedMember;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Group g1 has the replicas n1 to n3, of five nodes. */
final class MembershipPlannerTest {
  private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");

  private final CatalogView.Builder catalog = CatalogView.newBuilder();
  private final GroupRecord.Builder g1 = catalog.addGroupsBuilder().setGroupId("g1");
  private final ObservedCluster.Builder cluster = ObservedCluster.newBuilder();
  private final ObservedGroup.Builder state = ObservedGroup.newBuilder().setSizeBytes(50);

  @BeforeEach
  void allAreUp() {
    NODES.forEach(node -> catalog.addNodesBuilder().setNodeId(node));
    g1.addAllReplicas(NODES.subList(0, 3));
    NODES.subList(0, 3).forEach(node -> state.addMembersBuilder().setNodeId(node).setUp(true));
    cluster.addAllReachableNodes(NODES);
  }

  @Test
  void aLostNodeIsReplacedInItsPlace() {
    stop("n1");
    List<String> voters = List.of("n4", "n2", "n3");
    assertThat(plan(replace("n1", "n4")))
        .isEqualTo(
            new GroupPlan("g1", voters, List.of(), 0, 1, 50, List.of(), NODES.subList(0, 3)));
    ChangeMembersRequest.Builder job =
        ChangeMembersRequest.newBuilder().setKind("member.replace").setTarget("group/g1");
    job.addPlannedFor(g1.build()).addStepsBuilder().setGroupId("g1").addAllVoters(voters);
    assertThat(job(replace("n1", "n4"))).isEqualTo(job.build());
  }

  @Test
  void membersAreAddedAndRemoved() {
    GroupPlan four = plan(of("member.add", "n4"));
    assertThat(four.voters()).containsExactly("n1", "n2", "n3", "n4");
    assertThat(four.failuresTolerated()).isEqualTo(1);
    assertThat(four.warnings()).containsExactly("4 voters tolerate no more failures than 3");
    GroupPlan learner = plan(of("member.add", "n4").setLearner(true));
    assertThat(learner.voters()).hasSize(3);
    assertThat(learner.learners()).containsExactly("n4");
    GroupPlan two = plan(of("member.remove", "n1"));
    assertThat(two.voters()).containsExactly("n2", "n3");
    assertThat(two.failuresTolerated()).isZero();
    assertThat(plan(of("member.demote", "n1")).learners()).containsExactly("n1");
  }

  @Test
  void aNewGroupHasTheVotersThatAllGroupsHave() {
    g1.addReplicas("n4").addReplicas("n5");
    assertThat(plan(of("group.create", "")).voters()).hasSize(5);
    catalog.addGroupsBuilder().setGroupId("g2").addReplicas("n1");
    assertThat(plan(of("group.create", "")).voters()).hasSize(3);
  }

  @Test
  void severalNodesAreAddedInOneStep() {
    assertThat(job(of("member.add", "n4").addMoreNodeIds("n5")).getStepsList())
        .singleElement()
        .satisfies(step -> assertThat(step.getVotersList()).isEqualTo(NODES));
    rejects(ErrorCode.MEMBER_EXISTS, "n1 is a member", of("member.add", "n4").addMoreNodeIds("n1"));
  }

  @Test
  void groupsGrowOnlyToNodesThatAreUpAndNotDrained() {
    assertThat(plan(voters(5)).voters()).isEqualTo(NODES);
    assertThat(result(voters(3)).groups()).isEmpty();

    catalog.getNodesBuilder(4).setDrained(true);
    rejects(ErrorCode.CONFLICT, "only 4 voters", voters(5));
    stop("n4");
    rejects(ErrorCode.CONFLICT, "only 3 voters", voters(5));
  }

  @Test
  void aGroupThatShrinksLosesAVoterThatIsDownAndThenOneOfACrowdedZone() {
    catalog.getNodesBuilder(0).setZone("a");
    catalog.getNodesBuilder(1).setZone("a");
    catalog.getNodesBuilder(2).setZone("b");
    assertThat(plan(voters(2)).voters()).containsExactly("n1", "n3");
    stop("n3");
    assertThat(plan(voters(2)).voters()).containsExactly("n1", "n2");
  }

  @Test
  void aRejectedNodeRejoinsOnlyWithANewDirectory() {
    catalog.getClusterBuilder().setFormatLevel(FormatLevel.OPERATIONS.number());
    catalog.getNodesBuilder(2).setIncarnation("old");
    cluster.addRejectedNodes("n3");
    member("n3").setUp(false);
    rejects(ErrorCode.NODE_UNREACHABLE, "start it", of("node.rejoin", "n3"));
    rejects(ErrorCode.CONFLICT, "repair", of("node.rejoin", "n3").setIncarnation("old"));

    ChangeMembersRequest job = job(of("node.rejoin", "n3").setIncarnation("new"));

    assertThat(job.getRejoining().getIncarnation()).isEqualTo("new");
    assertThat(job.getStepsList()).extracting(step -> step.getVotersCount()).containsExactly(2, 3);
    stop("n2");
    rejects(ErrorCode.UNAVAILABLE, "no quorum", of("node.rejoin", "n3").setIncarnation("new"));
  }

  @Test
  void noNodeRejoinsDuringAnUpgradeOrWhileItsGroupsAreUnknown() {
    MembersPlanRequest.Builder rejoin = of("node.rejoin", "n4").setIncarnation("new");
    rejects(ErrorCode.CONFLICT, "decommission n4", rejoin);
    catalog.getClusterBuilder().setFormatLevel(FormatLevel.OPERATIONS.number());
    g1.setKnownEpoch(1);
    assertThat(job(rejoin).hasRejoining()).isTrue();

    stop("n1", "n2");

    rejects(ErrorCode.CONFLICT, "a member of g1", rejoin);
  }

  private static MembersPlanRequest.Builder voters(int count) {
    return MembersPlanRequest.newBuilder().setKind("cluster.voters").setVoterCount(count);
  }

  @Test
  void aVoterThatCatchesUpCantKeepTheQuorum() {
    member("n3").setStarting(true);
    assertThatThrownBy(() -> plan(of("member.remove", "n2")))
        .hasMessageContaining("unreachable or behind: n3");
  }

  @Test
  void whatCostsTheQuorumIsRejected() {
    stop("n3");
    rejects(ErrorCode.QUORUM_NEEDED, "would lose its quorum", of("member.remove", "n1"));
    stop("n2");
    rejects(ErrorCode.UNAVAILABLE, "no quorum", replace("n3", "n4"));
  }

  /** Both reply to the gateway, but acknowledge nothing in time. */
  @Test
  void aVoterThatIsBehindOrCutOffFromTheLeaderDoesNotCount() {
    member("n3").setCutOff(true);
    rejects(ErrorCode.QUORUM_NEEDED, "unreachable or behind: n3", of("member.remove", "n1"));
    member("n3").setCutOff(false).setLagEntries(1_000_000);
    rejects(ErrorCode.QUORUM_NEEDED, "would lose its quorum", of("member.repair", "n1"));
    assertThat(plan(of("member.remove", "n3")).voters()).containsExactly("n1", "n2");
  }

  @Test
  void impossibleChangesAreRejected() {
    rejects(ErrorCode.NODE_NOT_FOUND, "there is no node n9", of("member.add", "n9"));
    rejects(ErrorCode.NODE_NOT_FOUND, "there is no node n9", of("node.drain", "n9"));
    rejects(ErrorCode.NOT_FOUND, "no group g9", of("member.add", "n4").setGroupIds(0, "g9"));
    rejects(ErrorCode.NOT_FOUND, "n4 is not a member", of("member.remove", "n4"));
    rejects(ErrorCode.MEMBER_EXISTS, "n2 is a member", replace("n1", "n2"));
    rejects(ErrorCode.MEMBER_EXISTS, "n1 is a voter", of("member.promote", "n1"));
    stop("n4");
    rejects(ErrorCode.NODE_UNREACHABLE, "n4 does not reply", of("member.add", "n4"));
  }

  @Test
  void theLastVoterStaysAndALearnerCatchesUpFirst() {
    g1.addLearners("n1").addLearners("n3");
    rejects(ErrorCode.LAST_VOTER, "the last one of g1", of("member.remove", "n2"));
    rejects(ErrorCode.LAST_VOTER, "the last one of g1", of("member.demote", "n2"));
    assertThat(plan(of("member.promote", "n3")).voters()).containsExactly("n2", "n3");
    member("n3").setLagEntries(1_000_000);
    rejects(ErrorCode.LEARNER_LAGGING, "1000000 entries behind", of("member.promote", "n3"));
  }

  @Test
  void aReplacementIsInAnotherZoneIfPossible() {
    assertThat(plan(of("member.replace", "n1")).voters()).containsExactly("n4", "n2", "n3");
    for (int i = 0; i < NODES.size(); i++) {
      catalog.getNodesBuilder(i).setZone("abcba".substring(i, i + 1));
    }
    assertThat(plan(of("member.replace", "n1")).voters()).startsWith("n5");
    assertThat(plan(replace("n3", "n4")).warnings())
        .containsExactly("2 of 3 voters are in zone b: its loss stops the group");
    assertThat(plan(of("member.add", "n4")).warnings())
        .contains("2 of 4 voters are in zone b: its loss stops the group");
  }

  @Test
  void newReplicasGoWhereFewAreIncludingThoseOfTheSamePlan() {
    catalog.addGroups(g1.build().toBuilder().setGroupId("g2"));
    catalog.addGroupsBuilder().setGroupId("g3").addReplicas("n4");
    cluster.putGroups("g2", state.build());
    assertThat(job(of("node.drain", "n1").clearGroupIds()).getStepsList())
        .extracting(step -> step.getGroupId() + " to " + step.getVoters(0))
        .containsExactly("g1 to n5", "g2 to n4");
    assertThat(result(of("group.create", "")).change().getCreateGroup().getVotersList())
        .containsExactly("n5", "n4", "n1");
  }

  @Test
  void whereNoNodeIsLeftADrainedOneLeavesALargeGroup() {
    stop("n5");
    catalog.getNodesBuilder(3).setMaintenance(true);
    rejects(ErrorCode.CONFLICT, "no other node", of("node.drain", "n1"));
    g1.addReplicas("n4");
    assertThat(plan(of("node.drain", "n1")).voters()).containsExactly("n2", "n3", "n4");
  }

  @Test
  void aGroupThatIsNamedTwiceIsDrainedOnce() {
    DrainNode drain = new DrainNode("n1", null, List.of("g2", "g1", "g2"), false);
    assertThat(drain.groups()).containsExactly("g2", "g1");
  }

  @Test
  void aReplicaIsRepairedByLeavingAndJoining() {
    assertThat(job(of("member.repair", "n1")).getStepsList())
        .extracting(step -> List.copyOf(step.getVotersList()))
        .containsExactly(List.of("n2", "n3"), List.of("n1", "n2", "n3"));
    stop("n1");
    rejects(ErrorCode.NODE_UNREACHABLE, "n1 does not reply", of("member.repair", "n1"));
    rejects(ErrorCode.QUORUM_NEEDED, "would lose its quorum", of("member.repair", "n3"));
  }

  @Test
  void aGroupWithoutQuorumContinuesWithTheMostAdvancedSurvivor() {
    stop("n3");
    rejects(ErrorCode.CONFLICT, "has a quorum", recover());
    stop("n2");
    List<WantedMembers> steps = job(recover()).getStepsList();
    assertThat(steps.get(0).getSurvivor()).isEqualTo("n1");
    assertThat(steps.get(0).getVotersList()).containsExactly("n1");
    assertThat(steps.get(1).getVotersList()).containsExactly("n1", "n4", "n5");
    assertThat(plan(recover()).warnings())
        .satisfiesExactly(
            first -> assertThat(first).contains("the replica on n1"),
            second -> assertThat(second).contains("do not start n2, n3 again"));
    member("n1").setMissingEntries(1);
    member("n3").setUp(true);
    g1.addLearners("n3");
    assertThat(job(recover()).getSteps(0).getSurvivor()).isEqualTo("n3");
  }

  @Test
  void aRecoveryWarnsOfNodesThatARecoveredCatalogMayLack() {
    stop("n2", "n3");
    g1.setKnownEpoch(7);
    assertThat(plan(recover()).warnings()).anyMatch(text -> text.contains("join again first"));
  }

  @Test
  void failedReplicasThatAreCopiedAgainCountAsUp() {
    member("n3").setUp(false);
    GroupPlan repair = plan(of("member.repair", "n3"));
    assertThat(repair.failuresTolerated()).isEqualTo(1);
    assertThat(repair.warnings()).isEmpty();

    member("n2").setUp(false);
    catalog.addGroupsBuilder().setGroupId("g2").addReplicas("n4").addReplicas("n5");
    GroupPlan recovery = plan(recover());
    assertThat(recovery.voters()).containsExactly("n1", "n2", "n3");
    assertThat(recovery.failuresTolerated()).isEqualTo(1);
    assertThat(recovery.warnings()).singleElement().asString().contains("the replica on n1");
  }

  @Test
  void aRecoveryWaitsForStartingReplicasAndForMeta() {
    stop("n3");
    member("n2").setUp(false).setStarting(true);
    rejects(ErrorCode.CONFLICT, "still starting on n2", recover());
    cluster.putGroups("meta", ObservedGroup.newBuilder().setWithoutQuorum(true).build());
    rejects(ErrorCode.UNAVAILABLE, "meta has no quorum", recover());
  }

  @Test
  void aNodeThatTheOthersRejectTakesNoReplica() {
    cluster.addRejectedNodes("n4");
    assertThat(plan(of("member.replace", "n1")).voters()).startsWith("n5");
    rejects(ErrorCode.NODE_UNREACHABLE, "n4 is rejected by the other", of("member.add", "n4"));
  }

  private ObservedMember.Builder member(String node) {
    return state.getMembersBuilder(NODES.indexOf(node));
  }

  private void stop(String... nodes) {
    List<String> stopped = List.of(nodes);
    var left = cluster.getReachableNodesList().stream().filter(n -> !stopped.contains(n)).toList();
    cluster.clearReachableNodes().addAllReachableNodes(left);
    stopped.stream().filter(g1.getReplicasList()::contains).forEach(n -> member(n).setUp(false));
  }

  private static MembersPlanRequest.Builder of(String kind, String node) {
    return MembersPlanRequest.newBuilder().setKind(kind).setNodeId(node).addGroupIds("g1");
  }

  private static MembersPlanRequest.Builder replace(String node, String replacement) {
    return of("member.replace", node).setReplacement(replacement);
  }

  private static MembersPlanRequest.Builder recover() {
    return of("group.recover", "");
  }

  private MembershipPlanner.Result result(MembersPlanRequest.Builder request) {
    List<String> voters = Memberships.of(g1.build()).getVotersList();
    long up =
        state.getMembersList().stream()
            .filter(m -> m.getUp() && voters.contains(m.getNodeId()))
            .count();
    int spare = (int) up - (voters.size() / 2 + 1);
    state.setWithoutQuorum(spare < 0).setFailuresTolerated(Math.max(0, spare));
    request.setObserved(cluster.putGroups("g1", state.build()));
    return MembershipPlanner.plan(catalog.build(), request.build());
  }

  private GroupPlan plan(MembersPlanRequest.Builder request) {
    return result(request).groups().get(0);
  }

  private ChangeMembersRequest job(MembersPlanRequest.Builder request) {
    return result(request).change().getChangeMembers();
  }

  private void rejects(ErrorCode code, String words, MembersPlanRequest.Builder request) {
    assertThatThrownBy(() -> result(request))
        .hasMessageContaining(words)
        .extracting(error -> ((QuorateException) error).code())
        .isEqualTo(code);
  }
}
