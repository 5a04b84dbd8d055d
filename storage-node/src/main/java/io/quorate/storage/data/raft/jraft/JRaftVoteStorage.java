package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.quorate.storage.data.raft.log.GroupLog;
import io.quorate.storage.data.raft.log.Vote;
import java.util.function.Predicate;

/**
 * Adapts a group's term and vote to JRaft's meta storage. JRaft calls it under its node lock and
 * ignores some return values. A vote that was not stored must not be granted, so a failure throws.
 *
 * @param withdraws see {@link VotingRules#withdraws}
 */
record JRaftVoteStorage(GroupLog log, Predicate<PeerId> withdraws) implements RaftMetaStorage {

  JRaftVoteStorage(GroupLog log) {
    this(log, votedFor -> false);
  }

  @Override
  public boolean init(RaftMetaStorageOptions options) {
    return true;
  }

  @Override
  public void shutdown() {}

  @Override
  public boolean setTerm(long term) {
    return save(new Vote(term, log.vote().votedFor()));
  }

  @Override
  public long getTerm() {
    return log.vote().term();
  }

  @Override
  public boolean setVotedFor(PeerId peer) {
    return setTermAndVotedFor(getTerm(), peer);
  }

  @Override
  public PeerId getVotedFor() {
    PeerId peer = new PeerId();
    String votedFor = log.vote().votedFor();
    if (!votedFor.isEmpty() && !peer.parse(votedFor)) {
      throw new IllegalStateException("not a peer: " + votedFor);
    }
    return peer;
  }

  @Override
  public boolean setTermAndVotedFor(long term, PeerId peer) {
    return !withdraws.test(peer) && save(new Vote(term, peer.isEmpty() ? "" : peer.toString()));
  }

  private boolean save(Vote vote) {
    if (!log.save(vote)) {
      throw new IllegalStateException("the vote of term " + vote.term() + " can't be stored");
    }
    return true;
  }
}
