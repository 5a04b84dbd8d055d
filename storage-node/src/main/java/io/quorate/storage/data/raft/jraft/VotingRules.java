package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.storage.LogManager;
import java.util.concurrent.locks.Lock;

/** The rules for elections that JRaft lacks for replicas that join or leave. Thread-safe. */
final class VotingRules {
  private final NodeImpl node;
  private final Lock readLock;

  // Guarded by this.
  private long leaderTerm;
  private long commitIndex;
  // The lowest index at which the leader is known to have an entry of its own term.
  private long indexInLeaderTerm = Long.MAX_VALUE;

  VotingRules(NodeImpl node, Lock readLock) {
    this.node = node;
    this.readLock = readLock;
  }

  /** Records what a leader has committed. After a forced recovery, a later one can have less. */
  synchronized void heard(AppendEntriesRequest request) {
    if (request.getTerm() > leaderTerm) {
      leaderTerm = request.getTerm();
      commitIndex = 0;
      indexInLeaderTerm = Long.MAX_VALUE;
    }
    if (request.getTerm() == leaderTerm) {
      commitIndex = Math.max(commitIndex, request.getCommittedIndex());
      if (request.getPrevLogTerm() == leaderTerm) {
        indexInLeaderTerm = Math.min(indexInLeaderTerm, request.getPrevLogIndex());
      }
    }
  }

  /** Whether a log that ends with this entry can have all entries that are known as committed. */
  private synchronized boolean mayBeComplete(long lastIndex, long lastTerm) {
    if (lastTerm > leaderTerm) {
      return true;
    }
    boolean hasCommittedInTerm = commitIndex >= indexInLeaderTerm;
    return lastIndex >= commitIndex && (lastTerm == leaderTerm || !hasCommittedInTerm);
  }

  /**
   * A replica that was deleted and added again has forgotten the entries that it acknowledged, so
   * its own log does not protect them until it has caught up.
   */
  boolean mayVoteFor(RequestVoteRequest candidate) {
    readLock.lock();
    try {
      return !PrivateField.CONFIGURATION.of(node).isEmpty()
          && (mayLead() || mayBeComplete(candidate.getLastLogIndex(), candidate.getLastLogTerm()));
    } finally {
      readLock.unlock();
    }
  }

  /** A log that lacks committed entries can end in a configuration with former voters. */
  boolean mayLead() {
    LogId last = PrivateField.LOG.of(node).getLastLogId(false);
    return mayBeComplete(last.getIndex(), last.getTerm());
  }

  /**
   * Returns the request that JRaft should judge. A voter whose log ends with its own removal can't
   * stand, so it must not reject the remaining voters for a shorter log. It only requires the joint
   * configuration: a candidate with that entry also needs a majority of the new voters, which
   * protects all later entries.
   */
  RequestVoteRequest forLeavingVoter(RequestVoteRequest candidate) {
    readLock.lock();
    try {
      ConfigurationEntry newest = PrivateField.CONFIGURATION.of(node);
      long index = newest.getId().getIndex();
      if (newest.contains(node.getNodeId().getPeerId())
          || index <= PrivateField.APPLIER.of(node).getLastAppliedIndex()) {
        return candidate;
      }
      LogManager log = PrivateField.LOG.of(node);
      ConfigurationEntry joint = log.getConfiguration(index - 1);
      LogId offered = new LogId(candidate.getLastLogIndex(), candidate.getLastLogTerm());
      LogId own = log.getLastLogId(false);
      if (joint.isStable() || offered.compareTo(joint.getId()) < 0 || offered.compareTo(own) >= 0) {
        return candidate;
      }
      return candidate.toBuilder()
          .setLastLogIndex(own.getIndex())
          .setLastLogTerm(own.getTerm())
          .build();
    } finally {
      readLock.unlock();
    }
  }
}
