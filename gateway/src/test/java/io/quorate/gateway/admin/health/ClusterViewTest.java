package io.quorate.gateway.admin.health;

import static io.quorate.gateway.admin.health.HealthState.DEGRADED;
import static io.quorate.gateway.admin.health.HealthState.HEALTHY;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.ClusterInfo;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.MemberInfo;
import io.quorate.client.admin.NodeInfo;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MemberStatus;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.health.ClusterObservation;
import io.quorate.model.job.Job;
import io.quorate.model.job.ObservedJobs;
import io.quorate.proto.op.RevisionLimits;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** What is wrong, and what the gateway says of it. */
final class ClusterViewTest {

  private record Row(
      String name,
      int size,
      Consumer<TestCluster> damage,
      HealthState cluster,
      HealthState g1,
      int failuresTolerated,
      String... findings) {}

  private static final List<Row> TABLE =
      List.of(
          healthy("all is well", c -> {}, 1),
          new Row("five nodes", 5, c -> {}, HEALTHY, HEALTHY, 2),
          new Row("two nodes", 2, c -> {}, HEALTHY, HEALTHY, 0),
          degraded("a silent follower of three", c -> c.silence("n3"), 0, "node_unreachable n3"),
          new Row(
              "a silent follower of five",
              5,
              c -> c.silence("n5"),
              DEGRADED,
              DEGRADED,
              1,
              "node_unreachable n5"),
          new Row(
              "a silent majority",
              3,
              c -> c.silence("n2", "n3"),
              HealthState.NO_QUORUM,
              HealthState.NO_QUORUM,
              0,
              "node_unreachable n2",
              "node_unreachable n3",
              "no_quorum meta",
              "no_quorum g1"),
          new Row(
              "all silent",
              3,
              c -> c.silence("n1", "n2", "n3"),
              HealthState.UNREACHABLE,
              HealthState.UNREACHABLE,
              0,
              "node_unreachable n1",
              "node_unreachable n2",
              "node_unreachable n3",
              "no_quorum meta",
              "no_quorum g1"),
          degraded(
              "no leader",
              c -> c.replica("g1", "n2", r -> r.setRole("candidate").clearMembers()),
              1,
              "no_leader g1"),
          degraded(
              "a failed replica",
              c -> c.replica("g1", "n3", r -> r.setRole("failed")),
              0,
              "replica_failed g1@n3"),
          degraded(
              "a failed replica that says why",
              c ->
                  c.replica(
                      "g1",
                      "n3",
                      r -> r.setRole("failed").addFindings(finding("log_damaged", "error"))),
              0,
              "log_damaged g1@n3"),
          degraded(
              "a replica that starts",
              c -> c.replica("g1", "n3", r -> r.setRole("starting")),
              0,
              "replica_starting g1@n3"),
          degraded(
              "a voter that catches up",
              c -> c.replica("g1", "n3", r -> r.setCatchingUp(true)),
              0,
              "replica_catching_up g1@n3"),
          degraded(
              "a voter of an earlier version that needs a snapshot",
              c ->
                  c.replica("g1", "n2", r -> r.setLogFirstIndex(90))
                      .member("g1", "n2", 2, m -> m.setMatchIndex(56).setLagEntries(44))
                      .replica("g1", "n3", r -> r.setLogLastIndex(56)),
              0,
              "replica_catching_up g1@n3"),
          degraded(
              "a lost replica",
              c -> c.node("n3", n -> n.removeReplicas(1)),
              0,
              "replica_missing g1@n3"),
          degraded(
              "lag",
              c -> c.member("g1", "n2", 2, m -> m.setLagEntries(10_001)),
              1,
              "replica_lagging g1@n3"),
          healthy("a little lag", c -> c.member("g1", "n2", 2, m -> m.setLagEntries(10_000)), 1),
          degraded(
              "applying lags",
              c -> c.replica("g1", "n3", r -> r.setCommittedIndex(20_101)),
              1,
              "apply_lagging g1@n3"),
          degraded(
              "replicas differ",
              c -> c.replica("g1", "n3", r -> r.setChecksum(0xdefL)),
              1,
              "checksum_mismatch g1"),
          healthy(
              "replicas differ at another index, as they must",
              c -> c.replica("g1", "n3", r -> r.setAppliedIndex(99).setChecksum(0xdefL)),
              1),
          healthy("an unknown checksum", c -> c.replica("g1", "n3", r -> r.setChecksum(0)), 1),
          degraded(
              "the leader does not hear a member",
              c -> c.member("g1", "n2", 0, m -> m.setAlive(false)),
              0,
              "peer_unreachable g1@n1"),
          degraded(
              "a leader that has heard no member yet",
              c ->
                  c.member("g1", "n2", 0, m -> m.setAlive(false))
                      .member("g1", "n2", 2, m -> m.setAlive(false)),
              0,
              "peer_unreachable g1@n1",
              "peer_unreachable g1@n3"),
          outsideG1("little disk", c -> c.node("n1", n -> n.setDiskFreeBytes(4)), 1, "disk_low n1"),
          outsideG1(
              "little disk, told by the node itself",
              c -> c.node("n1", n -> lowDiskTold(n)),
              1,
              "disk_full n1"),
          outsideG1(
              "an upgrade in progress",
              c -> c.node("n1", n -> n.setVersion("0.2.0")),
              1,
              "version_skew cluster"),
          outsideG1(
              "a learner is lost",
              c -> c.member("g1", "n2", 2, m -> m.setLearner(true)).silence("n3"),
              0,
              "node_unreachable n3"));

  private static Row healthy(String name, Consumer<TestCluster> change, int tolerated) {
    return new Row(name, 3, change, HEALTHY, HEALTHY, tolerated);
  }

  private static Row degraded(
      String name, Consumer<TestCluster> damage, int tolerated, String... findings) {
    return new Row(name, 3, damage, DEGRADED, DEGRADED, tolerated, findings);
  }

  /** The cluster is degraded, but g1 is healthy. */
  private static Row outsideG1(
      String name, Consumer<TestCluster> damage, int tolerated, String... findings) {
    return new Row(name, 3, damage, DEGRADED, HEALTHY, tolerated, findings);
  }

  @TestFactory
  Stream<DynamicTest> table() {
    return TABLE.stream().map(row -> DynamicTest.dynamicTest(row.name(), () -> check(row)));
  }

  private static void check(Row row) {
    TestCluster cluster = new TestCluster(row.size());
    row.damage().accept(cluster);
    ClusterView view = cluster.view();

    assertThat(view.health().findings())
        .extracting(finding -> finding.code() + " " + finding.subject())
        .containsExactlyInAnyOrder(row.findings());
    assertThat(view.cluster().state()).isEqualTo(row.cluster().id());
    assertThat(view.group("g1").orElseThrow().state()).isEqualTo(row.g1().id());
    assertThat(view.cluster().failuresTolerated()).isEqualTo(row.failuresTolerated());
    assertThat(view.health().findings())
        .allSatisfy(finding -> assertThat(finding.message()).isNotBlank())
        .allSatisfy(finding -> assertThat(finding.remedy()).isNotBlank());
  }

  @Test
  void plannersLearnThatAVoterCatchesUp() {
    ObservedGroup g1 =
        new TestCluster(3)
            .replica("g1", "n3", r -> r.setCatchingUp(true))
            .view()
            .observation()
            .observed()
            .getGroupsOrThrow("g1");

    assertThat(g1.getFailuresTolerated()).isZero();
    assertThat(g1.getWithoutQuorum()).isFalse();
    assertThat(g1.getMembers(2).getStarting()).isTrue();
    assertThat(g1.getMembers(2).getCaughtUp()).isFalse();
  }

  @Test
  void theRemedyForAFailedOrMissingReplicaIsTheCommandThatRepairsIt() {
    for (TestCluster cluster :
        List.of(
            new TestCluster(3).replica("g1", "n3", r -> r.setRole("failed")),
            new TestCluster(3).node("n3", n -> n.removeReplicas(1)))) {
      assertThat(cluster.view().health().findings())
          .filteredOn(finding -> finding.subject().equals("g1@n3"))
          .singleElement()
          .satisfies(
              finding -> assertThat(finding.remedy()).endsWith("quorate cluster repair n3 g1"));
    }
  }

  @Test
  void nodesThatAreDownOrNotUpgradedHoldTheFormatLevelBack() {
    TestCluster cluster = new TestCluster(3).silence("n3");
    assertThat(cluster.view().cluster().formatHeldBackBy()).isEmpty();

    ClusterInfo upgrading = cluster.node("n1", node -> node.setFormatLevel(3)).view().cluster();
    assertThat(upgrading.formatHeldBackBy()).containsExactly("n2", "n3");
  }

  @Test
  void aGroupThatLacksAReplicaServes() {
    ClusterInfo cluster = new TestCluster(3).silence("n3").view().cluster();
    assertThat(cluster.groupsServing()).isEqualTo(2);
    assertThat(cluster.groupsHealthy()).isZero();

    cluster = new TestCluster(3).silence("n2", "n3").view().cluster();
    assertThat(cluster.groupsServing()).isZero();
  }

  @Test
  void aGroupWhoseLeaderCompletesNoReadDoesNotServe() {
    ClusterView view =
        new TestCluster(3)
            .replica("g1", "n2", r -> r.addFindings(finding("not_serving", "error")))
            .view();

    assertThat(view.cluster().state()).isEqualTo("degraded");
    assertThat(view.cluster().groupsServing()).isEqualTo(1);
  }

  @Test
  void lagCountsEntriesThatAreStoredButNotApplied() {
    GroupInfo group =
        new TestCluster(3)
            .replica("g1", "n2", leader -> leader.setAppliedIndex(40))
            .replica("g1", "n3", r -> r.setCommittedIndex(90).setAppliedIndex(70))
            .member("g1", "n2", 2, m -> m.setMatchIndex(90).setLagEntries(10))
            .view()
            .group("g1")
            .orElseThrow();

    assertThat(group.members()).extracting(MemberInfo::lagEntries).containsExactly(0L, 60L, 30L);
  }

  @Test
  void aMemberSaysThatItIsCutOff() {
    GroupInfo group =
        new TestCluster(3)
            .member("g1", "n2", 0, m -> m.setAlive(false))
            .view()
            .group("g1")
            .orElseThrow();

    assertThat(group.members()).extracting(MemberInfo::cutOff).containsExactly(true, false, false);
  }

  @Test
  void aMemberThatTheCatalogLacksIsNotToBeRepaired() {
    ClusterView view =
        new TestCluster(4)
            .member("g1", "n2", 3, n4 -> n4.setLearner(true))
            .node("n4", n4 -> n4.removeReplicas(1))
            .view(catalog ->
                catalog
                    .getGroupsBuilder(1)
                    .clearLearners()
                    .clearReplicas()
                    .addAllReplicas(List.of("n1", "n2", "n3")));

    assertThat(view.health().findings())
        .extracting(finding -> finding.code() + " " + finding.subject())
        .containsExactly("members_differ g1");
  }

  @Test
  void theLeaderAtTheHighestTermCounts() {
    ClusterView view =
        new TestCluster(3).replica("g1", "n1", r -> r.setRole("leader").setTerm(1)).view();

    assertThat(view.group("g1").orElseThrow().leader()).isEqualTo("n2");
  }

  @Test
  void aSilentNodeIsShownByWhatTheCatalogKnows() {
    NodeInfo node = new TestCluster(3).silence("n3").view().node("n3").orElseThrow();

    assertThat(node.state()).isEqualTo("unreachable");
    assertThat(node.address()).isEqualTo("host:n3");
    assertThat(node.replicas()).isEqualTo(2);
  }

  @Test
  void aSilentMemberKeepsItsLagAsTheLeaderKnowsIt() {
    GroupInfo group =
        new TestCluster(3)
            .member("g1", "n2", 2, m -> m.setMatchIndex(60).setLagEntries(40).setAlive(false))
            .silence("n3")
            .view()
            .group("g1")
            .orElseThrow();

    assertThat(group.maxLagEntries()).isEqualTo(40);
    assertThat(group.members().get(2).matchIndex()).isEqualTo(60);
    assertThat(group.members().get(2).role()).isEqualTo("unknown");
  }

  @Test
  void withoutALeaderASilentMembersLagIsNotGuessed() {
    GroupInfo group =
        new TestCluster(3)
            .silence("n2", "n3")
            .replica("g1", "n1", r -> r.addMembers(MemberStatus.newBuilder().setNodeId("n2")))
            .view()
            .group("g1")
            .orElseThrow();

    assertThat(group.maxLagEntries()).isZero();
  }

  @Test
  void theWorstComesFirst() {
    ClusterView view =
        new TestCluster(3).node("n1", n -> n.setVersion("0.2.0")).silence("n3").view();

    assertThat(view.health().findings().get(view.health().findings().size() - 1).code())
        .isEqualTo("version_skew");
  }

  private static void lowDiskTold(NodeStatus.Builder node) {
    node.setDiskFreeBytes(1).addFindings(finding("disk_full", "error"));
  }

  private static Finding finding(String code, String severity) {
    return Finding.newBuilder()
        .setCode(code)
        .setSeverity(severity)
        .setMessage("it happened")
        .setRemedy("do something")
        .build();
  }

  /** Zone a has two of the voters n1 to n3, and zone c none. */
  @Test
  void votersOfOneZoneAreToBeMovedWhileAnotherZoneHasANode() {
    TestCluster cluster = new TestCluster(4, Map.of("n1", "a", "n2", "a", "n3", "b", "n4", "c"));
    assertThat(cluster.view().health().findings()).isEmpty();
    cluster.replica("g1", "n2", leader -> leader.removeMembers(3));
    assertThat(cluster.view().health().findings())
        .extracting(finding -> finding.code() + ": " + finding.remedy())
        .containsExactly(
            "zone_shared: Move one to another zone: quorate cluster replace n2 n4 --group g1");
  }

  @Test
  void halfOfTheVotersInOneZoneAreTooMany() {
    TestCluster cluster =
        new TestCluster(5, Map.of("n1", "a", "n2", "a", "n3", "b", "n4", "c", "n5", "d"));
    cluster.replica("g1", "n2", leader -> leader.removeMembers(4));
    assertThat(cluster.view().health().findings())
        .extracting(finding -> finding.message())
        .containsExactly("2 of 4 voters of g1 are in zone a: its loss stops the group");
  }

  @Test
  void aMembersLagIsInEntriesBytesAndTime() {
    TestCluster cluster = new TestCluster(3);
    cluster
        .replica("g1", "n2", leader -> leader.setLogBytes(5_000).setAppliedTimeMs(90_000))
        .replica("g1", "n3", follower -> follower.setAppliedTimeMs(88_500))
        .member(
            "g1", "n2", 2, member -> member.setMatchIndex(80).setLagEntries(20).setSilentMs(40));
    MemberInfo member = cluster.view().group("g1").orElseThrow().members().get(2);
    assertThat(member.lagBytes()).isEqualTo(1_000);
    assertThat(member.lagMs()).isEqualTo(1_500);
    assertThat(member.lastContactMs()).isEqualTo(40);
  }

  /** Another node has failed since its turn was noted: one less would stop the groups. */
  @Test
  void noNodeIsToBeRestartedWhileAnotherIsDown() {
    TestCluster cluster = new TestCluster(3).node("n3", node -> node.setStartedAtMs(7));
    assertThat(toRestart(cluster)).isEqualTo("n3");
    assertThat(toRestart(cluster.silence("n1"))).isNull();
  }

  /** It replies to the gateway, but does not count for the quorum. */
  @Test
  void noNodeIsToBeRestartedWhileAnotherIsCutOffFromItsLeader() {
    TestCluster cluster = new TestCluster(3).node("n3", node -> node.setStartedAtMs(7));
    assertThat(toRestart(cluster.member("g1", "n2", 0, n1 -> n1.setAlive(false)))).isNull();
  }

  /** While n1 is repaired, g1 has two voters. Without a change, it will never have more. */
  @Test
  void noNodeIsToBeRestartedWhileItsGroupWaitsForAVoter() {
    TestCluster cluster = new TestCluster(3).node("n3", node -> node.setStartedAtMs(7));
    assertThat(toRestart(cluster.member("g1", "n2", 0, n1 -> n1.setLearner(true)))).isEqualTo("n3");
    CatalogView.Builder repairing = cluster.catalog().toBuilder();
    repairing.getGroupsBuilder(1).setChange(GroupChange.newBuilder().setJobId(2));
    ClusterObservation seen = cluster.observe();
    assertThat(toRestart(new ClusterObservation(seen.at(), repairing.build(), seen.nodes())))
        .isNull();
  }

  private static @Nullable String toRestart(TestCluster cluster) {
    return toRestart(cluster.observe());
  }

  private static @Nullable String toRestart(ClusterObservation seen) {
    JobRecord job =
        JobRecord.newBuilder().setJobId(1).addRestarts("n3").setNodeStartedAtMs(7).build();
    return Job.of(job).info(new ObservedJobs(seen, ClusterView.assess(seen).groups())).restart();
  }

  /** After a recovery, the catalog is on one node. */
  @Test
  void aCatalogWithFewVotersIsNotHealthy() {
    GroupRecord alone =
        GroupRecord.newBuilder().setGroupId(CatalogKeys.GROUP).addReplicas("n1").build();
    TestCluster cluster =
        new TestCluster(3)
            .replica("meta", "n1", leader -> leader.removeMembers(2).removeMembers(1));
    assertThat(
            GroupAssessment.assess(alone, new GroupOccupancy(cluster.catalog()), cluster.observe())
                .findings())
        .extracting(finding -> finding.remedy())
        .contains("Add one: quorate cluster add meta n2");
  }

  /** A change was cancelled halfway, or a recovery. */
  @Test
  void aGroupWithFewerVotersThanOthersIsNotHealthy() {
    GroupRecord two =
        GroupRecord.newBuilder().setGroupId("g1").addReplicas("n1").addReplicas("n2").build();
    TestCluster cluster = new TestCluster(3).replica("g1", "n2", leader -> leader.removeMembers(2));
    assertThat(
            GroupAssessment.assess(two, new GroupOccupancy(cluster.catalog()), cluster.observe())
                .findings())
        .extracting(finding -> finding.message() + ". " + finding.remedy())
        .contains(
            "g1 has 2 of 3 voters: the loss of one more node can stop it."
                + " Add one: quorate cluster add g1 n3");
    GroupRecord changing = two.toBuilder().setChange(GroupChange.getDefaultInstance()).build();
    assertThat(
            GroupAssessment.assess(
                    changing, new GroupOccupancy(cluster.catalog()), cluster.observe())
                .findings())
        .isEmpty();
  }

  @Test
  void longRevisionsOfAnEtcdTenantAreANoticeOnly() {
    TestCluster cluster = new TestCluster(3);
    List.of("n1", "n2", "n3")
        .forEach(node ->
            cluster.replica("g1", node, replica -> replica.setRevision(RevisionLimits.SHORT)));
    for (boolean etcd : List.of(true, false)) {
      var health =
          cluster
              .view(catalog -> {
                catalog.addTenantsBuilder().setTenantId(9).setShards(1).setEtcd(etcd);
                catalog.addRoutesBuilder().setTenantId(9).setGroupId("g1");
              })
              .health();

      assertThat(health.healthy()).isTrue();
      assertThat(health.notices())
          .extracting(notice -> notice.code() + " " + notice.subject())
          .isEqualTo(etcd ? List.of("long_revisions g1") : List.of());
    }
  }

  @Test
  void leadersOutsideTheirZoneAreNoticesOfAHealthyCluster() {
    TestCluster cluster = new TestCluster(3, Map.of("n1", "a", "n2", "b", "n3", "c"));
    ClusterView view = cluster.view(catalog -> catalog.getClusterBuilder().addLeaderZones("a"));
    assertThat(view.health().healthy()).isTrue();
    assertThat(view.health().notices())
        .extracting(notice -> notice.code() + " " + notice.subject())
        .containsExactly("leader_outside_zone g1");
    view = cluster.view(catalog -> catalog.getClusterBuilder().addLeaderZones("gone"));
    assertThat(view.health().notices())
        .extracting(notice -> notice.code() + " " + notice.subject())
        .containsExactly("leader_zone_without_voter meta, g1");
  }
}
