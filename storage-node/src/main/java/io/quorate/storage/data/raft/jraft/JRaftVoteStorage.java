package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.quorate.storage.data.raft.log.GroupLog;
import io.quorate.storage.data.raft.log.Vote;
import java.util.function.Predicate;

/**
 * Adapts a group's term and vote to JRaft's meta storage. JRaft sets them under its node lock,
 * which event loops need too, so <b>a change is only buffered</b>. Whatever depends on it must call
 * {@link #sync} first:
 *
 * <ul>
 *   <li>a reply that grants a vote, in {@link Election#vote};
 *   <li>the requests of a candidate or a leader, in {@link ReplicaNetwork};
 *   <li>each change of the log, in {@link JRaftLogStorage}.
 * </ul>
 *
 * <p>A crash can therefore lose only a term in which the replica has neither voted nor stored an
 * entry. Thread-safe.
 */
final class JRaftVoteStorage implements RaftMetaStorage {
  private final GroupLog log;
  private final Object syncing = new Object();
  private volatile Predicate<PeerId> withdraws = votedFor -> false;
  private volatile Vote vote;

  /** Guarded by {@link #syncing}. */
  private boolean isClosed;

  JRaftVoteStorage(GroupLog log) {
    this.log = log;
    this.vote = log.vote();
  }

  /** See {@link VotingRules#withdraws}. */
  void withdrawIf(Predicate<PeerId> rule) {
    withdraws = rule;
  }

  /** The current term and vote, which may not be durable yet. */
  Vote vote() {
    return vote;
  }

  boolean isSynced() {
    return vote.equals(log.vote());
  }

  /** Blocks until the current vote or a later one is durable. Returns false if that failed. */
  boolean sync() {
    if (isSynced()) {
      return true;
    }
    synchronized (syncing) {
      Vote next = vote;
      return next.equals(log.vote()) || (!isClosed && log.save(next));
    }
  }

  /** Syncs for the last time, so that the term outlasts the replica. The log reports a failure. */
  void close() {
    synchronized (syncing) {
      var _ = sync();
      isClosed = true;
    }
  }

  @Override
  public boolean init(RaftMetaStorageOptions options) {
    return true;
  }

  @Override
  public void shutdown() {}

  @Override
  public boolean setTerm(long term) {
    vote = new Vote(term, vote.votedFor());
    return true;
  }

  @Override
  public long getTerm() {
    return vote.term();
  }

  @Override
  public boolean setVotedFor(PeerId peer) {
    return setTermAndVotedFor(getTerm(), peer);
  }

  @Override
  public PeerId getVotedFor() {
    PeerId peer = new PeerId();
    String votedFor = vote.votedFor();
    if (!votedFor.isEmpty() && !peer.parse(votedFor)) {
      throw new IllegalStateException("not a peer: " + votedFor);
    }
    return peer;
  }

  @Override
  public boolean setTermAndVotedFor(long term, PeerId peer) {
    if (withdraws.test(peer)) {
      return false;
    }
    vote = new Vote(term, peer.isEmpty() ? "" : peer.toString());
    return true;
  }
}
