package io.quorate.storage.background.cut;

import io.quorate.internal.v1.TxnRecord;
import io.quorate.storage.data.apply.state.OpenTransactions;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The commit records that have outlasted a pause of commits. A tenant is stuck while such a record
 * is its oldest, and further pauses don't wait for it. Safety does not depend on this: no cut is
 * valid for a tenant with any record. It has at most one entry for each tenant. Thread-safe.
 */
final class StuckCommits {
  private record Mark(String groupId, long recordId, long sinceNanos) {}

  private final Map<Integer, Mark> marks = new HashMap<>();

  /** Marks the oldest records of some tenants, and evicts the group's records that have ended. */
  synchronized void mark(String groupId, OpenTransactions open, Map<Integer, TxnRecord> oldest) {
    marks
        .entrySet()
        .removeIf(mark ->
            mark.getValue().groupId().equals(groupId)
                && open.committing(mark.getKey()).findAny().isEmpty());
    oldest.forEach((tenantId, record) ->
        marks.merge(
            tenantId,
            new Mark(groupId, record.getId(), System.nanoTime()),
            (known, next) -> known.recordId() == next.recordId() ? known : next));
  }

  /** The tenants whose oldest record is marked, with the milliseconds since then. */
  synchronized Map<Integer, Long> among(Map<Integer, TxnRecord> oldest) {
    Map<Integer, Long> stuckMs = new HashMap<>();
    oldest.forEach((tenantId, record) -> {
      Mark mark = marks.get(tenantId);
      if (mark != null && mark.recordId() == record.getId()) {
        stuckMs.put(tenantId, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - mark.sinceNanos()));
      }
    });
    return stuckMs;
  }
}
