package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.storage.LogManager;
import java.util.concurrent.locks.Lock;

/**
 * The election rule for a voter whose log has its own removal, which it has not applied yet.
 *
 * <p>Such a voter can't stand for election. If it also rejected the remaining voters for their
 * shorter logs, the group could stay without a leader. So it only requires that a candidate has the
 * joint configuration. That candidate also needs a majority of the new voters, which protects all
 * later entries. Thread-safe.
 */
record LeavingVoterRule(NodeImpl node, Lock readLock) {
  /**
   * Returns the request that JRaft should judge. If the rule applies, the request claims a log as
   * long as this voter's, so that it passes JRaft's comparison.
   */
  RequestVoteRequest adjust(RequestVoteRequest candidate) {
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
