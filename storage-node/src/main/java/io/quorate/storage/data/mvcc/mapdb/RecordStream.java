package io.quorate.storage.data.mvcc.mapdb;

import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** History records in some order, read one at a time. Not thread-safe. */
interface RecordStream {
  /** The next record; null at the end, after which the stream must not be used. */
  @Nullable HistoryRecord next();

  static RecordStream of(List<HistoryRecord> records) {
    Iterator<HistoryRecord> left = records.iterator();
    return () -> left.hasNext() ? left.next() : null;
  }
}
