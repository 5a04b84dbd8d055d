package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.quorate.storage.Await;
import io.quorate.storage.data.raft.jraft.HostileNetwork.Blockage;
import io.quorate.storage.data.raft.jraft.HostileNetwork.Route;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stalls that need an exact sequence of events, or that last longer than a round of faults. */
@SlowTest
@Tag(Suite.RAFT)
class StalledFollowerTest {
  private static final int PATIENCE_MS = 60_000;

  @TempDir Path directory;

  /** With two voters, no successor is up to date, and the group commits nothing meanwhile. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aStallThatNoRestartEndsLeadsToANewTerm(int voters) {
    try (HostileGroup group = settled(voters)) {
      HostileNode leader = leader(group);
      long term = leader.replica().status().term();
      failEntries(group, followers(group, leader).get(0), term);

      await(group, () -> leader.replica().status().term() > term);

      group.finish();
    }
  }

  @Test
  void aFollowerReportsAStallUntilItEnds() {
    try (HostileGroup group = settled(3)) {
      HostileNode follower = followers(group, leader(group)).get(0);
      failEntries(group, follower, Long.MAX_VALUE);

      await(group, follower.replica()::isStalled);

      assertThat(group.nodes).anyMatch(node -> node.followerStalls() > 0);
      group.settle();
      await(group, () -> !follower.replica().isStalled());
    }
  }

  @Test
  void anIdleGroupCommitsAnEntryWhoseReplyWentToThePreviousReplicator() {
    try (HostileGroup group = settled(2)) {
      HostileNode leader = leader(group);
      HostileNode follower = followers(group, leader).get(0);
      long lastIndex = follower.replica().status().logLastIndex();
      group.network.block(new Route(follower.id, leader.id), Blockage.HELD);
      leader.write();
      Await.until(
          () ->
              follower.replica().status().logLastIndex() > lastIndex
                  || !leader.replica().isLeader());

      leader.raftNode().replicators().restart(follower.id);

      group.settle();
    }
  }

  @Test
  void aFollowerWhoseRepliesWereLostDownloadsNoSnapshotOfItsOwnEntries() {
    try (HostileGroup group = settled(3)) {
      HostileNode leader = leader(group);
      HostileNode follower = followers(group, leader).get(0);
      Route replies = new Route(follower.id, leader.id);
      group.network.block(replies, Blockage.HELD);
      for (int snapshots = 0; snapshots < 2; snapshots++) {
        long writes = group.history.writes();
        leader.write();
        Await.until(() -> group.history.writes() > writes || !leader.replica().isLeader());
        leader.replica().snapshot().toCompletableFuture().join();
      }
      long snapshotIndex = leader.replica().status().snapshotIndex();
      group.serveUntil(() -> follower.replica().status().appliedIndex() > snapshotIndex, 500);
      group.network.block(replies, Blockage.CLOSED);
      // On an overloaded machine, the leader may have stopped sending before.
      boolean needsSnapshot = follower.replica().status().logLastIndex() < snapshotIndex;

      group.settle();

      assertThat(needsSnapshot || follower.replica().copiedBytes() == 0).isTrue();
    }
  }

  @Test
  void aLeaderThatRestartsWhileItRemovesAllOthersFollowsItsSuccessor() {
    try (HostileGroup group = settled(3)) {
      HostileNode leader = leader(group);
      for (HostileNode follower : followers(group, leader)) {
        group.network.block(new Route(leader.id, follower.id), Blockage.CLOSED);
      }
      leader.changeMembers(Set.of(leader.id), Set.of());
      for (int i = 0; i < 50; i++) {
        leader.write();
      }
      Await.until(() -> !leader.replica().isLeader());
      leader.reopenReplica();
      Await.until(() -> group.leader().isPresent());

      group.settle();
    }
  }

  private HostileGroup settled(int voters) {
    HostileGroup group = new HostileGroup(directory, voters, 1);
    group.settle();
    return group;
  }

  /** Only heartbeats and probes reach the follower, up to a term. */
  private static void failEntries(HostileGroup group, HostileNode follower, long lastTerm) {
    group.network.tap(
        (route, request) -> {
          if (route.to().equals(follower.id)
              && request instanceof AppendEntriesRequest append
              && append.getEntriesCount() > 0
              && append.getTerm() <= lastTerm) {
            throw new IOException("the entries are not sent");
          }
        });
  }

  private static void await(HostileGroup group, BooleanSupplier condition) {
    group.serveUntil(condition, PATIENCE_MS);
    assertThat(condition.getAsBoolean()).as("%s", group).isTrue();
  }

  private static HostileNode leader(HostileGroup group) {
    return Await.value(group::leader);
  }

  private static List<HostileNode> followers(HostileGroup group, HostileNode leader) {
    return group.running().stream().filter(node -> !node.id.equals(leader.id)).toList();
  }
}
