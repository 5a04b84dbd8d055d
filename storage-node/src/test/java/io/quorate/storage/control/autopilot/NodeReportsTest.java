package io.quorate.storage.control.autopilot;

import static io.quorate.storage.platform.config.SharedSettings.GROUP_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedNode;
import io.quorate.model.health.ClusterObservation;
import io.quorate.model.health.ClusterObservation.NodeAnswer;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The group meta is on n1 to n3. */
final class NodeReportsTest {
  private static final List<String> THREE = List.of("n1", "n2", "n3");
  private final CatalogView.Builder view = CatalogView.newBuilder();
  private final Map<String, NodeStatus.Builder> statuses = new HashMap<>();

  @BeforeEach
  void start() {
    view.addGroupsBuilder().setGroupId("meta").addAllReplicas(THREE);
    THREE.forEach(id -> view.addNodesBuilder().setNodeId(id));
  }

  private NodeStatus.Builder replies(String nodeId, long groupBytes) {
    NodeStatus.Builder status =
        NodeStatus.newBuilder().setNodeId(nodeId).putSharedSettings(GROUP_BYTES, "" + groupBytes);
    status.addReplicasBuilder().setGroupId("meta").setRole("follower");
    statuses.put(nodeId, status);
    return status;
  }

  private ObservedCluster observedBy(String leader) {
    Map<String, NodeAnswer> answers = new HashMap<>();
    statuses.forEach(
        (id, status) -> answers.put(id, new NodeAnswer.Answered(status.build(), 0, 0)));
    long own = Long.parseLong(statuses.get(leader).getSharedSettingsOrThrow(GROUP_BYTES));
    return NodeReports.observed(
        new ClusterObservation(Instant.EPOCH, view.build(), answers), Map.of(GROUP_BYTES, own));
  }

  private void assertEveryLeaderUses(long groupBytes) {
    assertThat(statuses.keySet())
        .extracting(leader -> observedBy(leader).getAutopilotSettingsOrThrow(GROUP_BYTES))
        .containsOnly(groupBytes);
  }

  @Test
  void aNewValueWaitsForAllNodesThatReply() {
    view.getClusterBuilder().putAutopilotSettings(GROUP_BYTES, 10);
    replies("n1", 20);
    assertEveryLeaderUses(10);
    replies("n2", 20);
    replies("n3", 10);
    assertEveryLeaderUses(10);
    statuses.remove("n3");
    assertEveryLeaderUses(20);
  }

  @Test
  void nodesThatHaveNeverAgreedUseTheHighestValue() {
    replies("n1", 20);
    replies("n2", 30);
    replies("n3", 10);
    assertEveryLeaderUses(30);
  }

  @Test
  void aVoterWhoseDownloadIsStuckDoesNotRun() {
    replies("n1", 10).getReplicasBuilder(0).addFindingsBuilder().setCode("replica_copy_stalled");
    assertThat(observedBy("n1").getNodesOrThrow("n1").getRunningGroupsList()).isEmpty();
  }

  @Test
  void aVoterThatAppliesNothingDoesNotRun() {
    replies("n1", 10).getReplicasBuilder(0).addFindingsBuilder().setCode("replica_stalled");
    assertThat(observedBy("n1").getNodesOrThrow("n1").getRunningGroupsList()).isEmpty();
  }

  @Test
  void failedStartingAndDivergedReplicasDoNotRun() {
    NodeStatus.Builder status = replies("n1", 10);
    status.addReplicasBuilder().setGroupId("g1").setRole("starting");
    status
        .addReplicasBuilder()
        .setGroupId("g2")
        .setRole("failed")
        .addFindingsBuilder()
        .setCode("store_failed");
    status
        .addReplicasBuilder()
        .setGroupId("g3")
        .setRole("failed")
        .addFindingsBuilder()
        .setCode("replica_diverged");
    ObservedNode node = observedBy("n1").getNodesOrThrow("n1");
    assertThat(node.getRunningGroupsList()).containsExactly("meta");
    assertThat(node.getDivergedGroupsList()).containsExactly("g3");
  }
}
