package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.error.LogEntryCorruptedException;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.quorate.storage.data.raft.StateMachine;
import io.quorate.storage.data.raft.log.GroupLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts a group's log to JRaft's storage interface. Each change follows the vote that JRaft has
 * set before it. One thread writes, many read.
 */
final class JRaftLogStorage implements LogStorage {
  private static final Logger LOG = LoggerFactory.getLogger(JRaftLogStorage.class);

  private final GroupLog log;
  private final JRaftVoteStorage votes;
  private final List<ConfigurationEntry> stored = new ArrayList<>();
  // The newest configuration in the log, which Raft treats as current. Null if there is none.
  private volatile @Nullable ConfigurationEntry configuration;
  private volatile Consumer<Throwable> onDamage = failure -> {};
  private volatile LongSupplier snapshotIndex = () -> 0;
  private final RecentEntries recent = new RecentEntries();
  private final LastTerm lastTerm = new LastTerm();

  /** The apply thread, while it passes over entries that the state already has. */
  private volatile @Nullable Thread skipping;

  private volatile @Nullable RuntimeException applyFailure;

  /**
   * Reads the group's configurations from the log. This may fail, so it is not done in init: a
   * JRaft node whose log storage did not start can't be shut down.
   */
  JRaftLogStorage(GroupLog log) {
    this.log = log;
    this.votes = new JRaftVoteStorage(log);
    for (long index : log.configurations()) {
      LogEntry entry = getEntry(index);
      if (entry != null) {
        stored.add(configuration(entry));
      }
    }
    var _ = getEntry(log.lastIndex()); // JRaft reads it while it starts the storage.
    if (!stored.isEmpty()) {
      this.configuration = stored.get(stored.size() - 1);
    }
  }

  /**
   * Connects the storage to its replica.
   *
   * @param onDamage stops the replica; it is called under JRaft's locks
   */
  void serve(LongSupplier snapshotIndex, Consumer<Throwable> onDamage) {
    this.snapshotIndex = snapshotIndex;
    this.onDamage = onDamage;
  }

  JRaftVoteStorage votes() {
    return votes;
  }

  @Nullable ConfigurationEntry configuration() {
    return configuration;
  }

  boolean hasLearner(String nodeId) {
    ConfigurationEntry newest = configuration;
    return newest != null
        && !newest.getConf().getLearners().isEmpty()
        && newest.getConf().getLearners().contains(PeerIds.of(nodeId));
  }

  @Override
  public boolean init(LogStorageOptions options) {
    stored.forEach(options.getConfigurationManager()::add);
    stored.clear();
    return true;
  }

  private static ConfigurationEntry configuration(LogEntry entry) {
    ConfigurationEntry configuration = new ConfigurationEntry();
    configuration.setId(new LogId(entry.getId().getIndex(), entry.getId().getTerm()));
    configuration.setConf(new Configuration(entry.getPeers(), entry.getLearners()));
    if (entry.getOldPeers() != null) {
      configuration.setOldConf(new Configuration(entry.getOldPeers(), entry.getOldLearners()));
    }
    return configuration;
  }

  /** Does nothing: the shared log belongs to the node and closes with it. */
  @Override
  public void shutdown() {}

  @Override
  public long getFirstLogIndex() {
    return log.firstIndex();
  }

  /** JRaft's convention: 0 when empty. It then takes the index from the snapshot. */
  @Override
  public long getLastLogIndex() {
    long first = log.firstIndex();
    long last = log.lastIndex();
    return last < first ? 0 : last;
  }

  @Override
  public @Nullable LogEntry getEntry(long index) {
    if (Thread.currentThread().equals(skipping)) {
      LogEntry unread = new LogEntry(EntryType.ENTRY_TYPE_DATA);
      unread.setId(new LogId(index, 0));
      return unread;
    }
    LogEntry known = recent.get(index);
    if (known != null && index >= log.firstIndex()) {
      return known;
    }
    long term = knownTerm(index);
    if (term > 0 && LastTerm.isWantedByCaller()) {
      LogEntry withoutData = new LogEntry(EntryType.ENTRY_TYPE_NO_OP);
      withoutData.setId(new LogId(index, term));
      return withoutData;
    }
    try {
      return read(index);
    } catch (RuntimeException e) {
      if (!ReplicaStateMachine.isApplyThread()) {
        throw e;
      }
      // An exception that JRaft does not expect there makes it drop its next tasks, also that of
      // its shutdown, which then never ends.
      applyFailure = e;
      if (LastTerm.isWantedByCaller()) {
        onDamage.accept(e);
        return null;
      }
      throw new LogEntryCorruptedException(e.getMessage(), e);
    }
  }

  /** Why the apply thread could not read an entry; null if that has not happened. */
  @Nullable RuntimeException applyFailure() {
    return applyFailure;
  }

  private @Nullable LogEntry read(long index) {
    byte[] stored = log.get(index);
    if (stored == null) {
      return index <= snapshotIndex.getAsLong() && isReadByReplicator() ? truncated(index) : null;
    }
    LogEntry entry = SealedEntries.open(stored);
    // JRaft reads a snapshot's last entry when it has saved or loaded the snapshot, and would never
    // finish that after an exception. If the entry is absent, JRaft drops the log up to it.
    if (entry == null && index != snapshotIndex.getAsLong()) {
      throw damaged(index);
    }
    return entry;
  }

  private static boolean isReadByReplicator() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames.anyMatch(caller ->
                caller.getClassName().equals(Replicator.class.getName())
                    && caller.getMethodName().equals("prepareEntry")));
  }

  /**
   * Stands in for an entry that was truncated after JRaft had checked its index. JRaft would take a
   * missing entry for damage, and stop the leader.
   */
  private static LogEntry truncated(long index) {
    LogEntry placeholder = new LogEntry(EntryType.ENTRY_TYPE_UNKNOWN);
    placeholder.setId(new LogId(index, 0));
    return placeholder;
  }

  /** Whether a request must not be sent. After the failed call, JRaft sends the snapshot. */
  static boolean hasTruncatedEntry(AppendEntriesRequest request) {
    for (int i = 0; i < request.getEntriesCount(); i++) {
      if (request.getEntries(i).getType() == EntryType.ENTRY_TYPE_UNKNOWN) {
        return true;
      }
    }
    return false;
  }

  /**
   * Moves the iterator to the first entry after an index. After a start, JRaft delivers all entries
   * since the snapshot, and would read and verify those that the state already has.
   */
  void skipUpTo(long index, Iterator entries) {
    if (!entries.hasNext() || entries.getIndex() > index) {
      return;
    }
    skipping = Thread.currentThread();
    try {
      while (entries.hasNext() && entries.getIndex() < index) {
        entries.next();
      }
    } finally {
      skipping = null;
    }
    if (entries.hasNext()) {
      entries.next();
    }
  }

  /** Stops the replica, and keeps it from being opened again with this log. */
  private UncheckedIOException damaged(long index) {
    log.noteDamaged(index);
    UncheckedIOException failure =
        new UncheckedIOException(new IOException("entry " + index + " of the log is damaged"));
    onDamage.accept(failure);
    return failure;
  }

  @Deprecated
  @Override
  public long getTerm(long index) {
    return term(index);
  }

  private long knownTerm(long index) {
    return index >= log.firstIndex() ? lastTerm.of(index) : 0;
  }

  StateMachine.LogEntries durableEntries() {
    return new StateMachine.LogEntries() {
      @Override
      public boolean has(long index, long term) {
        return index <= log.lastIndex() && term(index) == term;
      }

      @Override
      public long firstIndex() {
        return log.firstIndex();
      }
    };
  }

  /** The term of an entry; 0 if the log does not have it. */
  long term(long index) {
    long known = knownTerm(index);
    if (known > 0) {
      return known;
    }
    LogEntry entry = getEntry(index);
    return entry == null ? 0 : entry.getId().getTerm();
  }

  @Override
  public boolean appendEntry(LogEntry entry) {
    return appendEntries(List.of(entry)) == 1;
  }

  @Override
  public int appendEntries(List<LogEntry> entries) {
    if (entries.isEmpty()) {
      return 0;
    }
    long from = entries.get(0).getId().getIndex();
    if (from != log.lastIndex() + 1) {
      LOG.error("append at {} to a log that ends at {}", from, log.lastIndex());
      return 0;
    }
    List<GroupLog.Entry> sealed = new ArrayList<>(entries.size());
    ConfigurationEntry changed = null;
    for (LogEntry entry : entries) {
      boolean isConfiguration = entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION;
      if (isConfiguration) {
        changed = configuration(entry);
      }
      sealed.add(new GroupLog.Entry(SealedEntries.seal(entry), isConfiguration));
    }
    if (!votes.sync() || !log.append(sealed)) {
      return 0;
    }
    for (LogEntry entry : entries) {
      recent.add(entry);
      lastTerm.add(entry.getId());
    }
    if (changed != null) {
      configuration = changed;
    }
    return entries.size();
  }

  @Override
  public boolean truncatePrefix(long firstIndexKept) {
    if (firstIndexKept > log.lastIndex() + 1) {
      configuration = null; // An installed snapshot skips entries, which may have changed it.
    }
    return votes.sync() && log.truncatePrefix(firstIndexKept);
  }

  @Override
  public boolean truncateSuffix(long lastIndexKept) {
    if (lastIndexKept < log.lastIndex()) {
      recent.clear();
      lastTerm.clear();
    }
    boolean isTruncated = votes.sync() && log.truncateSuffix(lastIndexKept);
    ConfigurationEntry newest = configuration;
    if (isTruncated && newest != null && newest.getId().getIndex() > lastIndexKept) {
      // An uncommitted change of the members is gone, so the configuration before it is current.
      List<Long> indexes = log.configurations();
      LogEntry former = indexes.isEmpty() ? null : getEntry(indexes.get(indexes.size() - 1));
      configuration = former == null ? null : configuration(former);
    }
    return isTruncated;
  }

  /**
   * Leaves the log empty. JRaft's own storage keeps the entry at {@code nextLogIndex}, or writes an
   * empty one of term 0, because it can't persist the next index of an empty log. A last entry of
   * an old term would make this replica's log look older than its snapshot, and let it vote for a
   * candidate that lacks committed entries.
   */
  @Override
  public boolean reset(long nextLogIndex) {
    recent.clear();
    lastTerm.clear();
    configuration = null;
    return votes.sync() && log.reset(nextLogIndex);
  }
}
