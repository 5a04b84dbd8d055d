package io.quorate.storage.data.raft.jraft;

import static io.quorate.storage.data.raft.jraft.StockNode.joint;
import static io.quorate.storage.data.raft.jraft.StockNode.members;
import static io.quorate.storage.data.raft.jraft.StockNode.voters;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How JRaft elects a leader without the adapter. */
@ExtendWith(JRaftChecklist.class)
class StockElectionTest {
  @RegisterExtension final StockNode node = new StockNode();

  @Test
  void anEmptyReplicaVotes() {
    node.start();

    assertThat(node.votesFor("b", new LogId(1, 1))).isTrue();
  }

  @Test
  void aVoterIgnoresTheCommitIndex() {
    node.start("abc", 2);
    node.hear("b", 1, 9);

    assertThat(node.votesFor("c", new LogId(2, 1))).isTrue();
  }

  @Test
  void aCandidateIgnoresTheCommitIndex() {
    node.start("abc", 2);
    node.hear("b", 1, 9);

    node.stand();
    node.peers.grantVote("c");

    assertThat(node.jraft.isLeader()).isTrue();
  }

  @Test
  void aFormerOnlyVoterElectsItself() {
    node.start();
    node.accept(node.request("b", 1, 0, members(1, "a", "")).setCommittedIndex(9));

    node.ageLeaderContact();
    node.fire("electionTimer");

    assertThat(node.jraft.isLeader()).isTrue();
  }

  @Test
  void aLeavingVoterBlocksTheElection() {
    node.start(members(1, "abc", ""), joint(2, "abc", "bc"), members(3, "bc", ""));

    node.stand();

    assertThat(node.jraft.getNodeState()).isEqualTo(State.STATE_FOLLOWER);
    assertThat(node.votesFor("b", new LogId(2, 1))).isFalse();
    assertThat(node.votesFor("b", new LogId(3, 1))).isTrue();
  }

  @Test
  void aLeaderWithAQuorumGrantsAPreVote() {
    node.start("abc", 1);
    node.lead("b", "c");
    assertThat(node.grantsPreVoteTo("c")).isFalse();

    node.ageLeaderContact();
    node.write("b", "c");

    assertThat(node.grantsPreVoteTo("c")).isTrue();
  }

  @Test
  void aCandidateIgnoresLateVotes() {
    node.start("abc", 1);
    node.stand();
    assertThat(PrivateField.VOTE_TIMER.of(node.jraft).getTimeoutMs())
        .isEqualTo(StockNode.ELECTION_TIMEOUT_MS);

    node.fire("voteTimer");
    node.peers.grantVote("b");
    node.peers.grantVote("c");

    assertThat(node.jraft.getNodeState()).isEqualTo(State.STATE_FOLLOWER);
  }

  @Test
  void aVoteIsStoredUnderTheLock() {
    node.start("abc", 1);
    List<Boolean> wasLocked = new ArrayList<>();
    node.storage.onStoreVote = votedFor -> wasLocked.add(node.writeLock().isHeldByCurrentThread());

    assertThat(node.votesFor("b", new LogId(1, 1))).isTrue();

    assertThat(wasLocked).as("for the term, and for the vote").containsExactly(true, true);
  }

  @Test
  void aLearnerHasNoElectionTimer() {
    node.start(members(1, "bc", "a"));
    node.hear("b", 1, 1);
    node.accept(node.request("b", 1, 1, members(2, "abc", "")));

    node.ageLeaderContact();
    node.fire("electionTimer");

    assertThat(node.jraft.getLeaderId()).isEqualTo(PeerIds.of("b"));
    assertThat(node.peers.pending("c")).isEmpty();

    node.hear("b", 2, 2);
    node.ageLeaderContact();
    node.fire("electionTimer");

    assertThat(node.peers.pending("c")).as("the pre-vote after a new term").hasSize(1);
  }

  @Test
  void aResetKeepsTheOldVoters() {
    node.start(members(1, "abc", ""), joint(2, "abc", "a"));

    assertThat(node.jraft.resetPeers(voters("a"))).isEqualTo(Status.OK());
    node.stand();

    assertThat(node.jraft.getNodeState()).isEqualTo(State.STATE_CANDIDATE);
    assertThat(node.peers.pending("b")).hasSize(1);
  }

  @Test
  void anUnstoredVoteEndsTheCandidacy() {
    node.start("abc", 1);
    List<Object> atStore = new ArrayList<>();
    node.storage.onStoreVote =
        votedFor -> {
          atStore.addAll(
              List.of(
                  votedFor, node.jraft.getNodeState(), node.writeLock().isHeldByCurrentThread()));
          return false;
        };

    node.stand();

    assertThat(atStore).containsExactly(node.self, State.STATE_CANDIDATE, true);
    assertThat(node.peers.pending("b")).isEmpty();
    assertThat(node.jraft.getNodeState()).isEqualTo(State.STATE_FOLLOWER);
    assertThat(node.term()).as("the term that was not stored").isEqualTo(2);
  }

  @Test
  void aNodeObeysItsOwnTimeoutNow() {
    node.start("abc", 1);
    node.hear("b", 1, 1);

    node.stand();

    RequestVoteRequest request = node.peers.next("c", RequestVoteRequest.class).request();
    assertThat(request.getPreVote()).isFalse();
    assertThat(request.getTerm()).isEqualTo(2);
  }

  @Test
  void aLeaderStepsDownAfterItsLease() {
    node.start("ab", 1);
    node.lead("b");
    Object replicator = node.replicator("b").getData();
    long leaseMs = node.options.getLeaderLeaseTimeoutMs();

    StockNode.age(Replicator.class, "lastRpcSendTimestamp", replicator, leaseMs * 2 / 3);
    node.fire("stepDownTimer");
    assertThat(node.jraft.isLeader()).isTrue();

    StockNode.age(Replicator.class, "lastRpcSendTimestamp", replicator, leaseMs * 2 / 3);
    node.fire("stepDownTimer");
    assertThat(node.jraft.isLeader()).isFalse();
  }
}
