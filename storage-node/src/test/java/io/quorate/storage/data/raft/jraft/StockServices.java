package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/** The storage of a {@link StockNode}. The log and the vote are in memory, and start in term 1. */
final class StockServices extends DefaultJRaftServiceFactory {
  /** A test can replace the log before the node starts. */
  Log log = new Log();

  /** Runs whenever JRaft stores a term or a vote, and returns whether that succeeds. */
  volatile Predicate<PeerId> onStoreVote = votedFor -> true;

  /** Reports the configurations in the log to JRaft, as a log that is opened again does. */
  static class Log extends ReferenceLog {
    private final List<ConfigurationEntry> configurations = new ArrayList<>();

    void fill(List<LogEntry> entries) {
      super.appendEntries(entries);
      for (LogEntry entry : entries) {
        if (entry.getPeers() != null) {
          List<PeerId> old = Objects.requireNonNullElse(entry.getOldPeers(), List.of());
          configurations.add(
              new ConfigurationEntry(
                  entry.getId(),
                  new Configuration(entry.getPeers(), entry.getLearners()),
                  new Configuration(old)));
        }
      }
    }

    @Override
    public boolean init(LogStorageOptions options) {
      configurations.forEach(options.getConfigurationManager()::add);
      return true;
    }
  }

  /** JRaft reads the term and the vote only when it starts. */
  private final class Votes implements RaftMetaStorage {
    @Override
    public long getTerm() {
      return 1;
    }

    @Override
    public PeerId getVotedFor() {
      return PeerId.emptyPeer();
    }

    @Override
    public boolean setTerm(long term) {
      return onStoreVote.test(PeerId.emptyPeer());
    }

    @Override
    public boolean setVotedFor(PeerId candidate) {
      return onStoreVote.test(candidate);
    }

    @Override
    public boolean setTermAndVotedFor(long term, PeerId candidate) {
      return onStoreVote.test(candidate);
    }

    @Override
    public boolean init(RaftMetaStorageOptions options) {
      return true;
    }

    @Override
    public void shutdown() {}
  }

  @Override
  public LogStorage createLogStorage(String uri, RaftOptions options) {
    return log;
  }

  @Override
  public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
    return new Votes();
  }
}
