package io.quorate.storage.raft.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.storage.raft.log.GroupLog;
import io.quorate.storage.raft.log.Vote;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Elects a new leader at once when the process of the old one is known to be gone.
 *
 * <p>An election timeout has to be longer than a network's or a collector's pauses, and a killed
 * leader costs its group about one and a half of it. But the kernel tells at once when a process
 * ends, and then there is nothing to wait for. Any node may begin an election at any time, by
 * Raft's rules: at worst one that was not needed. So the followers do what a leader's own request
 * to take over makes them do, one after the other, since two that begin together split the vote.
 * Where that happens all the same, on nodes that notice late, each tries again after longer and
 * longer, until ordinary elections come.
 *
 * <p>Thread-safe. What takes the node's lock runs on the engine's timer.
 */
record FastFailover(
    String selfId,
    NodeImpl node,
    ReplicaStateMachine machine,
    GroupLog log,
    Supplier<Configuration> members,
    ScheduledExecutorService scheduler) {

  private static final Logger LOG = LoggerFactory.getLogger(FastFailover.class);

  /** Time for the one before to be elected and to be heard of. */
  private static final long STAGGER_MS = 150;

  /** A node's process is gone. */
  void gone(String nodeId) {
    if (!isLastLeader(nodeId)) {
      return;
    }
    int turn = turn(nodeId);
    if (turn >= 0) {
      new Candidacy(nodeId, turn).continueAfter(turn * STAGGER_MS);
    }
  }

  /** Also once another node has begun an election, which may fail: then there is no leader. */
  private boolean isLastLeader(String nodeId) {
    PeerId leader = node.getLeaderId();
    return nodeId.equals(leader == null ? machine.followedId() : PeerIds.nodeId(leader));
  }

  /**
   * After how many others this replica's turn comes; -1 when it has no vote. Other groups begin
   * with other nodes, so that not all leaders end up on one.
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

  /** What this replica does until there is a leader again, one step after the other. */
  private final class Candidacy implements Runnable {
    private final String gone;
    private final int turn;

    /**
     * The last one in which this replica gave a vote, as far as is known here. A newer vote is
     * known before the new leader is, and must not be undone by another election.
     */
    private long votedTerm = machine.leaderTerm();

    private int elections;
    private long waitedMs;

    Candidacy(String gone, int turn) {
      this.gone = gone;
      this.turn = turn;
    }

    void continueAfter(long delayMs) {
      waitedMs += delayMs;
      if (waitedMs <= node.getOptions().getElectionTimeoutMs()) {
        var unused =
            scheduler.schedule(
                new RepeatedTask("an election", this), delayMs, TimeUnit.MILLISECONDS);
      }
    }

    @Override
    public void run() {
      if (!node.getNodeState().isActive() || !isLastLeader(gone)) {
        return;
      }
      Vote vote = log.vote();
      if (vote.term() != votedTerm && !vote.votedFor().isEmpty()) {
        votedTerm = vote.term();
        continueAfter(2 * STAGGER_MS);
        return;
      }
      LOG.info(
          "group {}: its leader {} is gone; this node stands for election",
          node.getGroupId(),
          gone);
      stand(node, vote.term());
      votedTerm = log.vote().term();
      // Longer each time, and not as long as the others.
      continueAfter(((2 + turn) * STAGGER_MS) << elections);
      elections++;
    }
  }

  /**
   * Begins an election, also when the last one was not won.
   *
   * @param term the newest that the replica knows
   */
  static void stand(NodeImpl node, long term) {
    if (node.getNodeState() == State.STATE_CANDIDATE) {
      // A candidate does not listen; it becomes a follower when it hears of a later term.
      takeOver(node, term + 1);
      takeOver(node, term + 1);
    } else {
      takeOver(node, term);
    }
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

  /** Nobody asked, so nobody is answered. */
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
