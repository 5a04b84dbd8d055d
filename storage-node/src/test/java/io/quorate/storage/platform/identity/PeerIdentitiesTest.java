package io.quorate.storage.platform.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.RaftHello;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PeerIdentitiesTest {
  private static final Set<String> NODES = Set.of("n1", "n2", "n3");

  @Test
  void welcomesAKnownNodeBeforeThereIsACatalogAndPinsItsFirstIncarnation() {
    PeerIdentities peers = new PeerIdentities(identity("", Map.of("n1", "own")), NODES);

    assertThat(refusal(peers, "dev", "", "n2", "a")).isEmpty();
    assertThat(refusal(peers, "dev", "", "n2", "b")).get().asString().contains("lost its data");
    assertThat(peers.firstSeen()).containsEntry("n2", "a").containsEntry("n1", "own");
  }

  @Test
  void anEmptyNodePinsNoIncarnation() {
    PeerIdentities peers = new PeerIdentities(identity("", Map.of()), NODES);
    assertThat(refusal(peers, "dev", "", "n3", "old")).isEmpty();

    peers.learnFounders(Map.of("n1", "own", "n2", "a"));

    assertThat(peers.firstSeen()).containsOnlyKeys("n1", "n2");
    assertThat(refusal(peers, "dev", "", "n3", "wiped")).isEmpty();
    assertThat(peers.firstSeen()).containsEntry("n3", "wiped");
  }

  @Test
  void anIncarnationThatWasSeenBeforeTheCatalogCountsOnlyInItsOwnCluster() {
    PeerIdentities peers = new PeerIdentities(identity("", Map.of("n1", "own")), NODES);
    assertThat(refusal(peers, "dev", "c-2", "n2", "a")).isEmpty();
    assertThat(refusal(peers, "dev", "c-1", "n3", "old")).isEmpty();
    assertThat(peers.firstSeen()).containsOnlyKeys("n1");

    peers.learn("c-2", NODES, Map.of("n1", "own"));

    assertThat(refusal(peers, "dev", "c-2", "n3", "wiped")).isEmpty();
    assertThat(peers.firstSeen()).containsEntry("n2", "a").containsEntry("n3", "wiped");
  }

  @Test
  void refusesOtherClustersAndStrangers() {
    PeerIdentities peers = new PeerIdentities(identity("c-1", Map.of()), NODES);

    assertThat(refusal(peers, "prod", "c-1", "n2", "a")).get().asString().contains("\"prod\"");
    assertThat(refusal(peers, "dev", "c-2", "n2", "a")).get().asString().contains("c-2");
    assertThat(refusal(peers, "dev", "c-1", "n9", "a")).get().asString().contains("n9");
    assertThat(refusal(peers, "dev", "c-1", "n2", "")).isPresent();
    assertThat(refusal(peers, "dev", "c-1", "n2", "a")).isEmpty();
    assertThat(refusal(peers, "dev", "", "n3", "a")).isEmpty();
  }

  @Test
  void remembersTheCatalogsRecordsOverARestart() {
    PeerIdentities peers = new PeerIdentities(identity("c-1", Map.of("n2", "old")), NODES);

    assertThat(refusal(peers, "dev", "c-1", "n2", "wiped")).isPresent();
    assertThat(refusal(peers, "dev", "c-1", "n2", "old")).isEmpty();
  }

  @Test
  void takesOverWhatTheCatalogSays() {
    PeerIdentities peers = new PeerIdentities(identity("", Map.of()), NODES);
    peers.learn("c-1", Set.of("n1", "n2", "n4"), Map.of("n4", "x"));

    assertThat(refusal(peers, "dev", "c-1", "n3", "a")).isPresent();
    assertThat(refusal(peers, "dev", "c-1", "n4", "y")).isPresent();
    assertThat(refusal(peers, "dev", "c-1", "n4", "x")).isEmpty();
  }

  private static Optional<String> refusal(
      PeerIdentities peers, String cluster, String clusterId, String nodeId, String incarnation) {
    return peers.refusal(
        RaftHello.newBuilder()
            .setClusterName(cluster)
            .setClusterId(clusterId)
            .setNodeId(nodeId)
            .setNodeIncarnation(incarnation)
            .build());
  }

  private static NodeIdentity identity(String clusterId, Map<String, String> peers) {
    return new NodeIdentity(
        "n1",
        "own",
        "dev",
        clusterId,
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(peers),
        new TreeMap<>(),
        0,
        new TreeMap<>(),
        new TreeMap<>());
  }
}
