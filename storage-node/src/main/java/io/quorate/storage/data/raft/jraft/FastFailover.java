package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.storage.data.raft.LeaderChange.Cause;
import io.quorate.storage.data.raft.log.GroupLog;
import io.quorate.storage.data.raft.log.Vote;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election at once when the leader's process is known to be gone.
 *
 * <p>An election timeout must exceed network and GC pauses, and a silent leader costs its group
 * about one and a half timeouts. But the kernel reports the end of a process at once, so there is
 * nothing to wait for. Raft lets any node start an election at any time; at worst it is
 * unnecessary. So followers act as if the leader had sent TimeoutNow, staggered to avoid a split
 * vote. If the vote splits anyway, on nodes that notice late, the better of two candidates retries
 * at once. Otherwise each retries with exponential backoff until ordinary elections take over.
 *
 * <p>Thread-safe. Work that takes the node's lock runs on the engine's timer, or on the worker of a
 * vote request.
 */
record FastFailover(
    String selfId,
    ReplicaNode node,
    ReplicaStateMachine machine,
    GroupLog log,
    JRaftVoteStorage votes,
    Supplier<Configuration> members,
    ScheduledExecutorService scheduler) {

  private static final Logger LOG = LoggerFactory.getLogger(FastFailover.class);

  /** Time for the previous candidate to win and to announce itself. */
  private static final long STAGGER_MS = 150;

  /** Schedules an election if the node whose process is gone was the leader. */
  void gone(String nodeId) {
    if (!isLastLeader(nodeId)) {
      return;
    }
    node.leaderChanges().expect(Cause.LEADER_GONE);
    int turn = turn(nodeId);
    // An impaired replica leaves the first elections to the others.
    if (turn >= 0 && !node.fitness().fitness().isImpaired()) {
      Candidacy candidacy = new Candidacy(nodeId, turn);
      node.onVoteRejected(candidacy::rejected);
      candidacy.continueAfter(turn * STAGGER_MS);
    }
  }

  /** Stays true without a leader, after another node has started an election, which may fail. */
  private boolean isLastLeader(String nodeId) {
    PeerId leader = node.getLeaderId();
    return nodeId.equals(leader == null ? machine.followedId() : PeerIds.nodeId(leader));
  }

  /**
   * This replica's position in the order of candidates; -1 when it is not a voter. The order
   * differs between groups, so that the leaders spread over the nodes.
   */
  private int turn(String gone) {
    List<String> voters =
        members.get().getPeers().stream()
            .map(PeerIds::nodeId)
            .filter(voter -> !voter.equals(gone))
            .sorted()
            .toList();
    int place = voters.indexOf(selfId);
    return place < 0 ? -1 : Math.floorMod(place - node.getGroupId().hashCode(), voters.size());
  }

  /** This replica's election attempts, one at a time, until there is a leader again. */
  private final class Candidacy {
    private final String gone;
    private final int turn;

    /**
     * The last term in which this replica is known to have voted. A newer vote is visible before
     * the new leader is, and must not be undone by another election.
     */
    private long votedTerm = machine.leaderTerm();

    private int elections;
    private long waitedMs;

    /** Numbers the timers, so that one that was replaced does nothing. */
    private int timers;

    private boolean isWaiting;

    Candidacy(String gone, int turn) {
      this.gone = gone;
      this.turn = turn;
    }

    synchronized void continueAfter(long delayMs) {
      waitedMs += delayMs;
      int timer = ++timers;
      isWaiting = waitedMs <= node.getOptions().getElectionTimeoutMs();
      if (isWaiting) {
        var _ =
            scheduler.schedule(
                new RepeatedTask("an election", () -> expired(timer)),
                delayMs,
                TimeUnit.MILLISECONDS);
      }
    }

    private boolean needsLeader() {
      return node.getNodeState().isActive() && isLastLeader(gone);
    }

    /** Of two remaining voters, one can't win without the other, so its election is over. */
    synchronized void rejected(RequestVoteRequest rival) {
      long lead = log.lastIndex() - rival.getLastLogIndex();
      boolean isBetter = lead > 0 || (lead == 0 && turn == 0);
      if (isWaiting
          && isBetter
          && needsLeader()
          && rival.getTerm() == votes.vote().term()
          && members.get().size() == 3) {
        startElection(rival.getTerm());
      }
    }

    private synchronized void expired(int timer) {
      if (timer != timers) {
        return;
      }
      isWaiting = false;
      if (!needsLeader()) {
        return;
      }
      if (node.election().isPending()) {
        continueAfter(STAGGER_MS);
        return;
      }
      Vote vote = votes.vote();
      if (vote.term() != votedTerm && !vote.votedFor().isEmpty()) {
        votedTerm = vote.term();
        continueAfter(2 * STAGGER_MS);
        return;
      }
      startElection(vote.term());
    }

    private void startElection(long term) {
      LOG.info(
          "group {}: its leader {} is gone; this node stands for election",
          node.getGroupId(),
          gone);
      stand(node, term);
      votedTerm = votes.vote().term();
      // Exponential backoff, with a different delay on each node.
      continueAfter(((2 + turn) * STAGGER_MS) << elections);
      elections++;
    }
  }

  /**
   * Starts an election, even if the replica is still a candidate in the last one.
   *
   * @param term the replica's current term
   */
  static void stand(NodeImpl node, long term) {
    if (node.getNodeState() == State.STATE_CANDIDATE) {
      standInNewTerm(node, term);
    } else {
      takeOver(node, term);
    }
  }

  /** Only a follower obeys TimeoutNow; the first request's later term makes the replica one. */
  static void standInNewTerm(NodeImpl node, long term) {
    takeOver(node, term + 1);
    takeOver(node, term + 1);
  }

  private static void takeOver(NodeImpl node, long term) {
    String self = node.getNodeId().getPeerId().toString();
    node.handleTimeoutNowRequest(
        TimeoutNowRequest.newBuilder()
            .setGroupId(node.getGroupId())
            .setServerId(self)
            .setPeerId(self)
            .setTerm(term)
            .build(),
        new RpcRequestClosure(NOBODY, TimeoutNowResponse.getDefaultInstance()));
  }

  /** Context for locally made requests, whose responses are only logged. */
  private static final RpcContext NOBODY =
      new RpcContext() {
        @Override
        public void sendResponse(Object response) {
          LOG.debug("stands for election: {}", response);
        }

        @Override
        public @Nullable Connection getConnection() {
          return null;
        }

        @Override
        public String getRemoteAddress() {
          return "";
        }
      };
}
