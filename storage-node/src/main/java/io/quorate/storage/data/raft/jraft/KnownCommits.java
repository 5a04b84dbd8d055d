package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;

/**
 * What a follower has heard about the entries that its newest leader has committed. A follower that
 * is catching up does not have these entries yet. Thread-safe.
 */
final class KnownCommits {
  // Guarded by this.
  private long leaderTerm;
  private long commitIndex;
  // The lowest index at which the leader is known to have an entry of its own term.
  private long indexInLeaderTerm = Long.MAX_VALUE;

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

  /**
   * Whether a log that ends with this entry can contain all entries that are known as committed.
   */
  synchronized boolean mayBeIn(long lastIndex, long lastTerm) {
    if (lastTerm > leaderTerm) {
      // A later leader wrote that entry, and a leader has all that was committed before its term.
      return true;
    }
    boolean hasCommittedInTerm = commitIndex >= indexInLeaderTerm;
    return lastIndex >= commitIndex && (lastTerm == leaderTerm || !hasCommittedInTerm);
  }
}
