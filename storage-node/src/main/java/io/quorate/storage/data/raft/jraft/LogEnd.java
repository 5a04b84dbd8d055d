package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.quorate.storage.data.raft.log.SharedLog;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The last log term and index of a replica that is not open. Of two replicas, the one with the
 * higher term is more up to date; with equal terms, the one with the higher index.
 */
public record LogEnd(long term, long index) {

  /**
   * Reads the last entry, or the newest snapshot if that is ahead, as after its installation.
   *
   * @param directory the replica's directory
   */
  public static LogEnd of(SharedLog log, String groupId, Path directory) throws IOException {
    JRaftProcess.prepare();
    JRaftLogStorage storage = new JRaftLogStorage(log.openGroup(groupId));
    LogEntry last = storage.getEntry(storage.getLastLogIndex());
    Path snapshots = new SnapshotBase(groupId, directory).snapshots();
    long newest = SnapshotDirectories.newestIndex(snapshots);
    SnapshotMeta sealed = SnapshotSeal.read(SnapshotDirectories.of(snapshots, newest));
    if (sealed != null && sealed.getLastIncludedIndex() > storage.getLastLogIndex()) {
      return new LogEnd(sealed.getLastIncludedTerm(), sealed.getLastIncludedIndex());
    }
    return last == null
        ? new LogEnd(0, 0)
        : new LogEnd(last.getId().getTerm(), last.getId().getIndex());
  }
}
