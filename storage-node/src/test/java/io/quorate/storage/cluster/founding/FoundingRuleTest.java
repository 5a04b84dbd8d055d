package io.quorate.storage.cluster.founding;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.RaftHello;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.model.health.ClusterObservation.NodeAnswer;
import io.quorate.storage.cluster.founding.FoundingRule.Decision;
import io.quorate.storage.cluster.founding.FoundingRule.Found;
import io.quorate.storage.cluster.founding.FoundingRule.Resume;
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
          new TreeMap<>(),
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
        .isEqualTo(new Resume(founders.founders()));
  }

  @Test
  void anOperatorCanExcuseOnlyTheNamedMinority() {
    assertThat(decide(answer(empty("n2")), SILENT, "n3")).isEqualTo(found("n1", "n2"));
    assertThat(decide(answer(empty("n2")), SILENT, "n2")).isInstanceOf(Wait.class);
    assertThat(decide(SILENT, SILENT, "n2", "n3")).isInstanceOf(Wait.class);
  }

  @Test
  void waitsUntilANodeOfAnEarlierReleaseIsUpgraded() {
    ReplicaStatus.Builder meta = ReplicaStatus.newBuilder().setGroupId("meta").setRole("follower");
    NodeAnswer old = answer(NodeStatus.newBuilder().setNodeId("n3").addReplicas(meta));
    NodeAnswer n2 = answer(empty("n2"));

    assertThat(reason(decide(n2, old))).contains("Upgrade n3");
    assertThat(reason(decide(n2, old, "n3"))).contains("Upgrade n3");
    assertThat(decide(n2, answer(empty("n3").addReplicas(meta))))
        .isEqualTo(found("n1", "n2", "n3"));
    assertThat(decide(n2, answer(empty("n3").addReplicas(meta.setLogLastIndex(1)))))
        .isInstanceOf(Wait.class);
  }

  @Test
  void aMemberThatCallsAPeerPreventsTheFounding() {
    Finding call = Finding.newBuilder().setCode("member_calls").setMessage("n4 calls n3").build();
    NodeAnswer called = answer(empty("n3").addFindings(call));
    NodeStatus.Builder founder = empty("n2").putRecordedIncarnations("n1", "i-n1");

    assertThat(reason(decide(answer(empty("n2")), called))).contains("n4 calls n3");
    assertThat(reason(decide(answer(founder), called))).contains("n4 calls n3");
  }

  @Test
  void aRecordedNodeThatAMemberCallsWaitsUnlessTheClusterExists() {
    Optional<RaftHello> caller =
        Optional.of(RaftHello.newBuilder().setNodeId("n4").setClusterId("c-1").build());
    FoundingRule rule = new FoundingRule(SELF, List.of("n1", "n2"), Set.of());
    NodeStatus.Builder founder = empty("n2").putRecordedIncarnations("n1", "i-n1");

    assertThat(reason(rule.decide(Map.of("n2", answer(founder)), caller)))
        .contains("n4 belongs to cluster c-1");
    assertThat(rule.decide(Map.of("n2", answer(founder.setClusterId("c-1"))), caller))
        .isNotInstanceOf(Wait.class);
  }

  @Test
  void namesAPeerThatHasOnlyTheIdOfItsFormerCluster() {
    NodeAnswer wiped = answer(empty("n3").setClusterId("c-1").putRecordedIncarnations("n3", "old"));

    assertThat(reason(decide(answer(empty("n2")), wiped)))
        .contains("n3 has lost its data of cluster c-1", "empty all their data directories");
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
