package io.quorate.storage.data.raft.jraft;

import static io.quorate.storage.data.raft.jraft.HostileNode.HANGS;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import io.quorate.storage.Await;
import io.quorate.storage.data.raft.log.GroupLog;
import io.quorate.storage.data.raft.log.SharedLog;
import io.quorate.storage.data.raft.log.Vote;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** JRaft's term and vote are only buffered, and nothing that depends on them may overtake them. */
class BufferedVoteTest {
  @TempDir Path directory;

  @Test
  void aCandidateRequestsNoVoteBeforeItsOwnIsDurable() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          HostileNode candidate = run.follower();
          List<RequestVoteRequest> sent = new CopyOnWriteArrayList<>();
          run.group()
              .network
              .tap((route, request) -> {
                if (request instanceof RequestVoteRequest vote
                    && !vote.getPreVote()
                    && route.from().equals(candidate.id)) {
                  sent.add(vote);
                }
              });
          candidate.delaySyncs(HANGS);

          FastFailover.stand(candidate.raftNode(), run.term());
          candidate.awaitDelayedSync();

          assertThat(candidate.replica().status().term()).isGreaterThan(run.term());
          assertThat(sent).isEmpty();
          candidate.recover();
          Await.until(() -> !sent.isEmpty());
        });
  }

  @Test
  void aVoterGrantsNoVoteBeforeItIsDurable() {
    DirectedRun.run(
        directory,
        3,
        run -> {
          HostileNode candidate = run.follower();
          HostileNode voter = run.followers().get(1);
          voter.delaySyncs(HANGS);
          run.leader().crash(false);

          FastFailover.stand(candidate.raftNode(), run.term());
          voter.awaitDelayedSync();

          assertThat(voter.replica().status().term()).isGreaterThan(run.term());
          assertThat(candidate.replica().status().role()).isEqualTo("candidate");
          voter.recover();
          Await.until(() -> run.group().leader().isPresent());
        });
  }

  @Test
  void anEntryFollowsItsTerm() {
    try (SharedLog shared = SharedLog.open(directory)) {
      shared.create("g");
      GroupLog log = shared.openGroup("g");
      JRaftLogStorage storage = new JRaftLogStorage(log);
      storage.votes().setTerm(7);

      storage.appendEntries(Entries.range(1, 1, 7));

      assertThat(log.vote()).isEqualTo(new Vote(7, ""));
    }
  }

  @Test
  void aClosedReplicaKeepsItsLastTermAndStoresNoLaterOne() {
    try (SharedLog shared = SharedLog.open(directory)) {
      shared.create("g");
      JRaftVoteStorage votes = new JRaftVoteStorage(shared.openGroup("g"));
      votes.setTerm(7);

      votes.close();
      votes.setTerm(8);

      assertThat(votes.sync()).isFalse();
      assertThat(shared.termOf("g")).isEqualTo(7);
    }
  }
}
