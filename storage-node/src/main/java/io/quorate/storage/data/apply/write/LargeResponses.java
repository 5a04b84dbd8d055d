package io.quorate.storage.data.apply.write;

import io.quorate.storage.data.apply.state.RequestRow;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the size of one tenant's large responses, and where the oldest of them is. It keeps ranges
 * of rows, so that its memory does not grow with each row, and a search does not read through a
 * million rows without such responses. On the apply thread.
 */
final class LargeResponses {
  private static final int RANGE_ROWS = 256;

  /** Every row with a large response is in one of these ranges, which ascend. */
  private final ArrayDeque<Range> ranges = new ArrayDeque<>(0);

  private int rowsSinceRangeBegan;
  private long bytes;

  private static final class Range {
    RequestRow.Key first;
    RequestRow.Key last;

    Range(RequestRow.Key only) {
      this.first = only;
      this.last = only;
    }
  }

  long bytes() {
    return bytes;
  }

  /** Counts the tenant's newest row. */
  void added(RequestRow row) {
    int large = row.largeBytes();
    bytes += large;
    rowsSinceRangeBegan = Math.min(RANGE_ROWS, rowsSinceRangeBegan + 1);
    if (large == 0) {
      return;
    }
    if (ranges.isEmpty() || rowsSinceRangeBegan == RANGE_ROWS) {
      ranges.add(new Range(row.key()));
      rowsSinceRangeBegan = 0;
    } else {
      ranges.getLast().last = row.key();
    }
  }

  /** Counts large responses that were dropped or have expired. */
  void removed(long removedBytes) {
    bytes -= removedBytes;
  }

  /** No row before this key has a large response; null if no row has one. */
  RequestRow.@Nullable Key searchStart() {
    return ranges.isEmpty() ? null : ranges.getFirst().first;
  }

  /** Records that neither this row nor an older one has a large response any more. */
  void passed(RequestRow.Key key) {
    Range oldest = ranges.peekFirst();
    if (oldest != null && oldest.last.equals(key)) {
      ranges.removeFirst();
    } else if (oldest != null && !key.isBefore(oldest.first)) {
      oldest.first = new RequestRow.Key(key.tenantId(), key.index(), key.part() + 1);
    }
  }
}
