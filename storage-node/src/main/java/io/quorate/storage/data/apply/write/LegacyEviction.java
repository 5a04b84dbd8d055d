package io.quorate.storage.data.apply.write;

import io.quorate.proto.op.Limits;
import io.quorate.storage.data.apply.write.RequestRows.Header;
import io.quorate.storage.data.apply.write.RequestRows.TenantQueue;

/**
 * Evicts rows of the {@link DeduplicationTable} exactly as replicas below the format level {@code
 * OPERATIONS} do, for mixed clusters and for the replay of their logs. Above the capacity, the
 * tenant with the most bytes loses its oldest row, ids included.
 *
 * <p>Rows expire by a time of their own, which advances by at most a second from one entry with
 * requests to the next. On the apply thread.
 */
record LegacyEviction(RequestRows rows, int capacityBytes) {
  private static final long MAX_STEP_MS = 1_000;

  /** The time of the rows that an entry is about to write. */
  long steadyMs(long stampMs) {
    Header before = rows.newest();
    return before == null
        ? 0
        : before.steadyMs() + Math.min(MAX_STEP_MS, stampMs - before.stampMs());
  }

  void expire(int mostRows, long steadyMs, long revision) {
    for (int i = 0; i < mostRows; i++) {
      TenantQueue queue = rows.oldestQueue();
      if (queue == null || queue.oldest.steadyMs() + Limits.DEDUPLICATION_RETENTION_MS > steadyMs) {
        return;
      }
      var _ = rows.removeOldest(queue, revision);
    }
  }

  /** The rows of the entry with this log index stay. */
  void evict(long index, long revision) {
    while (rows.bytes() > capacityBytes) {
      TenantQueue largest = rows.largestQueue();
      if (largest.oldest.key().index() == index) {
        return;
      }
      var _ = rows.removeOldest(largest, revision);
    }
  }
}
