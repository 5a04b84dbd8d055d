package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the {@link JoinPosition} of a replica that has neither members nor entries. A leader
 * probes at the end of its log before it sends older entries or a snapshot, so its first request
 * names the position. Thread-safe.
 */
final class JoinPositionWriter {
  private static final Logger LOG = LoggerFactory.getLogger(JoinPositionWriter.class);

  private final NodeImpl node;
  private final Lock readLock;
  private final JoinPosition joined;
  private final AtomicBoolean isStoring = new AtomicBoolean();
  private volatile boolean hasJoined;

  JoinPositionWriter(NodeImpl node, Lock readLock, JoinPosition joined) {
    this.node = node;
    this.readLock = readLock;
    this.joined = joined;
  }

  /**
   * Returns whether the replica may handle a request. If its position must be stored first, another
   * thread starts to write it, because the caller is an event loop.
   */
  boolean admits(AppendEntriesRequest request) {
    if (hasJoined) {
      return true;
    }
    if (isStoring.get()) {
      return false;
    }
    LogId position = new LogId(request.getPrevLogIndex(), request.getPrevLogTerm());
    if (!isEmpty() || !joined.isBefore(position)) {
      return true;
    }
    if (isStoring.compareAndSet(false, true)) {
      try {
        ReplicationExecutor.threads().execute(() -> store(position));
      } catch (RejectedExecutionException e) {
        isStoring.set(false);
        LOG.warn("group {}: no thread can store its join position", node.getGroupId(), e);
      }
    }
    return false;
  }

  private boolean isEmpty() {
    readLock.lock();
    try {
      if (!node.getNodeState().isActive()) {
        return false;
      }
      hasJoined =
          !PrivateField.CONFIGURATION.of(node).isEmpty()
              || PrivateField.LOG.of(node).getLastLogIndex() > 0;
      return !hasJoined;
    } finally {
      readLock.unlock();
    }
  }

  private void store(LogId position) {
    try {
      joined.raiseTo(position);
    } catch (IOException e) {
      LOG.warn("group {}: can't store its join position: {}", node.getGroupId(), e.toString());
    } finally {
      isStoring.set(false);
    }
  }
}
