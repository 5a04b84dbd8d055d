package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.LeaseKey;
import io.quorate.proto.op.LeaseState;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Serves lease reads from one view. A lease that is ending, or belongs to another tenant, is
 * reported as not found.
 *
 * @param nowMs the group's time
 * @param findsEnding whether a read of one lease finds only one that is ending instead
 */
record LeaseReader(StateView view, long nowMs, int maxBytes, boolean findsEnding) {
  private static final ScanBudget RECORDS = new ScanBudget(256, 1 << 20, false, false);

  ReadResult read(ReadOperation.OfLeases operation) {
    return operation instanceof ReadOperation.Lease lease
        ? lease(lease)
        : leases((ReadOperation.Leases) operation);
  }

  private ReadResult lease(ReadOperation.Lease operation) {
    byte[] storeKey = LeaseRow.storeKey(operation.tenantId(), operation.leaseId());
    Version version = view.get(storeKey, view.position().revision());
    LeaseRow lease = version == null ? null : LeaseRow.read(storeKey, version.value());
    if (lease == null || lease.isDraining() != findsEnding) {
      return new ReadResult.Refused(
          ErrorCode.LEASE_NOT_FOUND, "there is no lease " + operation.leaseId());
    }
    int limit = Math.min(operation.keys(), Limits.MAX_LEASE_PAGE);
    List<LeaseKey> keys = new ArrayList<>();
    boolean more = false;
    if (limit > 0) {
      byte[] first = LeaseRow.keyRowsAfter(lease.tenantId(), lease.leaseId(), operation.after());
      List<KeyVersion> rows = new ArrayList<>();
      for (MvccStore.KeyRange range : lease.keyRows(view.ownership())) {
        byte[] start = Arrays.compareUnsigned(first, range.start()) > 0 ? first : range.start();
        if (!more && Arrays.compareUnsigned(start, range.end()) < 0) {
          rows.addAll(
              view.scan(
                  start,
                  range.end(),
                  view.position().revision(),
                  new ScanBudget(limit - rows.size(), maxBytes, true, false)));
          // A page cut off by the byte limit may be the last one; the next page is then empty.
          more = !rows.isEmpty() && (rows.size() == limit || bytes(rows) >= maxBytes);
        }
      }
      rows.forEach(row -> keys.add(LeaseRow.keyOf(row.key())));
    }
    return new ReadResult.LeaseFound(state(lease), keys, more);
  }

  private ReadResult leases(ReadOperation.Leases operation) {
    int limit = Math.max(1, Math.min(operation.limit(), Limits.MAX_LEASE_PAGE));
    long first = operation.afterLeaseId() == Long.MAX_VALUE ? -1 : operation.afterLeaseId() + 1;
    if (first < 0) {
      return new ReadResult.LeasePage(List.of(), false);
    }
    List<LeaseState> leases = new ArrayList<>();
    byte[] start = LeaseRow.storeKey(operation.tenantId(), first);
    byte[] end = LeaseRow.endOf(operation.tenantId());
    ShardCursor cursor = new ShardCursor(view, view.position().revision(), start, end, RECORDS);
    for (KeyVersion row = cursor.peek(); row != null; row = cursor.peek()) {
      LeaseRow lease = LeaseRow.read(row.key(), row.version().value());
      if (!lease.isDraining() && leases.size() == limit) {
        return new ReadResult.LeasePage(leases, true);
      } else if (!lease.isDraining()) {
        leases.add(state(lease));
      }
      cursor.advance();
    }
    return new ReadResult.LeasePage(leases, false);
  }

  private LeaseState state(LeaseRow lease) {
    return new LeaseState(lease.leaseId(), lease.ttlMs(), Math.max(0, lease.expiresAtMs() - nowMs));
  }

  private static long bytes(List<KeyVersion> rows) {
    return rows.stream().mapToLong(row -> row.key().length).sum();
  }
}
