package io.quorate.storage.control.job.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.health.ClusterObservation;
import io.quorate.model.health.ClusterObservation.NodeAnswer;
import io.quorate.storage.cluster.health.NodeStates;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node n1 leads g1, n2 follows, and the replica on n3 is damaged. */
class AutomaticRepairTest {
  private static final List<String> TWO = List.of("n1", "n2");
  private static final List<String> THREE = List.of("n1", "n2", "n3");

  private final NodeStates states = new NodeStates();
  private final Map<String, NodeAnswer> statuses = new HashMap<>();
  private final CatalogView.Builder view = CatalogView.newBuilder();
  private final GroupRecord.Builder group =
      view.addGroupsBuilder().setGroupId("g1").addAllReplicas(THREE);

  @BeforeEach
  void report() {
    reportLeader("n3");
    states.report(1, node("n2").build(), 0);
    states.report(1, node("n3").putDamaged("g1", 0).build(), 0);
  }

  private static NodeState.Builder node(String nodeId) {
    return NodeState.newBuilder().setNode(NodeRecord.newBuilder().setNodeId(nodeId));
  }

  private static WantedMembers voters(List<String> nodeIds) {
    return WantedMembers.newBuilder().setGroupId("g1").addAllVoters(nodeIds).build();
  }

  private void reportLeader(String... behind) {
    ReplicaStatus.Builder replica = ReplicaStatus.newBuilder().setGroupId("g1").setLeaderId("n1");
    THREE.forEach(id ->
        replica
            .addMembersBuilder()
            .setNodeId(id)
            .setAlive(true)
            .setLagEntries(List.of(behind).contains(id) ? 5_000 : 0));
    THREE.forEach(id ->
        statuses.put(
            id,
            new NodeAnswer.Answered(
                NodeStatus.newBuilder()
                    .addReplicas(replica.setRole(id.equals("n1") ? "leader" : "follower"))
                    .build(),
                0,
                0)));
  }

  private Optional<ChangeMembersRequest> next(long nowMs) {
    return new AutomaticRepair(
            view.build(),
            states,
            new ClusterObservation(Instant.EPOCH, view.build(), statuses).observed(),
            nowMs)
        .next()
        .map(change -> change.getChangeMembers());
  }

  private void copying(String kind) {
    group.getChangeBuilder().setJobId(4).setBefore(voters(TWO)).setWanted(voters(THREE));
    view.addJobs(JobRecord.newBuilder().setJobId(4).setKind(kind));
  }

  @Test
  void theReplicaLeavesAndJoinsAgain() {
    ChangeMembersRequest job = next(0).orElseThrow();
    assertThat(job.getKind()).isEqualTo("member.repair");
    assertThat(job.getStepsList()).containsExactly(voters(TWO), voters(THREE));
    assertThat(job.getReplacesJobId()).isZero();
  }

  @Test
  void notWhileAnotherVoterIsBehind() {
    reportLeader("n2", "n3");
    assertThat(next(0)).isEmpty();
  }

  @Test
  void notWhileAnotherVoterIsDamaged() {
    states.report(1, node("n2").putDamaged("g1", 0).build(), 0);
    assertThat(next(0)).isEmpty();
  }

  @Test
  void notWithoutALeader() {
    statuses.put("n1", statuses.get("n2"));
    assertThat(next(0)).isEmpty();
  }

  @Test
  void notByOldReports() {
    assertThat(next(5_000)).isEmpty();
  }

  @Test
  void notByTheReportOfAReplicaThatWasReplaced() {
    group.putJoined("n3", 9);
    assertThat(next(0)).isEmpty();
  }

  @Test
  void notByARecoveredCatalog() {
    group.setKnownEpoch(3);
    assertThat(next(0)).isEmpty();
  }

  @Test
  void notDuringAnotherJob() {
    copying("member.add");
    assertThat(next(0)).isEmpty();
  }

  @Test
  void aRepairWhoseCopyIsDamagedBeginsAgain() {
    copying("member.repair");
    ChangeMembersRequest job = next(0).orElseThrow();
    assertThat(job.getReplacesJobId()).isEqualTo(4);
    assertThat(job.getStepsList()).containsExactly(voters(TWO), voters(THREE));
  }

  @Test
  void notWhileAnotherVoterDoesNotApplyItsLog() {
    NodeStatus.Builder leader = ((NodeAnswer.Answered) statuses.get("n1")).status().toBuilder();
    leader.getReplicasBuilder(0).getMembersBuilder(1).setHasApplied(false);
    statuses.put("n1", new NodeAnswer.Answered(leader.build(), 0, 0));

    assertThat(next(0)).isEmpty();
  }
}
