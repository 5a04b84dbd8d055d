package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import io.quorate.storage.Await;
import io.quorate.storage.data.raft.jraft.TestCluster.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes whose election timeout is longer than the tests wait, so that nothing else elects a
 * leader. The first leads all groups.
 */
final class FastFailoverTest {
  private static final int TIMEOUT_MS = 60_000;
  private static final List<String> GROUPS = IntStream.range(0, 8).mapToObj(i -> "g" + i).toList();

  @TempDir Path directory;
  private TestCluster cluster;
  private TestNode gone;

  @BeforeEach
  void start() {
    ReplicaOptions slow = TestOptions.withElectionTimeoutMs(TIMEOUT_MS);
    cluster = new TestCluster(directory, 3, GROUPS, slow);
    gone = cluster.nodes().get(0);
    others().forEach(node -> gone.engine.transport().connect(node.id));
    Await.until(() -> others().allMatch(node -> gone.engine.transport().isConnected(node.id)));
    GROUPS.forEach(group -> stand(gone, group));
    Await.until(() -> GROUPS.stream().allMatch(group -> gone.replicas.get(group).isLeader()), 40);
    GROUPS.forEach(group -> cluster.write(group, "before"));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aLeaderThatIsGoneIsSucceededAtOnce() {
    gone.vanish();
    awaitOtherLeaders();
  }

  @Test
  void aSplitVoteIsFollowedByAnotherElection() {
    gone.vanish();
    GROUPS.forEach(group -> others().parallel().forEach(node -> stand(node, group)));
    awaitOtherLeaders();
  }

  @Test
  void electionsAreRepeatedUntilAMajorityIsThere() {
    String late = cluster.nodes().get(2).id;
    cluster.stop(late);
    GROUPS.forEach(group -> cluster.write(group, "without it"));
    gone.vanish();
    cluster.start(late);
    awaitOtherLeaders();
  }

  @Test
  void aCandidateThatRejectsItsOnlyRivalStandsAgainAtOnce() {
    TestNode survivor = cluster.nodes().get(1);
    String rival = cluster.nodes().get(2).id;
    cluster.stop(rival);
    cluster.write("g0", "without the rival");
    NodeImpl node = (NodeImpl) NodeManager.getInstance().get("g0", PeerIds.of(survivor.id));
    long lastTerm = survivor.replicas.get("g0").status().term();
    gone.vanish();
    Await.until(() -> survivor.replicas.get("g0").status().term() > lastTerm, 40);
    long term = survivor.replicas.get("g0").status().term();

    node.handleRequestVoteRequest(
        RequestVoteRequest.newBuilder()
            .setGroupId("g0")
            .setServerId(PeerIds.of(rival).toString())
            .setPeerId(PeerIds.of(survivor.id).toString())
            .setTerm(term)
            .setLastLogTerm(lastTerm)
            .setLastLogIndex(1)
            .setPreVote(false)
            .build());

    assertThat(survivor.replicas.get("g0").status().term()).isGreaterThan(term);
  }

  private void awaitOtherLeaders() {
    Await.until(
        () ->
            GROUPS.stream()
                .allMatch(group -> others().anyMatch(n -> n.replicas.get(group).isLeader())),
        40);
    cluster.stop(gone.id);
    GROUPS.forEach(group -> cluster.write(group, "after"));
  }

  private Stream<TestNode> others() {
    return cluster.nodes().stream().filter(node -> node != gone);
  }

  private static void stand(TestNode node, String group) {
    FastFailover.stand(
        (NodeImpl) NodeManager.getInstance().get(group, PeerIds.of(node.id)),
        node.replicas.get(group).status().term());
  }
}
