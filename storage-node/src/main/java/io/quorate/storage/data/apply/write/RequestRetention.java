package io.quorate.storage.data.apply.write;

import io.quorate.proto.op.Limits;
import io.quorate.storage.data.apply.state.RequestRow;
import io.quorate.storage.data.apply.state.RequestRow.AppliedRequest;
import io.quorate.storage.data.apply.write.RequestRows.Header;
import io.quorate.storage.data.apply.write.RequestRows.TenantQueue;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the {@link DeduplicationTable} gives up a request or its response. A request stays
 * for ten minutes of group time, which never runs faster than real time. A tenant's large responses
 * have a size limit of their own, beyond which the oldest are dropped and their ids stay.
 *
 * <p>On the apply thread, except {@link #responseRetentionMs}.
 */
final class RequestRetention {
  /** The most {@link RequestRow#bytes} that one step deletes, besides its last row. */
  static final int STEP_BYTES = 4 << 20;

  /** An idle group deletes its rows this often. A busy one deletes them as it adds others. */
  private static final long SWEEP_MS = 10_000;

  private final RequestRows rows;
  private final int responseBytes;
  private volatile @Nullable Drop earliestDrop;

  /** A response was dropped at a group time, when it had this age. */
  private record Drop(long atMs, long ageMs) {}

  RequestRetention(RequestRows rows, int responseBytes) {
    this.rows = rows;
    this.responseBytes = responseBytes;
  }

  /** Whether a row has expired at a group time. */
  boolean hasExpired(long stampMs) {
    return expiryMs() <= stampMs;
  }

  private long expiryMs() {
    TenantQueue queue = rows.oldestQueue();
    return queue == null
        ? ExpirationIndex.NEVER
        : queue.oldest.stampMs() + Limits.DEDUPLICATION_RETENTION_MS;
  }

  /** The group time at which the leader is to propose an expiry. */
  long nextSweepMs() {
    long expiryMs = expiryMs();
    return expiryMs == ExpirationIndex.NEVER ? expiryMs : (expiryMs / SWEEP_MS + 2) * SWEEP_MS;
  }

  void expire(int mostRows, long stampMs, long revision) {
    long bytes = 0;
    for (int i = 0; i < mostRows && bytes < STEP_BYTES && hasExpired(stampMs); i++) {
      bytes += rows.removeOldest(Objects.requireNonNull(rows.oldestQueue()), revision);
    }
  }

  /**
   * Drops a tenant's oldest large responses until the rest is within the limit. Those of the newest
   * entry stay, because a key is written only once at a revision.
   */
  void limitResponses(TenantQueue queue, long revision) {
    Header current = queue.newest;
    while (queue.large.bytes() > responseBytes) {
      RequestRow row = rows.firstFrom(Objects.requireNonNull(queue.large.searchStart()));
      if (row.key().index() == current.key().index()) {
        return;
      }
      if (row.largeBytes() > 0) {
        rows.replace(row, row.withoutOutcomes(AppliedRequest::isLarge), revision);
        dropped(new Drop(current.stampMs(), current.stampMs() - row.stampMs()));
      }
      queue.large.passed(row.key());
    }
  }

  private void dropped(Drop drop) {
    Drop known = earliestDrop;
    if (known == null || drop.ageMs() <= known.ageMs() || !isRecent(known, drop.atMs())) {
      earliestDrop = drop;
    }
  }

  private static boolean isRecent(Drop drop, long nowMs) {
    return nowMs - drop.atMs() < Limits.DEDUPLICATION_RETENTION_MS;
  }

  /** The lowest age at which a response was recently dropped; ten minutes if none was. */
  long responseRetentionMs(long nowMs) {
    Drop drop = earliestDrop;
    return drop != null && isRecent(drop, nowMs) ? drop.ageMs() : Limits.DEDUPLICATION_RETENTION_MS;
  }
}
