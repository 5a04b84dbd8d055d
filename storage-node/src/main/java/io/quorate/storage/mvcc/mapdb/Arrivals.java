package io.quorate.storage.mvcc.mapdb;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The record offsets of a history log in append order, so that watchers find recent changes without
 * scanning the whole log.
 *
 * <p>One thread adds and clears, any number read, without locks: an offset is written before the
 * count that makes it visible, and a full array is replaced by a longer copy.
 */
final class Arrivals {
  private static final int FIRST_ROOM = 256;

  private final HistoryLog log;
  private volatile int @Nullable [] offsets = new int[FIRST_ROOM];
  private volatile int count;
  private long newest = Long.MIN_VALUE;

  Arrivals(HistoryLog log) {
    this.log = log;
  }

  /**
   * Adds an appended record. An out-of-order revision, as when a snapshot is loaded by key,
   * disables this index.
   */
  void add(int offset, long supersededBy) {
    int @Nullable [] array = offsets;
    if (array == null) {
      return;
    }
    if (supersededBy < newest) {
      clear();
      return;
    }
    newest = supersededBy;
    int at = count;
    if (at == array.length) {
      array = Arrays.copyOf(array, 2 * at);
      offsets = array;
    }
    array[at] = offset;
    count = at + 1;
  }

  /** Frees the memory; readers must then scan all records. */
  void clear() {
    offsets = null;
  }

  /** The records that were superseded after a revision; null when this index was cleared. */
  int @Nullable [] after(long revision) {
    int visible = count;
    int @Nullable [] array = offsets;
    if (array == null) {
      return null;
    }
    int low = 0;
    int high = visible;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (log.supersededBy(array[middle]) > revision) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return Arrays.copyOfRange(array, low, visible);
  }
}
