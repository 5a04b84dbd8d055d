package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.storage.Await;
import io.quorate.storage.data.raft.jraft.TestCluster.TestNode;
import io.quorate.storage.platform.memory.MemoryAccount;
import io.quorate.storage.platform.memory.MemoryUse;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replication within the memory budget, on the JRaft version in use. */
@SuppressWarnings("try") // the accounts only occupy memory
@SlowTest
@Tag(Suite.RAFT)
class ReplicaMemoryTest {
  private static final String GROUP = "g1";
  private static final String LARGE = "x".repeat(256 << 10);
  private static final long ROOM_BYTES = 4 << 20;

  private TestCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) {
    cluster = new TestCluster(directory, 3, List.of(GROUP), TestOptions.STABLE_LEADER, false);
    cluster.write(GROUP, "first");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** Takes a node's budget, except for some room. */
  private static MemoryAccount occupy(TestNode node, long roomBytes) {
    MemoryAccount others = node.memory.account(MemoryUse.WRITES);
    others.reserve(node.memory.limitBytes() - roomBytes);
    return others;
  }

  private void awaitAppliedAndReleased(long index) {
    for (TestNode node : cluster.nodes()) {
      Await.until(() -> node.machines.get(GROUP).appliedIndex() >= index);
      Await.until(() -> node.memory.usedBytes(MemoryUse.LOG) == 0);
      Await.until(() -> node.memory.usedBytes(MemoryUse.REPLICATION) == 0);
    }
  }

  @Test
  void aFollowerThatCannotApplyRejectsEntriesAndCatchesUpLater() {
    TestNode follower = cluster.follower(GROUP);
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    follower.machines.get(GROUP).beforeEntry(entry -> resumed.join());
    long last = 0;
    try (var _ = occupy(follower, ROOM_BYTES)) {
      for (int i = 0; i < 30; i++) {
        last = cluster.write(GROUP, LARGE);
      }
      Await.until(() -> follower.memory.rejections(MemoryUse.LOG) > 0);
      long oneEntry = 2L * LARGE.length() + 4_096;
      assertThat(follower.memory.usedBytes(MemoryUse.LOG)).isBetween(1L, ROOM_BYTES + oneEntry);
    } finally {
      resumed.complete(null);
    }
    awaitAppliedAndReleased(last);
  }

  @Test
  void aFollowerThatCannotApplyStillStoresTheEntriesThatTheQuorumNeeds() {
    TestNode leader = cluster.leader(GROUP);
    TestNode follower = cluster.follower(GROUP);
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    follower.machines.get(GROUP).beforeEntry(entry -> resumed.join());
    try (var _ = occupy(follower, ROOM_BYTES)) {
      while (follower.memory.rejections(MemoryUse.LOG) == 0) {
        cluster.write(GROUP, LARGE);
      }
      cluster.stop(
          cluster.nodes().stream().filter(n -> n != leader && n != follower).findAny().get().id);

      CompletableFuture<Long> written = TestCluster.propose(leader.replicas.get(GROUP), LARGE);

      Await.until(written::isDone);
      assertThat(written).isCompleted();
    } finally {
      resumed.complete(null);
    }
  }

  @Test
  void aLeaderWithoutMemoryDelaysItsMessagesAndStaysLeader() {
    TestNode leader = cluster.leader(GROUP);
    CompletableFuture<Long> written;
    try (var _ = occupy(leader, 0)) {
      written = TestCluster.propose(leader.replicas.get(GROUP), LARGE);
      Await.until(() -> leader.memory.rejections(MemoryUse.REPLICATION) > 4);
      assertThat(written).isNotDone();
    }
    awaitAppliedAndReleased(written.join());
  }

  @Test
  void aFollowerCatchesUpWithoutRejectionsWhenAFullPipelineDoesNotFit() {
    TestNode leader = cluster.leader(GROUP);
    String followerId = cluster.follower(GROUP).id;
    cluster.stop(followerId);
    long last = 0;
    for (int i = 0; i < 20; i++) {
      last = cluster.write(GROUP, LARGE);
    }
    long keptForUrgentUses = leader.memory.limitBytes() / 8;
    try (var _ = occupy(leader, keptForUrgentUses + ROOM_BYTES)) {
      cluster.start(followerId);
      awaitAppliedAndReleased(last);
    }
    assertThat(leader.memory.rejections(MemoryUse.REPLICATION)).isZero();
  }

  @Test
  void entriesThatWaitForAQuorumAreEvictedAndCommitLater() {
    TestNode leader = cluster.leader(GROUP);
    List<MemoryAccount> full =
        cluster.nodes().stream().filter(n -> n != leader).map(n -> occupy(n, 0)).toList();
    long before = leader.replicas.get(GROUP).status().logLastIndex();
    CompletableFuture<Long> written = TestCluster.propose(leader.replicas.get(GROUP), LARGE);

    Await.until(() -> leader.replicas.get(GROUP).status().logLastIndex() > before);
    Await.until(() -> {
      ((JRaftReplica) leader.replicas.get(GROUP)).evictIfStalled();
      return leader.memory.usedBytes(MemoryUse.LOG) == 0;
    });
    assertThat(written).isNotDone();

    full.forEach(MemoryAccount::close);
    awaitAppliedAndReleased(written.join());
  }
}
