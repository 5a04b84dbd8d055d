package io.quorate.storage.control.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeOutages;
import io.quorate.model.catalog.FormatLevel;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two groups are on n1 to n3, and n4 is free. Replicas are replaced after 15 minutes. */
final class ReplacementTest {
  private static final List<String> THREE = List.of("n1", "n2", "n3");
  private final ModelCluster cluster = new ModelCluster();

  @BeforeEach
  void place() {
    List.of("", "", "", "").forEach(cluster::addNode);
    cluster.addGroup(1, THREE);
    cluster.addGroup(1, THREE);
    cluster.record.setFormatLevel(FormatLevel.MOVE_CONTINUITY.number()).setBalancingDisabled(true);
  }

  private List<String> members(String groupId) {
    return cluster.groups.get(groupId).getReplicasList();
  }

  /**
   * The node is down for so many minutes, and then replies once. Returns the number of relocations.
   */
  private int crash(String nodeId, int minutes) {
    cluster.down.add(nodeId);
    int relocations = cluster.settle(minutes);
    cluster.down.remove(nodeId);
    cluster.restarts.merge(nodeId, 1L, Long::sum);
    return relocations + cluster.step();
  }

  @Test
  void aNodeWhoseDiskHasFailedIsReplacedAndNotFilledAgain() {
    cluster.failDisk("n1");
    assertThat(cluster.settle(14)).isZero();
    assertThat(cluster.reason)
        .startsWith("n1 has not served 2 of its groups for 13m, and is replaced after 15m");
    assertThat(cluster.settle(2)).isEqualTo(2);
    cluster.record.setBalancingDisabled(false);
    assertThat(cluster.settle(50)).isZero();
    assertThat(cluster.reason).contains("n1 is left out for an hour");
  }

  @Test
  void aSpareOnWhichAReplicaHasJustFailedIsNotTriedAgainAtOnce() {
    cluster.down.add("n1");
    assertThat(cluster.settle(14)).isZero();
    cluster.nodes.get("n4").setAvoidedAtMs(cluster.nowMs);
    assertThat(cluster.settle(13)).isZero();
    assertThat(cluster.reason).contains("no other node can take its replicas; add a node");
    assertThat(cluster.settle(3)).isEqualTo(2);
  }

  @Test
  void onlyTheReplicaThatHasFailedIsReplaced() {
    cluster.failed.add("g2@n1");
    assertThat(cluster.settle(16)).isOne();
    assertThat(members("g1")).contains("n1");
    assertThat(members("g2")).containsExactly("n4", "n2", "n3");
  }

  @Test
  void aDivergedReplicaStaysEvenWhileItsNodeIsStoppedForAnAnalysis() {
    cluster.diverged.add("g1@n1");
    assertThat(cluster.settle(60) + crash("n1", 10)).isZero();
    cluster.record.setBalancingDisabled(false);
    cluster.nodes.get("n4").setMaintenance(true);
    cluster.step();
    assertThat(cluster.reason).contains("g1 has a diverged replica");
  }

  @Test
  void aRepairOnAFailedDiskIsTakenOver() {
    GroupChange.Builder change = cluster.groups.get("g1").getChangeBuilder().setJobId(7);
    change.getBeforeBuilder().addAllVoters(List.of("n2", "n3"));
    change.getWantedBuilder().addAllVoters(THREE);
    cluster.jobs.add(
        JobRecord.newBuilder().setJobId(7).setKind("member.repair").addChanging("g1").build());
    cluster.failed.add("g1@n1");
    assertThat(cluster.settle(15)).isZero();
    ChangeMembersRequest job = cluster.decide().orElseThrow().getChangeMembers();
    assertThat(job.getReplacesJobId()).isEqualTo(7);
    assertThat(job.getSteps(0).getVotersList()).containsExactly("n4", "n2", "n3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeInACrashLoopIsReplaced(boolean leadsMeta) {
    for (int i = 0; i < 3; i++) {
      assertThat(crash("n1", 4)).isZero();
      if (leadsMeta) {
        cluster.elect();
      }
    }
    cluster.down.add("n1");
    cluster.step();
    assertThat(cluster.reason).startsWith("n1 keeps restarting");
    assertThat(crash("n1", 2) + crash("n1", 4)).isEqualTo(2);
  }

  @Test
  void aCrashLoopThatEndsInSilenceIsReportedAsSilence() {
    cluster.nodes.get("n1").setMaintenance(true);
    assertThat(crash("n1", 1) + crash("n1", 1) + crash("n1", 1)).isZero();
    cluster.down.add("n1");
    cluster.settle(16);
    assertThat(cluster.reason).isEqualTo("n1 is silent, but is in maintenance");
  }

  @Test
  void outagesWithSteadyServiceBetweenThemDoNotAddUp() {
    for (int i = 0; i < 10; i++) {
      assertThat(crash("n1", 14) + cluster.settle(6)).isZero();
    }
    assertThat(cluster.nodes.get("n1").getOutages()).isEqualTo(NodeOutages.getDefaultInstance());
  }

  @Test
  void aNodeThatReturnsAfterALongOutageHasTimeToOpenItsReplicas() {
    cluster.down.addAll(List.of("n1", "n4"));
    assertThat(cluster.settle(60)).isZero();
    cluster.down.clear();
    cluster.failDisk("n1");
    assertThat(cluster.settle(4)).isZero();
    cluster.failed.clear();
    assertThat(cluster.settle(60)).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBrokenNodeDoesNotBlockTheRelocationsBetweenOthers(boolean crashes) {
    cluster.record.setBalancingDisabled(false);
    cluster.nodes.get("n1").setMaintenance(true);
    List.of("", "").forEach(cluster::addNode);
    cluster.addGroup(ModelCluster.GIB, List.of("n2", "n3", "n4"));
    cluster.addGroup(ModelCluster.GIB, List.of("n2", "n3", "n4"));
    if (!crashes) {
      cluster.failDisk("n1");
    }
    for (int i = 0; i < 10; i++) {
      assertThat(crashes ? crash("n1", 1) : cluster.settle(1)).isLessThanOrEqualTo(2);
    }
    assertThat(cluster.bytesByNode())
        .containsEntry("n5", ModelCluster.GIB)
        .containsEntry("n6", ModelCluster.GIB);
    assertThat(cluster.reason).containsAnyOf("n1 keeps restarting", "n1 does not serve");
  }

  @Test
  void newLeadersContinueToCountAnOutage() {
    cluster.down.add("n1");
    for (int i = 0; i < 3; i++) {
      assertThat(cluster.settle(5)).isZero();
      cluster.elect();
    }
    assertThat(cluster.settle(4)).isEqualTo(2);
  }

  @Test
  void timeWithoutALeaderDoesNotCount() {
    cluster.down.add("n1");
    cluster.settle(5);
    cluster.nowMs += 600 * ModelCluster.MINUTE_MS;
    cluster.elect();
    assertThat(cluster.settle(9)).isZero();
  }

  @Test
  void aNodeThatStaysDeadCausesNoMoreWrites() {
    cluster.down.add("n1");
    cluster.settle(20);
    int saves = cluster.saves;
    cluster.settle(600);
    assertThat(cluster.saves).isEqualTo(saves).isBetween(15, 35);
  }

  @Test
  void nothingIsSavedWhileAnOlderNodeMayLead() {
    cluster.record.setFormatLevel(FormatLevel.MOVES.number());
    cluster.down.add("n1");
    assertThat(cluster.settle(16)).isEqualTo(2);
    assertThat(cluster.saves).isZero();
  }
}
