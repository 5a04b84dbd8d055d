package io.quorate.storage.data.raft.jraft;

import io.quorate.storage.data.raft.RaftReplica.LeaderChange;
import java.util.concurrent.atomic.AtomicLong;

/** Counts how often a replica has become the leader, and why. Thread-safe. */
final class LeaderChanges {
  private final AtomicLong elections = new AtomicLong();
  private final AtomicLong transfers = new AtomicLong();
  private volatile long offeredTerm;

  /** Records that the leader of this term has asked the replica to take over. */
  void transferRequested(long leaderTerm) {
    offeredTerm = leaderTerm + 1;
  }

  void becameLeader(long term) {
    (term == offeredTerm ? transfers : elections).incrementAndGet();
  }

  long count(LeaderChange cause) {
    return (cause == LeaderChange.TRANSFER ? transfers : elections).get();
  }
}
