package io.quorate.storage.data.apply.write;

import io.quorate.storage.data.apply.state.RequestRow;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks where one tenant's rows have keys or values in their responses, so that an erasure does
 * not read the other rows. It counts them in short ranges of rows. On the apply thread.
 */
final class RowsWithReads {
  private static final int RANGE_REQUESTS = 2_048;

  /** Reading a row costs about as much as reading this many of its requests. */
  private static final int MIN_ROW_REQUESTS = 16;

  private static final Comparator<RequestRow.Key> OLDEST_FIRST =
      Comparator.comparingLong(RequestRow.Key::index).thenComparingInt(RequestRow.Key::part);

  /** The number of rows with reads in each range, by its first key. No number is zero. */
  private final TreeMap<RequestRow.Key, Integer> ranges = new TreeMap<>(OLDEST_FIRST);

  /** How many more requests belong to the newest range. */
  private int room;

  /** Counts the tenant's newest row. */
  void added(RequestRow row) {
    if (row.hasReads()) {
      if (room > 0) {
        ranges.merge(ranges.lastKey(), 1, Integer::sum);
      } else {
        ranges.put(row.key(), 1);
        room = RANGE_REQUESTS;
      }
    }
    room = Math.max(0, room - Math.max(MIN_ROW_REQUESTS, row.requests().size()));
  }

  /** Records that a row that had reads has lost them, or was deleted. */
  void removed(RequestRow.Key key) {
    Map.Entry<RequestRow.Key, Integer> range = Objects.requireNonNull(ranges.floorEntry(key));
    if (range.getValue() > 1) {
      ranges.put(range.getKey(), range.getValue() - 1);
      return;
    }
    if (range.getKey().equals(ranges.lastKey())) {
      room = 0;
    }
    ranges.remove(range.getKey());
  }

  /**
   * Returns the key from which to search for a row with reads, or null if no row has any.
   *
   * @param from no row before this key has reads
   */
  RequestRow.@Nullable Key searchStart(RequestRow.Key from) {
    if (ranges.isEmpty()) {
      return null;
    }
    return from.isBefore(ranges.firstKey()) ? ranges.firstKey() : from;
  }
}
