package io.quorate.storage.data.group;

import io.quorate.proto.op.Entry;
import io.quorate.proto.op.ReadOperation.Scan;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Merges the ranges of several shards in key order, within budgets of rows, bytes and time.
 *
 * <p>Each shard is fetched in chunks of about its share of the rows, so that a page costs about its
 * own size, not that times the number of shards. A scan always makes progress: its first row is
 * returned regardless of the budgets. Not thread-safe.
 *
 * @param revision a readable revision
 * @param nowMs the group's time
 * @param maxBytes the reply's byte budget; the scan's own limit applies too, if it has one
 * @param unreturned receives the work that the page does not show
 */
record ScanMerge(
    StateView view,
    Scan scan,
    long revision,
    long nowMs,
    int maxBytes,
    long timeBudgetMs,
    GroupClock clock,
    LongConsumer unreturned) {
  /** Above this many shards, values are read per returned row instead of buffered per shard. */
  static final int MAX_SHARDS_WITH_VALUES = 64;

  private static final int ROWS_PER_TIME_CHECK = 16;
  private static final int MIN_CHUNK_BYTES = 64 << 10;

  ScanMerge {
    maxBytes = scan.maxBytes() == 0 ? maxBytes : Math.min(scan.maxBytes(), maxBytes);
  }

  ReadResult.Page page() {
    long startedNanos = clock.nanoTime();
    PriorityQueue<ShardCursor> cursors = open();
    List<Entry> entries = new ArrayList<>(Math.min(scan.limit(), 128));
    long bytes = 0;
    boolean more = false;
    while (!cursors.isEmpty()) {
      ShardCursor cursor = cursors.remove();
      KeyVersion row = cursor.peek();
      if (row == null) {
        throw new IllegalStateException("a cursor at its end was kept");
      }
      Entry entry = entryOf(row);
      entries.add(entry);
      bytes += entry.bytes();
      cursor.advance();
      if (isFull(entries.size(), bytes, startedNanos)) {
        more = !cursors.isEmpty() || cursor.hasRow();
        break;
      }
      cursor.limitTo(scan.limit() - entries.size(), (int) (maxBytes - bytes));
      if (cursor.peek() != null) {
        cursors.add(cursor);
      }
    }
    return new ReadResult.Page(revision, more, entries);
  }

  private boolean hasLateValues() {
    return !scan.keysOnly() && scan.shards().length > MAX_SHARDS_WITH_VALUES;
  }

  private boolean isFull(int rows, long bytes, long startedNanos) {
    return rows >= scan.limit()
        || bytes >= maxBytes
        || (rows % ROWS_PER_TIME_CHECK == 0
            && clock.nanoTime() - startedNanos > TimeUnit.MILLISECONDS.toNanos(timeBudgetMs));
  }

  private PriorityQueue<ShardCursor> open() {
    Comparator<ShardCursor> order = ShardCursor::compare;
    PriorityQueue<ShardCursor> cursors =
        new PriorityQueue<>(
            Math.max(1, scan.shards().length), scan.reverse() ? order.reversed() : order);
    ScanBudget chunk = chunk();
    for (int shard : scan.shards()) {
      byte[] start = StoreKeys.of(scan.tenantId(), shard, scan.start());
      byte[] end = StoreKeys.endOf(scan.tenantId(), shard, scan.end());
      ShardCursor cursor = new ShardCursor(view, revision, start, end, chunk);
      if (cursor.peek() != null) {
        cursors.add(cursor);
      }
    }
    return cursors;
  }

  /** A quarter more than a shard's share, since hashing does not spread keys evenly. */
  private ScanBudget chunk() {
    int shards = scan.shards().length;
    int rows =
        shards == 1 ? scan.limit() : Math.min(scan.limit(), scan.limit() * 5 / (shards * 4) + 4);
    int bytes = shards == 1 ? maxBytes : Math.max(MIN_CHUNK_BYTES, maxBytes / shards * 5 / 4);
    return new ScanBudget(
        rows, bytes, scan.keysOnly() || hasLateValues(), scan.reverse(), unreturned);
  }

  private Entry entryOf(KeyVersion row) {
    Version version = hasLateValues() ? view.get(row.key(), revision) : row.version();
    if (version == null) {
      throw new IllegalStateException("a key of a scan is absent at the scan's revision");
    }
    if (scan.listsPurged() && version.isPurged()) {
      return version.entry(StoreKeys.keyOf(row.key()), nowMs);
    }
    return view.entry(scan.tenantId(), StoreKeys.keyOf(row.key()), version, nowMs);
  }
}
