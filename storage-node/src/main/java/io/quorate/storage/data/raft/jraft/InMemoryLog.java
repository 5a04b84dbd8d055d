package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.SegmentList;
import io.quorate.storage.platform.memory.MemoryAccount;
import java.lang.reflect.Method;
import java.util.concurrent.locks.Lock;

/**
 * Charges the entries in JRaft's memory to the node's budget. JRaft keeps an entry until it is both
 * stored and applied, and only has a fixed limit for each group.
 *
 * <p>A follower without memory rejects entries as busy, and its leader resends them after a
 * heartbeat interval. That alone could deadlock: the entries in memory may be uncommitted, and need
 * later entries to commit. So {@link #evictIfStalled} drops them from memory once they are stored.
 *
 * <p>JRaft has no API for either, so this class uses reflection; a test checks it against the JRaft
 * version in use. Thread-safe.
 */
final class InMemoryLog implements AutoCloseable {
  /**
   * Beside a follower's entry there is first its message, and later its decoded commands. A leader
   * has charged its other copies as writes.
   */
  private static final int FOLLOWER_COPIES = 2;

  /** A follower that holds more than this is behind with applying, so no quorum waits for it. */
  private static final long BACKLOG_BYTES = 8L << 20;

  private final NodeImpl node;
  private final MemoryAccount memory;
  private final JRaftLogStorage storage;
  private final ReplayLimit replay;
  private final Lock nodeLock;
  private final LogManager log;
  private final FSMCaller applier;
  private final SegmentList<?> entries;
  private volatile long appliedAtLastCheck = -1;

  /**
   * @param node must be initialized
   * @param nodeLock the lock under which the node appends entries
   */
  InMemoryLog(
      NodeImpl node,
      Lock nodeLock,
      JRaftLogStorage storage,
      MemoryAccount memory,
      ReplayLimit replay) {
    this.node = node;
    this.memory = memory;
    this.storage = storage;
    this.replay = replay;
    this.nodeLock = nodeLock;
    this.log = PrivateField.LOG.of(node);
    this.applier = PrivateField.APPLIER.of(node);
    this.entries = PrivateField.ENTRIES_IN_MEMORY.of((LogManagerImpl) log);
    applier.addLastAppliedLogIndexListener(index -> measure());
  }

  /** Whether a follower has memory for the entries of a request. Heartbeats need none. */
  boolean admits(AppendEntriesRequest request) {
    int bytes = request.getData().size();
    boolean isAwaited =
        request.getPrevLogIndex() + request.getEntriesCount() > request.getCommittedIndex()
            && memory.heldBytes() <= BACKLOG_BYTES;
    return bytes == 0 || memory.admits((long) FOLLOWER_COPIES * bytes, isAwaited);
  }

  /** Updates the account, after entries were added or removed. */
  void measure() {
    memory.resize((node.isLeader(false) ? 1 : FOLLOWER_COPIES) * entries.estimatedBytes());
  }

  /** Evicts the entries if all are stored, and none was committed since the previous call. */
  void evictIfStalled() {
    measure();
    long applied = applier.getLastAppliedIndex();
    boolean isStalled = applied == appliedAtLastCheck && applier.getLastCommittedIndex() <= applied;
    appliedAtLastCheck = applied;
    if (!isStalled || memory.heldBytes() <= MemoryAccount.GUARANTEED_BYTES) {
      return;
    }
    long lastIndex = storage.getLastLogIndex();
    LogId lastStored = new LogId(lastIndex, storage.term(lastIndex));
    nodeLock.lock();
    try {
      // Two logs with the same last index and term have the same entries.
      if (lastStored.equals(log.getLastLogId(false))) {
        replay.evictedUpTo(lastIndex);
        evictUpTo(lastStored);
      }
    } finally {
      nodeLock.unlock();
    }
    measure();
  }

  private void evictUpTo(LogId id) {
    try {
      Method clear = LogManagerImpl.class.getDeclaredMethod("clearMemoryLogs", LogId.class);
      clear.setAccessible(true);
      clear.invoke(log, id);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of JRaft can't evict entries", e);
    }
  }

  @Override
  public void close() {
    memory.close();
  }
}
