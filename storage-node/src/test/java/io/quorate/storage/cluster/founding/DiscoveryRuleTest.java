package io.quorate.storage.cluster.founding;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.model.health.ClusterObservation.NodeAnswer;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.discovery.ProbedAddress;
import io.quorate.storage.cluster.client.DiscoveredNodes;
import io.quorate.storage.platform.identity.NodeIdentity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DiscoveryRuleTest {
  private static final List<String> IDS = List.of("n1", "n2", "n3");
  private static final ProbedAddress N1 = empty("n1", "a");
  private static final ProbedAddress N2 = empty("n2", "b");
  private static final ProbedAddress N3 = empty("n3", "c");
  private static final ProbedAddress TWIN = empty("n1", "d");
  private static final ProbedAddress SILENT =
      new ProbedAddress(new HostPort("e", 1), Optional.empty(), "refused");
  private static final ProbedAddress MEMBER =
      at(status(empty("n4", "f")).toBuilder().setClusterId("c-1"));
  private static final List<ProbedAddress> ALL = List.of(N1, N2, N3);
  private static final String FOUNDS = "founds";

  @Test
  void noAnswersLetTwoNodesWithOneIdBothFound() {
    int foundings = 0;
    for (int answers = 0; answers < 1 << 12; answers++) {
      Map<ProbedAddress, DiscoveryRule> views =
          Map.of(
              N1,
              subset(answers),
              TWIN,
              view(IDS, List.of(TWIN, N2, N3)),
              N2,
              subset(answers >> 8),
              N3,
              subset(answers >> 4));
      long founders =
          Stream.of(N1, TWIN)
              .filter(self ->
                  decide(self, node -> Objects.requireNonNull(views.get(node))).equals(FOUNDS))
              .count();
      assertThat(founders).isLessThan(2);
      foundings += (int) founders;
    }
    // Three nodes must have found exactly each other. The twin founds whatever N1 has found.
    assertThat(foundings).isEqualTo(1 + 16);
  }

  @Test
  void aWaitingNodeSaysWhatItFoundAndWhatIsMissing() {
    assertThat(allFind(List.of(N1, N2))).contains("waits for n3", "b:1 (n2 of \"dev\", empty)");
    assertThat(allFind(List.of(N1, N2, N3, TWIN))).contains("several nodes have the node.id n1");
  }

  @Test
  void aSoleFounderDoesNotActOnAnEmptyAnswer() {
    assertThat(decide(N1, node -> view(List.of("n1"), List.of())))
        .contains("waits for n1 to be discovered");
  }

  @Test
  void aMemberThatOneFounderHasFoundStopsAll() {
    assertThat(decide(N1, node -> view(IDS, node.equals(N3) ? List.of(N1, N2, N3, MEMBER) : ALL)))
        .contains("n4 belongs to cluster c-1");
  }

  @Test
  void emptyNodesThatJoinAndClustersWithOtherNamesDoNotMatter() {
    assertThat(
            allFind(
                List.of(
                    N1,
                    N2,
                    N3,
                    empty("n5", "g"),
                    at(status(MEMBER).toBuilder().setClusterName("other")))))
        .isEqualTo(FOUNDS);
  }

  @Test
  void foundersMustHaveTheSameIds() {
    assertThat(decide(N1, node -> view(node.equals(N3) ? List.of("n3", "n4", "n5") : IDS, ALL)))
        .contains("n3 has not found the same founders");
  }

  @Test
  void aSilentAddressMayHaveDataUnlessItIsExcused() {
    assertThat(allFind(List.of(N1, N2, N3, SILENT))).contains("waits for e:1");
    assertThat(allFind(List.of(N1, N2, N3, SILENT), "e:1")).isEqualTo(FOUNDS);
    assertThat(allFind(List.of(N1, N2, SILENT), "n3")).isEqualTo(FOUNDS);
  }

  @Test
  void theViewHasAFixedForm() {
    assertThat(view(IDS, List.of(N3, N1, N1)).view()).isEqualTo("n1=a n2= n3=c");
  }

  private static String allFind(List<ProbedAddress> found, String... excused) {
    return decide(N1, node -> view(IDS, found), excused);
  }

  /** The decision of a node n1, which reaches only the nodes that it has found. */
  private static String decide(
      ProbedAddress self, Function<ProbedAddress, DiscoveryRule> views, String... excused) {
    DiscoveryRule own = views.apply(self);
    Map<String, NodeAnswer> answers = new HashMap<>();
    for (ProbedAddress peer : List.of(N2, N3)) {
      NodeStatus status =
          status(peer).toBuilder()
              .putSharedSettings(DiscoveryRule.VIEW, views.apply(peer).view())
              .build();
      answers.put(
          status.getNodeId(),
          own.discovered().probed().contains(peer)
              ? new NodeAnswer.Answered(status, 0, 0)
              : new NodeAnswer.Silent("no address"));
    }
    answers.keySet().retainAll(own.ids());
    NodeIdentity identity =
        new NodeIdentity(
            "n1",
            status(self).getIncarnation(),
            "dev",
            "",
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            0,
            new TreeMap<>(),
            new TreeMap<>());
    FoundingRule rule = new FoundingRule(identity, own.ids(), Set.of(excused));
    return own.decide(rule, answers, Optional.empty()) instanceof FoundingRule.Wait wait
        ? wait.reason()
        : FOUNDS;
  }

  private static DiscoveryRule subset(int bits) {
    return view(
        IDS,
        IntStream.range(0, 4)
            .filter(i -> ((bits >> i) & 1) == 1)
            .mapToObj(List.of(N1, N2, N3, TWIN)::get)
            .toList());
  }

  private static DiscoveryRule view(List<String> ids, List<ProbedAddress> found) {
    return new DiscoveryRule(ids, new DiscoveredNodes("dev", found, List.of()));
  }

  private static NodeStatus status(ProbedAddress node) {
    return node.status().orElseThrow();
  }

  private static ProbedAddress empty(String nodeId, String incarnation) {
    return at(
        NodeStatus.newBuilder()
            .setNodeId(nodeId)
            .setClusterName("dev")
            .setIncarnation(incarnation));
  }

  private static ProbedAddress at(NodeStatus.Builder node) {
    return new ProbedAddress(new HostPort(node.getIncarnation(), 1), Optional.of(node.build()), "");
  }

  @Test
  void aSourceThatFailsMayHideANodeWithData() {
    DiscoveredNodes found = new DiscoveredNodes("dev", ALL, List.of("consul+quorate: refused"));

    assertThat(decide(N1, node -> new DiscoveryRule(IDS, found)))
        .contains("waits until every source");
  }
}
