package io.quorate.gateway.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.admin.GroupPlan;
import io.quorate.client.admin.MemberRequests.DrainNode;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Group g1 has the replicas n1 to n3, of five nodes. */
final class MembershipPlannerTest {
  private static final GroupRecord G1 =
      GroupRecord.newBuilder().setGroupId("g1").addAllReplicas(List.of("n1", "n2", "n3")).build();

  @Test
  void aLostNodeIsReplacedInItsPlace() {
    GroupPlan plan = planner("n1").replace("n1", "n4").plan();
    assertThat(plan.voters()).containsExactly("n4", "n2", "n3");
    assertThat(plan.failuresToleratedBefore()).isZero();
    assertThat(plan.failuresTolerated()).isEqualTo(1);
    assertThat(plan.warnings()).isEmpty();
  }

  @Test
  void membersAreAddedAndRemoved() {
    GroupPlan four = planner().add("n4", false).plan();
    assertThat(four.voters()).containsExactly("n1", "n2", "n3", "n4");
    assertThat(four.failuresTolerated()).isEqualTo(1);
    assertThat(four.warnings()).containsExactly("4 voters tolerate no more failures than 3");
    GroupPlan learner = planner().add("n4", true).plan();
    assertThat(learner.voters()).hasSize(3);
    assertThat(learner.learners()).containsExactly("n4");
    GroupPlan two = planner().remove("n1").plan();
    assertThat(two.voters()).containsExactly("n2", "n3");
    assertThat(two.failuresTolerated()).isZero();
    assertThat(planner().vote("n1", true).plan().learners()).containsExactly("n1");
  }

  @Test
  void whatCostsTheQuorumIsRejected() {
    rejects(ErrorCode.QUORUM_NEEDED, "would lose its quorum", planner("n3"), p -> p.remove("n1"));
    rejects(ErrorCode.UNAVAILABLE, "no quorum", planner("n2", "n3"), p -> p.replace("n3", "n4"));
  }

  /** Both reply to the gateway, but acknowledge nothing in time. */
  @Test
  void whoIsBehindOrCutOffFromTheLeaderDoesNotCount() {
    MembershipPlanner cutOff =
        planner(five(Map.of()).member("g1", "n2", 2, n3 -> n3.setAlive(false)));
    rejects(ErrorCode.QUORUM_NEEDED, "unreachable or behind: n3", cutOff, p -> p.remove("n1"));
    MembershipPlanner behind =
        planner(five(Map.of()).member("g1", "n2", 2, n3 -> n3.setLagEntries(1_000_000)));
    rejects(ErrorCode.QUORUM_NEEDED, "would lose its quorum", behind, p -> p.repair("n1"));
    assertThat(behind.remove("n3").plan().voters()).containsExactly("n1", "n2");
  }

  @Test
  void whatCanNotBeIsRejected() {
    rejects(ErrorCode.NODE_NOT_FOUND, "there is no node n9", planner(), p -> p.add("n9", false));
    rejects(ErrorCode.NOT_FOUND, "n4 is not a member", planner(), p -> p.remove("n4"));
    rejects(ErrorCode.MEMBER_EXISTS, "n2 is a member", planner(), p -> p.replace("n1", "n2"));
    rejects(
        ErrorCode.NODE_UNREACHABLE, "n4 does not reply", planner("n4"), p -> p.add("n4", false));
    rejects(ErrorCode.MEMBER_EXISTS, "n1 is a voter", planner(), p -> p.vote("n1", false));
  }

  @Test
  void theLastVoterStaysAndALearnerCatchesUpFirst() {
    GroupRecord alone = GroupRecord.newBuilder().setGroupId("g1").addReplicas("n2").build();
    rejects(ErrorCode.LAST_VOTER, "the last one of g1", planner(alone), p -> p.remove("n2"));
    rejects(ErrorCode.LAST_VOTER, "the last one of g1", planner(alone), p -> p.vote("n2", true));
    GroupRecord learning = alone.toBuilder().addReplicas("n3").addLearners("n3").build();
    TestCluster behind = five(Map.of()).member("g1", "n2", 2, n3 -> n3.setLagEntries(1_000_000));
    rejects(
        ErrorCode.LEARNER_LAGGING,
        "n3 is 1000000 entries behind in g1",
        planner(learning, behind),
        p -> p.vote("n3", false));
    assertThat(planner(learning).vote("n3", false).plan().voters()).containsExactly("n2", "n3");
  }

  @Test
  void aReplacementIsInAnotherZoneIfPossibleThenWhereFewReplicasAre() {
    assertThat(planner().replace("n1", null).plan().voters()).containsExactly("n4", "n2", "n3");
    Map<String, String> zones = Map.of("n1", "a", "n2", "b", "n3", "c", "n4", "b", "n5", "a");
    assertThat(planner(zones).replace("n1", null).plan().voters()).startsWith("n5");
    assertThat(planner(zones).replace("n3", "n4").plan().warnings())
        .containsExactly("2 of 3 voters are in zone b: its loss stops the group");
    assertThat(planner(zones).add("n4", false).plan().warnings())
        .contains("2 of 4 voters are in zone b: its loss stops the group");
    MembershipPlanner planner = planner();
    planner.replicas().put("n4", 2);
    planner.replicas().put("n5", 1);
    assertThat(planner.replace("n1", null).plan().voters()).startsWith("n5");
    assertThat(planner.replicas()).containsEntry("n5", 2);
  }

  @Test
  void whereNoNodeIsLeftADrainedOneLeavesALargeGroup() {
    GroupRecord five =
        GroupRecord.newBuilder()
            .setGroupId("meta")
            .addAllReplicas(List.of("n1", "n2", "n3", "n4", "n5"))
            .build();
    ClusterView view = new TestCluster(5).view();
    MembershipPlanner planner =
        new MembershipPlanner(view, five, view.group("meta").orElseThrow(), new HashMap<>());
    assertThat(planner.drain("n1", null).plan().voters()).containsExactly("n2", "n3", "n4", "n5");
    rejects(ErrorCode.CONFLICT, "no other node", planner("n4", "n5"), p -> p.drain("n1", null));
    assertThat(planner().drain("n1", null).plan().voters()).hasSize(3);
  }

  @Test
  void aGroupThatIsNamedTwiceIsDrainedOnce() {
    DrainNode drain = new DrainNode("n1", null, List.of("g2", "g1", "g2"), false);
    assertThat(drain.groups()).containsExactly("g2", "g1");
  }

  @Test
  void aReplicaIsRepairedByLeavingAndJoining() {
    MembershipPlanner.Change change = planner().repair("n1");
    assertThat(change.steps())
        .extracting(step -> List.copyOf(step.getVotersList()))
        .containsExactly(List.of("n2", "n3"), List.of("n1", "n2", "n3"));
    rejects(ErrorCode.NODE_UNREACHABLE, "n1 does not reply", planner("n1"), p -> p.repair("n1"));
    rejects(ErrorCode.QUORUM_NEEDED, "would lose its quorum", planner("n3"), p -> p.repair("n1"));
  }

  @Test
  void aGroupWithoutQuorumGoesOnWithTheMostAdvancedSurvivor() {
    MembershipPlanner.Change change = planner("n2", "n3").recover();
    WantedMembers alone = change.steps().get(0);
    assertThat(alone.getSurvivor()).isEqualTo("n1");
    assertThat(alone.getVotersList()).containsExactly("n1");
    assertThat(change.steps().get(1).getVotersList()).containsExactly("n1", "n4", "n5");
    assertThat(change.plan().warnings().get(0)).contains("the replica on n1");
    assertThat(change.plan().warnings().get(1)).contains("do not start n2, n3");
    rejects(ErrorCode.CONFLICT, "has a quorum", planner("n3"), MembershipPlanner::recover);
    rejects(
        ErrorCode.UNAVAILABLE,
        "meta has no quorum",
        planner("n1", "n2", "n3"),
        MembershipPlanner::recover);
  }

  @Test
  void aRecoveryWarnsOfNodesThatARecoveredCatalogMayLack() {
    TestCluster lost = five(Map.of()).silence("n2", "n3");
    assertThat(planner(G1.toBuilder().setKnownEpoch(7).build(), lost).recover().plan().warnings())
        .anyMatch(warning -> warning.contains("join again first"));
    assertThat(planner(lost).recover().plan().warnings())
        .noneMatch(warning -> warning.contains("join again"));
  }

  @Test
  void aRecoveryFromFailedReplicasNamesNoLostNodes() {
    TestCluster damaged = five(Map.of());
    damaged.replica("g1", "n2", replica -> replica.setRole("failed"));
    damaged.replica("g1", "n3", replica -> replica.setRole("failed"));
    assertThat(planner(damaged).recover().plan().warnings())
        .noneMatch(warning -> warning.startsWith("do not start"));
  }

  @Test
  void replicasThatAreCopiedAgainCountAsUp() {
    TestCluster damaged = five(Map.of()).replica("g1", "n3", replica -> replica.setRole("failed"));
    GroupPlan repair = planner(damaged).repair("n3").plan();
    assertThat(repair.failuresToleratedBefore()).isZero();
    assertThat(repair.failuresTolerated()).isEqualTo(1);
    assertThat(repair.warnings()).isEmpty();

    damaged.replica("g1", "n2", replica -> replica.setRole("failed"));
    GroupPlan recovery = planner(damaged).recover().plan();
    assertThat(recovery.voters()).containsExactly("n1", "n2", "n3");
    assertThat(recovery.failuresTolerated()).isEqualTo(1);
    assertThat(recovery.warnings()).noneMatch(warning -> warning.contains("do not reply"));
  }

  @Test
  void aGroupIsNotRecoveredWhileItsReplicasStart() {
    TestCluster starting = five(Map.of()).silence("n3");
    starting.replica("g1", "n2", replica -> replica.setRole("starting"));
    rejects(
        ErrorCode.CONFLICT, "still starting on n2", planner(starting), MembershipPlanner::recover);
  }

  @Test
  void aNodeThatTheOthersRejectTakesNoReplica() {
    TestCluster cluster =
        five(Map.of())
            .node("n4", node -> node.addFindings(Finding.newBuilder().setCode("wrong_cluster")));
    assertThat(planner(cluster).replace("n1", null).plan().voters()).startsWith("n5");
    rejects(
        ErrorCode.NODE_UNREACHABLE,
        "n4 is rejected by the other nodes",
        planner(cluster),
        p -> p.add("n4", false));
  }

  private static MembershipPlanner planner(String... silent) {
    return planner(Map.of(), silent);
  }

  private static MembershipPlanner planner(Map<String, String> zones, String... silent) {
    return planner(five(zones).silence(silent));
  }

  private static MembershipPlanner planner(TestCluster cluster) {
    return planner(G1, cluster);
  }

  private static MembershipPlanner planner(GroupRecord group) {
    return planner(group, five(Map.of()));
  }

  private static MembershipPlanner planner(GroupRecord group, TestCluster cluster) {
    ClusterView view = cluster.view();
    return new MembershipPlanner(view, group, view.group("g1").orElseThrow(), new HashMap<>());
  }

  private static TestCluster five(Map<String, String> zones) {
    TestCluster cluster = new TestCluster(5, zones);
    // The other two nodes have no replica of it.
    for (String outside : List.of("n4", "n5")) {
      cluster.node(outside, node -> node.removeReplicas(1));
    }
    return cluster.replica("g1", "n2", leader -> leader.removeMembers(4).removeMembers(3));
  }

  private static void rejects(
      ErrorCode code,
      String words,
      MembershipPlanner planner,
      Function<MembershipPlanner, MembershipPlanner.Change> change) {
    assertThatThrownBy(() -> change.apply(planner))
        .hasMessageContaining(words)
        .extracting(error -> ((QuorateException) error).code())
        .isEqualTo(code);
  }
}
