package io.quorate.storage.control.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.AutopilotRequests.PlannedMove;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Four groups are on n1 to n3, and n4 is new. */
final class AutopilotTest {
  private static final List<String> THREE = List.of("n1", "n2", "n3");
  private final ModelCluster cluster = new ModelCluster();

  @BeforeEach
  void place() {
    for (int i = 0; i < 4; i++) {
      cluster.addNode("");
      cluster.addGroup(ModelCluster.GIB, THREE);
    }
  }

  private void assertWaits(String reason) {
    assertThat(cluster.settle(60)).isZero();
    assertThat(cluster.reason).contains(reason);
  }

  @Test
  void aNewNodeGetsItsShareAsForecastOnceTheClusterIsStable() {
    assertThat(Forecast.of(cluster.view(), cluster.observe(), 50).moves())
        .extracting(PlannedMove::to)
        .containsExactly("n4", "n4", "n4");
    assertThat(cluster.settle(4)).isZero();
    assertThat(cluster.settle(60)).isEqualTo(3);
    assertThat(cluster.bytesByNode().values()).containsOnly(3 * ModelCluster.GIB);
  }

  @Test
  void aNodeThatLeadersStillHearIsNotReplaced() {
    cluster.unreachable.add("n1");
    assertWaits("n1 does not reply");
  }

  @Test
  void aNodeInMaintenanceIsNotReplaced() {
    cluster.down.add("n1");
    cluster.nodes.get("n1").setMaintenance(true);
    assertWaits("in maintenance");
  }

  @Test
  void nothingIsRelocatedDuringARollingRestart() {
    cluster.down.add("n1");
    cluster.jobs.add(JobRecord.newBuilder().addRestarts("n1").build());
    assertWaits("rolling restart");
  }

  @Test
  void aLostQuorumIsLeftToAnOperator() {
    cluster.addGroup(1, List.of("n4"));
    cluster.down.add("n4");
    assertWaits("lack a quorum");
  }

  @Test
  void aReplacementThatLacksANodeNamesADrainedOne() {
    cluster.nodes.get("n4").setDrained(true);
    cluster.down.add("n2");
    assertWaits("quorate cluster maintenance n4 --end");
  }

  @Test
  void aDrainedNodeStaysEmpty() {
    cluster.nodes.get("n4").setDrained(true);
    assertWaits("n4 was drained");
  }

  @Test
  void aNodeWithoutRoomTakesNothing() {
    cluster.disks.put("n4", 3 * ModelCluster.GIB);
    cluster.down.add("n1");
    assertWaits("no other node can take");
  }

  @Test
  void aFullDiskIsRelievedAndNotFilledAgain() {
    cluster.settle(10);
    cluster.disks.put("n1", 9 * ModelCluster.GIB);
    assertThat(cluster.settle(60)).isOne();
    assertThat(cluster.bytesByNode()).containsEntry("n1", 2 * ModelCluster.GIB);
  }

  /** Starts to relocate the replica of g1 from n1 to n4. */
  private JobRecord.Builder relocating() {
    GroupChange.Builder change =
        cluster.groups.get("g1").addReplicas("n4").getChangeBuilder().setJobId(7);
    change.getBeforeBuilder().addAllVoters(THREE);
    change.getWantedBuilder().addAllVoters(List.of("n4", "n2", "n3"));
    JobRecord.Builder job =
        JobRecord.newBuilder().setJobId(7).setAutopilotReason("balance").addChanging("g1");
    cluster.jobs.add(job.build());
    return job;
  }

  @Test
  void aRepairDoesNotWaitForABalancingRelocation() {
    relocating();
    cluster.down.add("n2");
    assertThat(cluster.settle(16)).isEqualTo(3);
  }

  @Test
  void aNodeThatOnlyTheControllerMissesDoesNotStopARepair() {
    cluster.addGroup(1, List.of(cluster.addNode("")));
    cluster.unreachable.add("n5");
    cluster.down.add("n1");
    assertThat(cluster.settle(16)).isEqualTo(4);
  }

  @Test
  void aStalledRelocationIsCancelledAndItsTargetIsLeftOutForAnHour() {
    JobRecord.Builder job = relocating();
    cluster.settle(29);
    assertThat(cluster.decide().or(cluster::decide)).isEmpty();
    assertThat(cluster.decide().orElseThrow().hasCancelJob()).isTrue();
    cluster.jobs.set(0, job.setCancelledAtMs(1).build());
    cluster.nodes.get("n4").setAvoidedAtMs(cluster.nowMs);
    assertThat(cluster.decide()).isEmpty();
    cluster.jobs.clear();
    cluster.elect();
    cluster.groups.get("g1").clearChange().clearReplicas().addAllReplicas(THREE);
    assertThat(cluster.settle(59)).isZero();
    assertThat(cluster.settle(2)).isEqualTo(3);
  }

  @Test
  void aReplacementWhoseTargetDiesTooIsCancelledOnce() {
    JobRecord.Builder job = relocating();
    cluster.down.addAll(List.of("n1", "n4"));
    assertThat(cluster.decide().or(cluster::decide).or(cluster::decide)).isEmpty();
    assertThat(cluster.decide().orElseThrow().getCancelJob().getJobId()).isEqualTo(7);
    cluster.jobs.set(0, job.setCancelledAtMs(1).build());
    assertThat(cluster.decide()).isEmpty();
  }

  @Test
  void aRelocationWhoseNewReplicaHasFailedIsCancelled() {
    relocating();
    cluster.failDisk("n4");
    cluster.settle(1);
    assertThat(cluster.decide()).isEmpty();
    assertThat(cluster.decide().orElseThrow().getCancelJob().getJobId()).isEqualTo(7);
  }

  @Test
  void aStuckChangeOfAnOperatorBlocksOnlyItsGroup() {
    JobRecord job = relocating().clearAutopilotReason().build();
    cluster.jobs.set(0, job);
    assertThat(cluster.settle(34)).isZero();
    assertThat(cluster.settle(5)).isEqualTo(2);
    assertThat(cluster.reason).contains("g1 has a change of members that is stuck");
  }

  @Test
  void aWaitingMoveOfShardsDoesNotStopTheReliefOfAFullDisk() {
    cluster.settle(10);
    JobRecord.Builder job = JobRecord.newBuilder().setJobId(8).setAutopilotReason("large");
    job.getMoveBuilder().getCurrentBuilder().setSource("g1").setTarget("g2");
    cluster.jobs.add(job.build());
    cluster.disks.put("n1", 9 * ModelCluster.GIB);
    assertThat(cluster.step()).isOne();
    assertThat(cluster.reason).isEqualTo("the disk of n1 is nearly full");
  }

  @Test
  void withoutBalancingOnlyADeadNodeIsReplaced() {
    cluster.record.setBalancingDisabled(true);
    assertWaits("balancing is off");
    assertThat(Forecast.of(cluster.view(), cluster.observe(), 50).moves()).hasSize(3);
    cluster.down.add("n1");
    assertThat(cluster.settle(16)).isEqualTo(4);
  }

  @Test
  void aSmallLoadIsMeasured() {
    ObservationHistory history = new ObservationHistory();
    ObservedCluster observed = cluster.observe();
    for (int second = 0; second < 600; second += 2) {
      ObservedGroup group =
          observed.getGroupsOrThrow("g1").toBuilder().setLogLastIndex(5L * second).build();
      observed =
          history.add(
              cluster.view(),
              cluster.observe().toBuilder().putGroups("g1", group).build(),
              1_000L * second);
    }
    assertThat(observed.getGroupsOrThrow("g1").getEntriesPerSecond()).isEqualTo(5);
  }

  @Test
  void balancingLeavesEachGroupItsVoterInTheLeaderZone() {
    cluster.nodes.forEach((id, node) -> node.setZone("zone-" + id));
    cluster.record.addLeaderZones("zone-n1");
    assertThat(cluster.settle(60)).isPositive();
    assertThat(cluster.bytesByNode()).containsEntry("n1", 4 * ModelCluster.GIB);
  }

  @Test
  void aFailedVoterOfTheLeaderZoneIsReplacedInThatZone() {
    cluster.nodes.forEach((id, node) -> node.setZone("zone-" + id));
    String spare = cluster.addNode("zone-n1");
    cluster.record.addLeaderZones("zone-n1");
    cluster.down.add("n1");
    assertThat(cluster.settle(60)).isPositive();
    assertThat(cluster.bytesByNode()).containsEntry(spare, 4 * ModelCluster.GIB);
  }
}
