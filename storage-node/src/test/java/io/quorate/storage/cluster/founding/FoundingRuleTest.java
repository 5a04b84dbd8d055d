package io.quorate.storage.cluster.founding;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.RaftHello;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.proto.health.ClusterObservation.NodeAnswer;
import io.quorate.storage.cluster.founding.FoundingRule.Decision;
import io.quorate.storage.cluster.founding.FoundingRule.Found;
import io.quorate.storage.cluster.founding.FoundingRule.Wait;
import io.quorate.storage.platform.identity.NodeIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The decisions of n1, whose data directory is empty and has the incarnation {@code i-n1}. */
final class FoundingRuleTest {
  private static final NodeAnswer SILENT = new NodeAnswer.Silent("connection refused");
  private static final NodeIdentity SELF =
      new NodeIdentity(
          "n1",
          "i-n1",
          "dev",
          "",
          new TreeMap<>(),
          new TreeMap<>(),
          new TreeMap<>(),
          new TreeMap<>(),
          0,
          new TreeMap<>());

  @Test
  void foundsWhenAllPeersAreEmpty() {
    assertThat(decide(answer(empty("n2")), answer(empty("n3")))).isEqualTo(found("n1", "n2", "n3"));
  }

  @Test
  void anEmptyMajorityWaitsForTheLastPeer() {
    assertThat(reason(decide(answer(empty("n2")), SILENT)))
        .contains("waits for n3", "connection refused");
  }

  @Test
  void neverFoundsBesideAMember() {
    NodeAnswer member =
        answer(empty("n3").setClusterId("c-1").putRecordedIncarnations("n1", "old"));

    assertThat(reason(decide(answer(empty("n2")), member))).contains("n3 belongs to cluster c-1");
    assertThat(decide(answer(empty("n2")), member, "n3")).isInstanceOf(Wait.class);
  }

  @Test
  void aFounderWithoutACatalogMayHaveVoted() {
    NodeAnswer founder = answer(empty("n3").putRecordedIncarnations("n1", "old"));

    assertThat(reason(decide(answer(empty("n2")), founder))).contains("n3 has begun to found");
  }

  @Test
  void continuesAFoundingThatHasRecordedThisDirectory() {
    Found founders = found("n1", "n2", "n3");

    assertThat(decide(answer(empty("n2").putAllRecordedIncarnations(founders.founders())), SILENT))
        .isEqualTo(founders);
  }

  @Test
  void anOperatorCanExcuseOnlyTheNamedMinority() {
    assertThat(decide(answer(empty("n2")), SILENT, "n3")).isEqualTo(found("n1", "n2"));
    assertThat(decide(answer(empty("n2")), SILENT, "n2")).isInstanceOf(Wait.class);
    assertThat(decide(SILENT, SILENT, "n2", "n3")).isInstanceOf(Wait.class);
  }

  @Test
  void aNodeOfAnEarlierReleaseIsEmptyUntilItsLogHasAnEntry() {
    ReplicaStatus.Builder meta = ReplicaStatus.newBuilder().setGroupId("meta").setRole("follower");
    NodeStatus old = NodeStatus.newBuilder().setNodeId("n3").build();

    assertThat(decide(answer(empty("n2")), answer(old.toBuilder().addReplicas(meta))))
        .isEqualTo(found("n1", "n2"));
    assertThat(
            decide(
                answer(empty("n2")), answer(old.toBuilder().addReplicas(meta.setLogLastIndex(1)))))
        .isInstanceOf(Wait.class);
  }

  @Test
  void aPeerWithAnotherClusterNameIsAMistake() {
    assertThat(reason(decide(answer(empty("n2")), answer(empty("n3").setClusterName("prod")))))
        .contains("n3 has the cluster.name \"prod\"");
  }

  @Test
  void aCallFromALaterMemberPreventsTheFounding() {
    RaftHello caller = RaftHello.newBuilder().setNodeId("n4").setClusterId("c-1").build();

    Decision decision =
        new FoundingRule(SELF, List.of("n1"), Set.of()).decide(Map.of(), Optional.of(caller));

    assertThat(reason(decision)).contains("n4 belongs to cluster c-1");
  }

  private static Decision decide(NodeAnswer n2, NodeAnswer n3, String... excused) {
    return new FoundingRule(SELF, List.of("n1", "n2", "n3"), Set.of(excused))
        .decide(Map.of("n2", n2, "n3", n3), Optional.empty());
  }

  private static NodeStatus.Builder empty(String nodeId) {
    return NodeStatus.newBuilder()
        .setNodeId(nodeId)
        .setClusterName("dev")
        .setIncarnation("i-" + nodeId);
  }

  private static NodeAnswer answer(NodeStatus.Builder status) {
    return new NodeAnswer.Answered(status.build(), 0, 0);
  }

  private static Found found(String... nodeIds) {
    TreeMap<String, String> founders = new TreeMap<>();
    List.of(nodeIds).forEach(nodeId -> founders.put(nodeId, "i-" + nodeId));
    return new Found(founders);
  }

  private static String reason(Decision decision) {
    assertThat(decision).isInstanceOf(Wait.class);
    return ((Wait) decision).reason();
  }
}
