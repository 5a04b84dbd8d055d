package io.quorate.storage.data.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import io.quorate.storage.Await;
import io.quorate.storage.data.raft.RaftReplica.Status;
import io.quorate.storage.data.raft.jraft.HostileNetwork.Route;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Elections in which a voter is leaving, or has been removed and added again. */
@SlowTest
@Tag(Suite.RAFT)
class VotingRulesTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "true, true"})
  void aReplicaThatIsAddedAgainFormsNoQuorumWithAFormerVoter(
      boolean hasOldSnapshot, boolean restarts) {
    DirectedRun.run(
        directory,
        3,
        run -> {
          HostileGroup group = run.group();
          HostileNode leader = run.leader();
          HostileNode added = run.followers().get(0);
          HostileNode cutOff = run.followers().get(1);
          run.writeAndSnapshot();
          run.writeAndSnapshot();
          long snapshotIndex = leader.replica().status().snapshotIndex();
          run.awaitInTerm(() -> cutOff.replica().status().logLastIndex() >= snapshotIndex);
          run.isolate(cutOff);
          group.want(Set.of(leader.id), Set.of());
          run.serveUntil(() -> isOnlyVoter(leader.replica().status()));
          FastFailover.standInNewTerm(leader.raftNode(), leader.replica().status().term());
          added.deleteReplica();
          added.start();
          if (hasOldSnapshot) {
            run.failEntries(added, Long.MAX_VALUE);
            group.want(Set.of(leader.id), Set.of(added.id));
            run.serveUntil(() -> added.replica().status().snapshotIndex() == snapshotIndex);
            long lastIndex = leader.replica().status().logLastIndex();
            run.serveUntil(() -> added.raftNode().leader().commitIndex() >= lastIndex);
          }
          run.isolate(leader);
          if (restarts) {
            added.reopenReplica();
          }
          group.network.tap(HostileNetwork.Tap.NONE);
          group.network.unblock(new Route(cutOff.id, added.id));

          assertThat(grantsVoteForLongLog(added, cutOff, run.term())).isFalse();
          BooleanSupplier hasSecondLeader =
              () -> added.replica().isLeader() || cutOff.replica().isLeader();
          for (HostileNode candidate : List.of(cutOff, added)) {
            long term = Math.max(added.replica().status().term(), cutOff.replica().status().term());
            FastFailover.standInNewTerm(candidate.raftNode(), term);
            group.serveUntil(hasSecondLeader, 1_000);
            assertThat(hasSecondLeader.getAsBoolean()).as("%s", group).isFalse();
          }

          group.want(Set.of(leader.id, added.id), Set.of());
          group.settle();
          group.finish();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFormerOnlyVoterThatIsAddedAgainDoesNotElectItself(boolean restarts) {
    DirectedRun.run(
        directory,
        1,
        run -> {
          HostileGroup group = run.group();
          HostileNode added = run.leader();
          HostileNode successor = addAgainWithSnapshotAsOnlyVoter(run);
          long term = added.replica().status().term();

          run.isolate(successor);
          if (restarts) {
            added.reopenReplica();
          }

          group.serveUntil(added.replica()::isLeader, 3 * DirectedRun.OPTIONS.electionTimeoutMs());
          assertThat(added.replica().isLeader()).as("%s", group).isFalse();
          // A higher term would depose the leader when it returns.
          run.serveUntil(() -> PrivateField.TERM.of(added.raftNode()) == term);
          group.network.tap(HostileNetwork.Tap.NONE);
          group.want(Set.of(added.id), Set.of());
          group.settle();
          added.reopenReplica();
          group.settle();
          group.finish();
        });
  }

  @Test
  void aReplicaThatHasNotCaughtUpCanBeTheSurvivor() {
    DirectedRun.run(
        directory,
        1,
        run -> {
          HostileNode survivor = run.leader();
          addAgainWithSnapshotAsOnlyVoter(run).deleteReplica();
          run.group().want(Set.of(survivor.id), Set.of());

          survivor.replica().becomeOnlyMember();

          Await.until(survivor.replica()::isLeader);
          survivor.reopenReplica();
          Await.until(survivor.replica()::isLeader);
        });
  }

  /**
   * Moves the group from its only voter to another node, which it returns. The first node becomes a
   * learner that gets nothing but a snapshot from before the move.
   */
  private static HostileNode addAgainWithSnapshotAsOnlyVoter(DirectedRun run) {
    HostileGroup group = run.group();
    HostileNode first = run.leader();
    HostileNode successor = group.nodes.get(1);
    group.want(Set.of(first.id), Set.of(successor.id));
    for (int snapshots = 0; snapshots < 2; snapshots++) {
      run.commitWrite();
      group.settle();
      successor.replica().snapshot().toCompletableFuture().join();
    }
    long snapshotIndex = successor.replica().status().snapshotIndex();
    group.want(Set.of(successor.id), Set.of());
    group.settle();
    first.deleteReplica();
    run.failEntries(first, Long.MAX_VALUE);
    group.want(Set.of(successor.id), Set.of(first.id));
    run.serveUntil(() -> first.replica().status().snapshotIndex() == snapshotIndex);
    return successor;
  }

  @Test
  void aSurvivorThatLackedCommittedEntriesCanBeElectedAgain() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          HostileNode survivor = run.follower();
          HostileNode added = run.followers().get(1);
          run.failEntries(survivor, run.term());
          // No reads: one that waits across the recovery would miss the writes that it gives up.
          for (int writes = 0; writes < 50; writes++) {
            run.commitWrite();
          }
          run.awaitInTerm(() -> survivor.raftNode().leader().commitIndex() > 50);
          run.leader().deleteReplica();
          added.deleteReplica();
          DirectedRun.require(survivor.replica().status().logLastIndex() < 25);
          survivor.replica().becomeOnlyMember();
          run.group().want(Set.of(survivor.id, added.id), Set.of());
          run.group().settle();

          FastFailover.standInNewTerm(survivor.raftNode(), survivor.replica().status().term());

          run.group().settle();
        });
  }

  /** A leader that was cut off can have many entries that were never committed. */
  private static boolean grantsVoteForLongLog(HostileNode voter, HostileNode from, long logTerm) {
    RequestVoteRequest request =
        RequestVoteRequest.newBuilder()
            .setGroupId(HostileNode.GROUP)
            .setServerId(PeerIds.of(from.id).toString())
            .setPeerId(PeerIds.of(voter.id).toString())
            .setPreVote(false)
            .setTerm(voter.replica().status().term() + 1)
            .setLastLogIndex(1_000_000)
            .setLastLogTerm(logTerm)
            .build();
    return voter.raftNode().handleRequestVoteRequest(request) instanceof RequestVoteResponse vote
        && vote.getGranted();
  }

  private static boolean isOnlyVoter(Status status) {
    return status.members().size() == 1 && status.oldVoters().isEmpty();
  }

  /** The controller never asks a leader to remove itself, but a leaving voter can be elected. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void theLastVoterIsElectedIfOnlyLeavingVotersHaveTheFinalConfiguration(int voters) {
    DirectedRun.run(
        directory,
        voters,
        run -> {
          HostileNode leaving = run.leader();
          HostileNode staying = run.follower();
          AtomicBoolean isWithheld = new AtomicBoolean();
          run.group()
              .network
              .tap((route, request) -> {
                if (route.to().equals(staying.id)
                    && request instanceof AppendEntriesRequest append
                    && append.getEntriesList().stream()
                        .anyMatch(e -> e.getPeersCount() == 1 && e.getOldPeersCount() == 0)) {
                  isWithheld.set(true);
                  throw new IOException("the final configuration is not sent");
                }
              });
          Configuration alone = new Configuration(List.of(PeerIds.of(staying.id)));
          leaving.raftNode().changePeers(alone, status -> {});
          run.awaitInTerm(isWithheld::get);
          for (HostileNode node : run.group().running()) {
            run.awaitInTerm(
                () -> node.id.equals(staying.id) || isOnlyVoter(node.replica().status()));
          }

          leaving.crash(false);

          run.group().want(Set.of(staying.id), Set.of());
          run.group().settle();
          run.group().finish();
        });
  }
}
