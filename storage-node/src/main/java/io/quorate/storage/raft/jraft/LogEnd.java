package io.quorate.storage.raft.jraft;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.quorate.storage.raft.log.SharedLog;

/**
 * The last log term and index of a replica that is not open. Of two replicas, the one with the
 * higher term is more up to date; with equal terms, the one with the higher index.
 */
public record LogEnd(long term, long index) {

  public static LogEnd of(SharedLog log, String groupId) {
    JRaftProcess.prepare();
    JRaftLogStorage storage = new JRaftLogStorage(log.openGroup(groupId));
    LogEntry last = storage.getEntry(storage.getLastLogIndex());
    return last == null
        ? new LogEnd(0, 0)
        : new LogEnd(last.getId().getTerm(), last.getId().getIndex());
  }
}
