package io.quorate.storage.data.mvcc.mapdb;

import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Merges streams of history records that have the same order, with one record per stream in memory.
 * Not thread-safe.
 */
final class HistoryCursor implements RecordStream {
  private record Head(HistoryRecord record, RecordStream rest) {}

  private final PriorityQueue<Head> heads;

  HistoryCursor(Comparator<HistoryRecord> order) {
    this.heads = new PriorityQueue<>((left, right) -> order.compare(left.record, right.record));
  }

  void add(RecordStream stream) {
    HistoryRecord first = stream.next();
    if (first != null) {
      heads.add(new Head(first, stream));
    }
  }

  /** The record that {@link #next} would return. */
  @Nullable HistoryRecord peek() {
    Head head = heads.peek();
    return head == null ? null : head.record;
  }

  @Override
  public @Nullable HistoryRecord next() {
    Head head = heads.poll();
    if (head == null) {
      return null;
    }
    add(head.rest);
    return head.record;
  }
}
