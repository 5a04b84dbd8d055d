package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.Await;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.RaftReplica.Member;
import io.quorate.storage.data.raft.jraft.TestCluster.TestNode;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members come and go while the group is written to. */
@SlowTest
@Tag(Suite.BASE)
class MembershipTest {
  private static final String G = "g1";

  @TempDir Path directory;

  @Test
  void aNodeReplacesAnother() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, List.of(G), fast())) {
      write(cluster, 100);
      TestNode spare = cluster.startSpare();
      TestNode lost = cluster.follower(G);
      Set<String> voters = new LinkedHashSet<>(voters(cluster));
      voters.remove(lost.id);
      voters.add(spare.id);
      lost.vanish();

      change(cluster, voters, Set.of());
      assertThat(voters(cluster)).isEqualTo(voters);
      write(cluster, 10);
      Await.until(() -> spare.machines.get(G).count() == 110);
    }
  }

  @Test
  void theLeaderIsReplaced() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, List.of(G), fast())) {
      write(cluster, 10);
      TestNode spare = cluster.startSpare();
      TestNode leader = cluster.leader(G);
      Set<String> voters = new LinkedHashSet<>(voters(cluster));
      voters.remove(leader.id);
      voters.add(spare.id);

      change(cluster, voters, Set.of());
      Await.until(() -> !leader.replicas.get(G).isLeader());
      assertThat(cluster.leader(G)).isNotEqualTo(leader);
      assertThat(voters(cluster)).isEqualTo(voters);
      write(cluster, 10);
      Await.until(() -> spare.machines.get(G).count() == 20);
    }
  }

  @Test
  void aLearnerIsPromotedAndDemoted() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, List.of(G), fast())) {
      write(cluster, 100);
      Set<String> three = voters(cluster);
      TestNode spare = startLearner(cluster);
      assertThat(voters(cluster)).isEqualTo(three);
      Await.until(() -> spare.machines.get(G).count() == 100);

      Set<String> four = new LinkedHashSet<>(three);
      four.add(spare.id);
      change(cluster, four, Set.of());
      assertThat(voters(cluster)).isEqualTo(four);
      write(cluster, 10);
      // The replicator of a promoted learner goes on without a change of the leader.
      Await.until(() -> spare.machines.get(G).count() == 110);

      change(cluster, three, Set.of(spare.id));
      assertThat(voters(cluster)).isEqualTo(three);
      write(cluster, 10);
      Await.until(() -> spare.machines.get(G).count() == 120);
      change(cluster, three, Set.of());
      assertThat(members(cluster)).hasSize(3);
    }
  }

  /** JRaft leaves it without an election timer until there is a new term. */
  @Test
  void aRestartedLearnerCanBeElectedOnceItIsPromoted() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, List.of(G), fast())) {
      Set<String> voters = voters(cluster);
      TestNode spare = startLearner(cluster);
      write(cluster, 1);
      Await.until(() -> spare.machines.get(G).count() == 1);
      cluster.stop(spare.id);
      TestNode again = cluster.start(spare.id);
      voters.add(spare.id);
      change(cluster, voters, Set.of());
      long term = cluster.leader(G).replicas.get(G).status().term();
      Await.until(() -> again.replicas.get(G).status().term() > term);
      write(cluster, 1);
    }
  }

  /** JRaft may miss the reply by which it would see that, and an idle group has no other. */
  @Test
  void whoCaughtUpUnnoticedBecomesAVoterOfAnIdleGroup() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, List.of(G), fast())) {
      Set<String> voters = voters(cluster);
      TestNode spare = startLearner(cluster);
      PeerId leader = PeerIds.of(cluster.leader(G).id);
      NodeImpl node = (NodeImpl) NodeManager.getInstance().get(G, leader);
      int margin = node.getOptions().getCatchupMargin();
      node.getOptions().setCatchupMargin(-1);
      voters.add(spare.id);
      CompletableFuture<Void> changed =
          CompletableFuture.runAsync(
              () ->
                  assertThatCode(() -> change(cluster, voters, Set.of()))
                      .doesNotThrowAnyException(),
              Thread.ofPlatform().daemon()::start);
      // It stops being a learner, and is then copied to as a voter: within the time of a reply.
      Await.until(() -> members(cluster).stream().noneMatch(m -> m.nodeId().equals(spare.id)));
      CompletableFuture.runAsync(
              () -> node.getOptions().setCatchupMargin(margin),
              CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS))
          .join();
      changed.get(30, TimeUnit.SECONDS);
      assertThat(members(cluster)).hasSize(4);
    }
  }

  /** JRaft gives it no election timer, so JRaft itself never notices. */
  @Test
  void aRestartedLearnerNoticesThatItsLeaderIsGoneAndCanBeRecovered() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, List.of(G), fast())) {
      String voter = cluster.leader(G).id;
      TestNode spare = startLearner(cluster);
      write(cluster, 1);
      Await.until(() -> spare.machines.get(G).count() == 1);
      cluster.stop(spare.id);
      RaftReplica learner = cluster.start(spare.id).replicas.get(G);
      Await.until(() -> voter.equals(learner.leaderId()));

      cluster.stop(voter);

      Await.until(() -> learner.leaderId() == null);
      assertThat(learner.status().leaderId()).isNull();
      recover(learner);
      assertThat(voters(cluster)).containsExactly(spare.id);
      write(cluster, 1);
    }
  }

  /** JRaft takes the survivor's configuration for the wanted one, and keeps the old half. */
  @Test
  void aSurvivorThatIsTheNewHalfOfAJointConfigurationIsRecovered() throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 2, List.of(G), TestOptions.withElectionTimeoutMs(1_000))) {
      write(cluster, 1);
      TestNode survivor = cluster.leader(G);
      RaftReplica replica = survivor.replicas.get(G);
      cluster.follower(G).vanish();
      assertThatThrownBy(() ->
              replica.changeMembers(Set.of(survivor.id), Set.of()).toCompletableFuture().join())
          .hasCauseInstanceOf(QuorateException.class);
      Await.until(() -> replica.leaderId() == null);
      assertThat(replica.status().members()).hasSize(1);
      assertThat(replica.status().oldVoters()).hasSize(2).contains(survivor.id);

      recover(replica);

      write(cluster, 1);
      assertThat(replica.status().oldVoters()).isEmpty();
    }
  }

  @Test
  void leadershipGoesOnlyToAVoterThatHasAppliedItsLog() throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3, List.of(G), TestOptions.withElectionTimeoutMs(1_000))) {
      RaftReplica leader = cluster.leader(G).replicas.get(G);
      TestNode slow = cluster.follower(G);
      CompletableFuture<Void> resumed = new CompletableFuture<>();
      slow.machines.get(G).beforeEntry(entry -> resumed.join());
      try {
        write(cluster, 5);
        Await.until(() -> member(cluster, slow).matchIndex() == leader.status().logLastIndex());
        Await.until(() -> !leader.status().isUpToDate(member(cluster, slow)));

        assertThatThrownBy(() -> leader.transferLeadership(slow.id).toCompletableFuture().join())
            .hasMessageContaining("has not applied its log");
        assertThat(leader.isLeader()).isTrue();
      } finally {
        resumed.complete(null);
      }
      assertThat(leader.transferLeadership(slow.id).toCompletableFuture().join())
          .isEqualTo(slow.id);
    }
  }

  @Test
  void aNewMemberGetsItsVoteOnlyWhenItHasAppliedItsLog() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, List.of(G), fast())) {
      write(cluster, 5);
      RaftReplica leader = cluster.leader(G).replicas.get(G);
      Set<String> voters = voters(cluster);
      TestNode spare = cluster.startSpare();
      CompletableFuture<Void> resumed = new CompletableFuture<>();
      spare.machines.get(G).beforeEntry(entry -> resumed.join());
      try {
        change(cluster, voters, Set.of(spare.id));
        Await.until(() -> member(cluster, spare).matchIndex() == leader.status().logLastIndex());
        voters.add(spare.id);

        leader.changeMembers(voters, Set.of()).toCompletableFuture().join();

        assertThat(member(cluster, spare).learner()).isTrue();
      } finally {
        resumed.complete(null);
      }
      change(cluster, voters, Set.of());
      assertThat(voters(cluster)).isEqualTo(voters);
    }
  }

  private static Member member(TestCluster cluster, TestNode node) {
    return members(cluster).stream()
        .filter(m -> m.nodeId().equals(node.id))
        .findFirst()
        .orElseThrow();
  }

  /** Repeats the request, as a node does until the group has a leader. */
  private static void recover(RaftReplica survivor) {
    Await.until(() -> {
      survivor.becomeOnlyMember();
      return survivor.isLeader();
    });
  }

  private static TestNode startLearner(TestCluster cluster) throws Exception {
    TestNode spare = cluster.startSpare();
    change(cluster, voters(cluster), Set.of(spare.id));
    return spare;
  }

  private static ReplicaOptions fast() {
    return TestOptions.withElectionTimeoutMs(500);
  }

  private static void write(TestCluster cluster, int entries) {
    for (int i = 0; i < entries; i++) {
      cluster.write(G, "entry " + i);
    }
  }

  /**
   * Step by step, as the leader's node does it. A leader that has removed itself rejects the next
   * step until it has stepped down; its successor takes it.
   */
  private static void change(TestCluster cluster, Set<String> voters, Set<String> learners)
      throws Exception {
    boolean more = true;
    while (more) {
      RaftReplica leader = cluster.leader(G).replicas.get(G);
      try {
        more =
            leader.changeMembers(voters, learners).toCompletableFuture().get(60, TimeUnit.SECONDS);
      } catch (ExecutionException e) {
        assertThat(e.getCause())
            .isInstanceOfSatisfying(
                QuorateException.class,
                rejected -> assertThat(rejected.code()).isEqualTo(ErrorCode.NOT_LEADER));
      }
    }
  }

  private static List<Member> members(TestCluster cluster) {
    return cluster.leader(G).replicas.get(G).status().members();
  }

  private static Set<String> voters(TestCluster cluster) {
    return members(cluster).stream()
        .filter(member -> !member.learner())
        .map(Member::nodeId)
        .collect(Collectors.toSet());
  }
}
