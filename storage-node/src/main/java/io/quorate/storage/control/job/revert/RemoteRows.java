package io.quorate.storage.control.job.revert;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.RevertRead;
import io.quorate.internal.v1.RevertRows;
import io.quorate.storage.background.backup.rows.StateMerge;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.Version;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a shard at a past revision, read page by page from the group that had it. Their
 * versions have only what a revert compares. Blocks; not thread-safe.
 */
final class RemoteRows implements StateMerge.SortedRows {
  private static final ByteString ZERO_BYTE = ByteString.copyFrom(new byte[1]);

  private final RevertHistory.Remote remote;
  private final int tenantId;
  private final LongSupplier nowMs;
  private final RevertRead.Builder read;
  private RevertRows page = RevertRows.newBuilder().setMore(true).build();
  private int next;

  RemoteRows(RevertHistory.Remote remote, int tenantId, RevertRead read, LongSupplier nowMs) {
    this.nowMs = nowMs;
    this.remote = remote;
    this.tenantId = tenantId;
    this.read = read.toBuilder();
  }

  @Override
  public @Nullable KeyVersion next() {
    if (next == page.getRowsCount() && page.getMore()) {
      if (next > 0) {
        read.getRangeBuilder().setStart(page.getRows(next - 1).getKey().concat(ZERO_BYTE));
      }
      page = remote.read(read.build());
      next = 0;
    }
    if (next == page.getRowsCount()) {
      return null;
    }
    RevertRows.Row row = page.getRows(next++);
    return new KeyVersion(
        StoreKeys.of(tenantId, read.getShard(), row.getKey().toByteArray()),
        new Version(
            row.getModRevision(),
            row.getModRevision(),
            row.getAbsent() ? 0 : 1,
            localTime(row.getExpiresAtMs()),
            row.getLeaseId(),
            row.getValue().toByteArray()));
  }

  /** Each group has its own time. The deadlines of placeholders stay as they are. */
  private long localTime(long ms) {
    return ms <= 1 || ms == Long.MAX_VALUE || page.getNowMs() == 0
        ? ms
        : Math.max(1, ms - page.getNowMs() + nowMs.getAsLong());
  }
}
