package io.quorate.storage.data.replica;

import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.platform.config.NodeConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Triggers snapshots by number of log entries and by age. The replica itself triggers those by size
 * of the log. An operator has configured these, so the archive keeps them like requested ones. For
 * one thread.
 */
public final class SnapshotSchedule {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSchedule.class);

  /** Delay before a failed snapshot is retried. */
  private static final long RETRY_MS = 60_000;

  private final Supplier<NodeConfig.Raft> config;
  private final SnapshotArchives archives;
  private final Map<String, LastSnapshot> groups = new HashMap<>();

  /** A replica's newest snapshot index, when it was first seen, and when the last attempt began. */
  private record LastSnapshot(long index, long sinceMs, long attemptedMs) {}

  public SnapshotSchedule(Supplier<NodeConfig.Raft> config, SnapshotArchives archives) {
    this.config = config;
    this.archives = archives;
  }

  public void tick(RaftReplica replica, long nowMs) {
    if (config.get().snapshotEntries() == 0 && config.get().snapshotIntervalMs() == 0) {
      return;
    }
    RaftReplica.Status status = replica.status();
    String groupId = replica.groupId();
    if (!replica.isLogNeededByFollower()
        && isDue(groupId, status.snapshotIndex(), status.appliedIndex(), nowMs)) {
      var _ =
          archives
              .create(replica)
              .whenComplete((done, error) -> {
                if (error != null) {
                  LOG.warn("scheduled snapshot failed group={}", groupId, error);
                }
              });
    }
  }

  /** Whether a snapshot is due now; if so, records the attempt. */
  boolean isDue(String groupId, long snapshotIndex, long appliedIndex, long nowMs) {
    LastSnapshot last = groups.get(groupId);
    // The waits begin again when the clock is set back.
    if (last == null
        || last.index != snapshotIndex
        || nowMs < Math.max(last.sinceMs, last.attemptedMs)) {
      last = new LastSnapshot(snapshotIndex, nowMs, nowMs - RETRY_MS);
    }
    long entries = appliedIndex - snapshotIndex;
    boolean isDue =
        nowMs - last.attemptedMs >= RETRY_MS
            && (isReached(entries, config.get().snapshotEntries())
                || (entries > 0
                    && isReached(nowMs - last.sinceMs, config.get().snapshotIntervalMs())));
    groups.put(groupId, isDue ? new LastSnapshot(last.index, last.sinceMs, nowMs) : last);
    return isDue;
  }

  private static boolean isReached(long value, long limit) {
    return limit > 0 && value >= limit;
  }
}
