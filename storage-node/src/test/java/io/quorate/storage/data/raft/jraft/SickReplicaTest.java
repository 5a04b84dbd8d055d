package io.quorate.storage.data.raft.jraft;

import static io.quorate.storage.data.raft.jraft.HostileNode.HANGS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.storage.Await;
import io.quorate.storage.data.raft.Impairment;
import io.quorate.storage.data.raft.Impairment.Resource;
import io.quorate.storage.data.raft.LeaderChange;
import io.quorate.storage.data.raft.LeaderChange.Cause;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A group serves while one replica runs, but its disk or its apply thread is slow or hangs. */
@SlowTest
@Tag(Suite.RAFT)
class SickReplicaTest {
  private static final int TIMEOUT_MS = DirectedRun.OPTIONS.electionTimeoutMs();

  @TempDir Path directory;

  @Test
  void aLeaderWhoseDiskHangsHandsOverAndStillFollows() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          run.leader().delaySyncs(HANGS);

          HostileNode successor = awaitSuccessor(run);

          run.serveUntil(() -> successor.id.equals(run.leader().replica().leaderId()));
          assertLastChange(run, successor, Cause.DISK);
          assertThat(resource(run.leader())).contains(Resource.DISK);
          run.group().settle();
          run.group().finish();
        });
  }

  @Test
  void aLeaderWhoseApplyThreadHangsHandsOverAndEndsItsReads() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          run.leader().delayApplying(HANGS);
          run.leader().write();
          long committed = run.leader().replica().status().committedIndex();
          run.serveUntil(() -> run.follower().replica().status().appliedIndex() > committed);
          CompletableFuture<Void> read = TestCluster.read(run.leader().replica());

          HostileNode successor = awaitSuccessor(run);

          Await.until(read::isCompletedExceptionally);
          Await.until(() -> run.leader().machine().isDeposed);
          assertThat(run.leader().replica().leaderId()).isEqualTo(successor.id);
          assertLastChange(run, successor, Cause.APPLY);
          run.group().settle();
          run.group().finish();
        });
  }

  /** JRaft would wait for a slot of the log's queue under its lock, and stop the monitor. */
  @Test
  void aLeaderWhoseLogQueueIsFullStillChangesMembersAndHandsOver() {
    try (HostileGroup group =
        new HostileGroup(directory, 3, 1, TestOptions.withElectionTimeoutMs(10_000))) {
      HostileNode leader = group.nodes.get(0);
      FastFailover.stand(leader.raftNode(), leader.replica().status().term());
      group.settle();
      leader.delaySyncs(HANGS);
      long full = leader.raftNode().getRaftOptions().getDisruptorBufferSize();
      for (int i = 0; i < full + 100; i++) {
        long before = group.history.writes();
        leader.write();
        Await.until(
            () -> group.history.writes() > before || !leader.raftNode().hasRoomForProposal());
      }

      group.want(group.voters(), Set.of(group.nodes.get(3).id));

      group.serveUntil(
          () -> group.leader().filter(node -> !node.equals(leader)).isPresent(), 60_000);
      assertThat(group.leader()).isPresent().get().isNotEqualTo(leader);
    }
  }

  @Test
  void aLeaderStaysWhileAllDisksAreSlow() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          run.group().nodes.forEach(node -> node.delaySyncs(3L * TIMEOUT_MS / 2));

          run.serveUntil(
              () -> run.leader().replica().impairment().filter(i -> i.forMs() > 5_000).isPresent());

          assertThat(run.leader().replica().leaderChanges())
              .noneMatch(change -> change.cause().kind() == LeaderChange.Kind.HANDOVER);
          DirectedRun.require(run.hasSameLeader());
        });
  }

  @Test
  void aLeaderStaysWhileTheQuorumNeedsItsSlowDisk() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          run.follower().crash(true);
          run.leader().delaySyncs(3L * TIMEOUT_MS / 2);

          run.serveUntil(
              () -> run.leader().replica().impairment().filter(i -> i.forMs() > 3_000).isPresent());

          assertThat(run.leader().replica().status().term()).isEqualTo(run.term());
        });
  }

  @Test
  void aTransferToAnImpairedVoterIsRejected() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          run.follower().delaySyncs(3L * TIMEOUT_MS / 2);
          run.serveUntil(() -> resource(run.follower()).isPresent());
          run.group().serve(2 * TIMEOUT_MS);

          CompletableFuture<String> transfer =
              run.leader().replica().transferLeadership(run.follower().id).toCompletableFuture();
          run.serveUntil(transfer::isDone);

          assertThatThrownBy(transfer::join).hasMessageContaining("too slow to lead");
        });
  }

  @Test
  void aCandidateWaitsForASlowVoteInItsFirstTerm() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          HostileNode candidate = run.follower();
          run.followers().get(1).delaySyncs(2L * TIMEOUT_MS);
          run.leader().crash(false);

          FastFailover.stand(candidate.raftNode(), run.term());

          Await.until(() ->
              candidate.replica().isLeader()
                  || !candidate.replica().status().role().matches("candidate|leader"));
          assertThat(candidate.replica().isLeader()).isTrue();
          assertThat(candidate.replica().status().term()).isEqualTo(run.term() + 1);
        });
  }

  /** The last delay also outlasts a candidate's first wait for its replies. */
  @ParameterizedTest
  @CsvSource({"3, 3", "5, 3", "3, 10"})
  void anElectionEndsThoughANeededVoterIsSlow(int voters, int syncTimeouts) {
    try (HostileGroup group = new HostileGroup(directory, voters, 1)) {
      group.settle();
      HostileNode leader = Await.value(group::leader);
      List<HostileNode> others = group.running().stream().filter(n -> !n.equals(leader)).toList();
      int slow = voters / 2;
      others.stream()
          .limit(slow)
          .forEach(node -> node.delaySyncs((long) syncTimeouts * HostileNode.ELECTION_TIMEOUT_MS));

      leader.crash(true);

      Await.until(() -> group.leader().isPresent());
      group.settle();
      group.finish();
    }
  }

  @Test
  void aWinnerWithABacklogHandsOverBeforeItServes() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          HostileNode behind = run.follower();
          HostileNode current = run.followers().get(1);
          behind.delayApplying(HANGS);
          run.commitWrite();
          long last = run.leader().replica().status().logLastIndex();
          run.awaitInTerm(() ->
              behind.replica().status().logLastIndex() == last
                  && current.replica().status().appliedIndex() == last);

          run.leader().crash(false);
          FastFailover.stand(behind.raftNode(), run.term());

          Await.until(() -> current.replica().isLeader());
          DirectedRun.require(
              current.replica().leaderChanges().stream()
                  .anyMatch(change -> behind.id.equals(change.previousId())));
          run.group().settle();
          run.group().finish();
        });
  }

  /** JRaft queues each new commit index for the apply thread, and each change of leader. */
  @Test
  void aFollowerWhoseApplyThreadHangsForLongStillVotes() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          run.follower().delayApplying(HANGS);
          int slots = run.follower().raftNode().getRaftOptions().getDisruptorBufferSize();
          for (int i = 0; i < 3 * slots / 2; i++) {
            run.commitWrite();
            // The heartbeats of a read carry the commit index at once.
            run.awaitInTerm(TestCluster.read(run.leader().replica())::isDone);
          }

          run.leader().crash(true);

          Await.until(() -> run.followers().get(1).replica().isLeader());
        });
  }

  private static HostileNode awaitSuccessor(DirectedRun run) {
    run.serveUntil(() -> run.followers().stream().anyMatch(node -> node.replica().isLeader()));
    long writes = run.group().history.writes();
    run.serveUntil(() -> run.group().history.writes() > writes);
    return Await.value(run.group()::leader);
  }

  private static Optional<Resource> resource(HostileNode node) {
    return node.replica().impairment().map(Impairment::resource);
  }

  /** Every member must know the cause. */
  private static void assertLastChange(DirectedRun run, HostileNode successor, Cause cause) {
    DirectedRun.require(successor.replica().status().term() == run.term() + 1);
    for (HostileNode node : run.group().running()) {
      assertThat(node.replica().leaderChanges())
          .last()
          .extracting(LeaderChange::leaderId, LeaderChange::previousId, LeaderChange::cause)
          .containsExactly(successor.id, run.leader().id, cause);
    }
  }
}
