package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import java.util.concurrent.locks.Lock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The election rules for a replica that has not caught up since it was added.
 *
 * <p>Raft protects a committed entry because the voters that acknowledged it reject a candidate
 * that lacks it. A replica that was deleted and added again has lost those entries, but a voter
 * with an old configuration still counts its vote. So this replica also compares a log with its
 * {@link JoinPosition} and with the {@link KnownCommits}. Each method applies that comparison to
 * one step of an election. Thread-safe.
 */
final class VotingRules {
  private static final Logger LOG = LoggerFactory.getLogger(VotingRules.class);

  private final NodeImpl node;
  private final Lock readLock;
  private final JoinPosition joined;
  private final KnownCommits commits;

  VotingRules(NodeImpl node, Lock readLock, JoinPosition joined, KnownCommits commits) {
    this.node = node;
    this.readLock = readLock;
    this.joined = joined;
    this.commits = commits;
  }

  /**
   * Whether JRaft may judge a request for a vote or pre-vote. JRaft compares the candidate's log
   * with this replica's, which is enough only if this replica has caught up.
   */
  boolean mayVoteFor(RequestVoteRequest candidate) {
    LogId offered = new LogId(candidate.getLastLogIndex(), candidate.getLastLogTerm());
    readLock.lock();
    try {
      return knowsMembers() && (mayBeComplete(ownLastEntry()) || mayBeComplete(offered));
    } finally {
      readLock.unlock();
    }
  }

  /**
   * Whether this candidate may count the votes that it gets. A log that lacks committed entries can
   * end in a configuration with former voters, whose majority protects nothing.
   */
  boolean mayLead() {
    return mayBeComplete(ownLastEntry());
  }

  /**
   * Withdraws the replica's candidacy if its log ends before its join position. An only voter
   * requests no votes, so {@link #mayLead} can't stop it. The one place to do so is where JRaft
   * stores its vote, under the write lock. The new term was not stored, and is taken back, because
   * it would depose the leader.
   *
   * @return whether JRaft must step down instead of storing this vote
   */
  boolean withdraws(PeerId votedFor) {
    if (!votedFor.equals(node.getNodeId().getPeerId())
        || node.getNodeState() != State.STATE_CANDIDATE
        || joined.isReachedBy(ownLastEntry())) {
      return false;
    }
    LOG.warn(
        "group {}: this replica has not caught up since it was added, so it does not vote for itself",
        node.getGroupId());
    PrivateField.TERM.set(node, PrivateField.TERM.of(node) - 1);
    return true;
  }

  /** A replica without a configuration has an empty log, so JRaft would accept any candidate. */
  private boolean knowsMembers() {
    return !PrivateField.CONFIGURATION.of(node).isEmpty();
  }

  /** The join position outlasts a restart, and the known commits cover the entries after it. */
  private boolean mayBeComplete(LogId lastEntry) {
    return joined.isReachedBy(lastEntry)
        && commits.mayBeIn(lastEntry.getIndex(), lastEntry.getTerm());
  }

  private LogId ownLastEntry() {
    return PrivateField.LOG.of(node).getLastLogId(false);
  }
}
