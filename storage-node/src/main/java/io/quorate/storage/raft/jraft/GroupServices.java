package io.quorate.storage.raft.jraft;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;

/** Supplies JRaft with log and vote storage on the shared log; other services are its defaults. */
final class GroupServices extends DefaultJRaftServiceFactory {
  private final JRaftLogStorage log;
  private final JRaftVoteStorage votes;

  GroupServices(JRaftLogStorage log, JRaftVoteStorage votes) {
    this.log = log;
    this.votes = votes;
  }

  @Override
  public LogStorage createLogStorage(String uri, RaftOptions options) {
    return log;
  }

  @Override
  public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
    return votes;
  }
}
