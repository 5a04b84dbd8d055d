package io.quorate.storage.snapshot;

import io.quorate.storage.mvcc.MvccStore.KeyRange;
import io.quorate.storage.mvcc.MvccStores.Row;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Those of some ascending rows whose keys are in one of some ascending ranges. Not thread-safe. */
final class RowsInRanges implements Iterator<Row> {
  private final Iterator<Row> rows;
  private final List<KeyRange> ranges;

  /** The ranges before this one end at or below the last key that was read. */
  private int range;

  private @Nullable Row next;

  RowsInRanges(Iterator<Row> rows, List<KeyRange> ranges) {
    this.rows = rows;
    this.ranges = ranges;
  }

  @Override
  public boolean hasNext() {
    while (next == null && rows.hasNext()) {
      Row row = rows.next();
      next = isInRange(row.key()) ? row : null;
    }
    return next != null;
  }

  private boolean isInRange(byte[] key) {
    while (range < ranges.size() && Arrays.compareUnsigned(ranges.get(range).end(), key) <= 0) {
      range++;
    }
    return range < ranges.size() && Arrays.compareUnsigned(ranges.get(range).start(), key) <= 0;
  }

  @Override
  public Row next() {
    Row row = hasNext() ? next : null;
    if (row == null) {
      throw new NoSuchElementException();
    }
    next = null;
    return row;
  }
}
