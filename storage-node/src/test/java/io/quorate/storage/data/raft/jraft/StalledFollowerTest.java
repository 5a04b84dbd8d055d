package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import io.quorate.storage.Await;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.jraft.HostileNetwork.Blockage;
import io.quorate.storage.data.raft.jraft.HostileNetwork.Route;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stalls that need an exact sequence of events, or that last longer than a round of faults. */
@SlowTest
@Tag(Suite.RAFT)
class StalledFollowerTest {
  @TempDir Path directory;

  /** With two voters, no successor is up to date, and the group commits nothing meanwhile. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aStallThatNoRestartEndsLeadsToANewTerm(int voters) {
    DirectedRun.run(
        directory,
        voters,
        run -> {
          long earlierActions = run.leader().followerStalls();
          run.failEntries(run.follower(), run.term());

          run.serveUntil(() -> run.leader().replica().status().term() > run.term());

          // The watchdog restarts the replicator twice before it gives up the leadership.
          DirectedRun.require(run.leader().followerStalls() >= earlierActions + 3);
          run.group().finish();
        });
  }

  @Test
  void aFollowerReportsAStallUntilItEnds() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          RaftReplica follower = run.follower().replica();
          run.failEntries(run.follower(), Long.MAX_VALUE);

          run.serveUntil(follower::isStalled);

          run.serveUntil(() -> run.group().nodes.stream().anyMatch(n -> n.followerStalls() > 0));
          run.group().settle();
          run.serveUntil(() -> !follower.isStalled());
        });
  }

  @Test
  void anIdleGroupCommitsAnEntryWhoseReplyWentToThePreviousReplicator() {
    DirectedRun.run(
        directory,
        2,
        run -> {
          HostileNode leader = run.leader();
          HostileNode follower = run.follower();
          long index = leader.replica().status().logLastIndex() + 1;
          run.group().network.block(new Route(follower.id, leader.id), Blockage.HELD);
          leader.write();
          run.awaitInTerm(() -> follower.replica().status().logLastIndex() >= index);

          boolean isRestarted = leader.raftNode().replicators().restart(follower.id);

          DirectedRun.require(run.hasSameLeader());
          assertThat(isRestarted).isTrue();
          run.group().network.heal();
          run.awaitInTerm(() -> leader.replica().status().committedIndex() >= index);
        });
  }

  @Test
  void aHeartbeatReplyShowsTheProgressWithinAReplay() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          HostileNode follower = run.follower();
          run.commitWrite();
          run.commitWrite();
          long lastIndex = run.leader().replica().status().logLastIndex();
          run.awaitInTerm(() -> follower.replica().status().appliedIndex() >= lastIndex);
          run.isolate(follower);
          follower.reopenReplica();
          ToyMachine machine = follower.machine();
          CompletableFuture<Void> secondEntry = new CompletableFuture<>();
          machine.beforeEntry(entry -> {
            if (machine.appliedIndex() > 0) {
              secondEntry.join();
            }
          });
          try {
            run.group().network.heal();
            run.awaitInTerm(() -> machine.appliedIndex() > 0);

            var reply =
                (AppendEntriesResponse)
                    follower.raftNode().handleAppendEntriesRequest(heartbeat(run), null);

            DirectedRun.require(reply.getTerm() == run.term());
            assertThat(ExtraFields.appliedIndex(reply)).hasValue(machine.appliedIndex());
          } finally {
            secondEntry.complete(null);
          }
        });
  }

  private static AppendEntriesRequest heartbeat(DirectedRun run) {
    return AppendEntriesRequest.newBuilder()
        .setGroupId(HostileNode.GROUP)
        .setServerId(PeerIds.of(run.leader().id).toString())
        .setPeerId(PeerIds.of(run.follower().id).toString())
        .setTerm(run.term())
        .setPrevLogIndex(0)
        .setPrevLogTerm(0)
        .setCommittedIndex(0)
        .build();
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

  private static HostileNode leader(HostileGroup group) {
    return Await.value(group::leader);
  }

  private static List<HostileNode> followers(HostileGroup group, HostileNode leader) {
    return group.running().stream().filter(node -> !node.id.equals(leader.id)).toList();
  }
}
