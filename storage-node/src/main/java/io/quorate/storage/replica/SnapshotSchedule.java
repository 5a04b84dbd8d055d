package io.quorate.storage.replica;

import io.quorate.storage.config.NodeConfig;
import io.quorate.storage.raft.RaftReplica;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Triggers snapshots by number of log entries and by age. The replica itself triggers those by size
 * of the log. For one thread.
 */
public final class SnapshotSchedule {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSchedule.class);

  /** Delay before a failed snapshot is retried. */
  private static final long RETRY_MS = 60_000;

  private final NodeConfig.Raft rules;
  private final Map<String, Seen> groups = new HashMap<>();

  /** A replica's newest snapshot index, when it was first seen, and when the last attempt began. */
  private record Seen(long index, long sinceMs, long begunMs) {}

  public SnapshotSchedule(NodeConfig.Raft rules) {
    this.rules = rules;
  }

  public void tick(RaftReplica replica, long nowMs) {
    if (rules.snapshotEntries() == 0 && rules.snapshotIntervalMs() == 0) {
      return;
    }
    RaftReplica.Status status = replica.status();
    String groupId = replica.groupId();
    if (isDue(groupId, status.snapshotIndex(), status.appliedIndex(), nowMs)) {
      var unused =
          replica
              .snapshot()
              .whenComplete(
                  (done, error) -> {
                    if (error != null) {
                      LOG.warn("scheduled snapshot failed group={}", groupId, error);
                    }
                  });
    }
  }

  /** Whether a snapshot is due now; if so, records the attempt. */
  boolean isDue(String groupId, long snapshotIndex, long appliedIndex, long nowMs) {
    Seen seen = groups.get(groupId);
    if (seen == null || seen.index != snapshotIndex) {
      seen = new Seen(snapshotIndex, nowMs, nowMs - RETRY_MS);
    }
    long entries = appliedIndex - snapshotIndex;
    boolean isDue =
        nowMs - seen.begunMs >= RETRY_MS
            && (isReached(entries, rules.snapshotEntries())
                || (entries > 0 && isReached(nowMs - seen.sinceMs, rules.snapshotIntervalMs())));
    groups.put(groupId, isDue ? new Seen(seen.index, seen.sinceMs, nowMs) : seen);
    return isDue;
  }

  private static boolean isReached(long value, long limit) {
    return limit > 0 && value >= limit;
  }
}
