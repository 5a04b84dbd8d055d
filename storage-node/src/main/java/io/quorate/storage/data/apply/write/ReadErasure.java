package io.quorate.storage.data.apply.write;

import io.quorate.storage.data.apply.state.RequestRow;
import io.quorate.storage.data.apply.state.RequestRow.AppliedRequest;
import io.quorate.storage.data.apply.write.RequestRows.TenantQueue;

/**
 * One step of an erasure in the {@link DeduplicationTable}: it replaces the oldest responses that
 * have keys or values by {@code OUTCOME_UNKNOWN}. Only the replaced rows count toward its limit, so
 * all replicas stop at the same row, and the next step needs no cursor. On the apply thread.
 */
final class ReadErasure {
  /** A smaller row counts as this many bytes, which limits the rows of a step. */
  private static final int MIN_ROW_BYTES = 4 << 10;

  private final RequestRows rows;
  private final long revision;
  private long remainingBytes;

  ReadErasure(RequestRows rows, long mostBytes, long revision) {
    this.rows = rows;
    this.remainingBytes = mostBytes;
    this.revision = revision;
  }

  /** Erases a tenant's responses up to a group time, and returns whether none of them is left. */
  boolean forget(int tenantId, long upToMs) {
    return forgetInQueue(tenantId, upToMs)
        && forgetInQueue(DeduplicationTable.importedOf(tenantId), upToMs);
  }

  private boolean forgetInQueue(int tenantId, long upToMs) {
    TenantQueue queue = rows.of(tenantId);
    if (queue == null) {
      return true;
    }
    RequestRow.Key next = queue.reads.searchStart(queue.oldest.key());
    while (next != null) {
      RequestRow row = rows.firstFrom(next);
      if (row.stampMs() > upToMs) {
        break;
      }
      if (row.hasReads()) {
        if (remainingBytes <= 0) {
          return false;
        }
        remainingBytes -= Math.max(MIN_ROW_BYTES, row.bytes());
        rows.replace(row, row.withoutOutcomes(AppliedRequest::hasReads), revision);
      }
      RequestRow.Key key = row.key();
      next = queue.reads.searchStart(new RequestRow.Key(tenantId, key.index(), key.part() + 1));
    }
    return true;
  }
}
