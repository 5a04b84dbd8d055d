package io.quorate.storage.data.mvcc.mapdb;

import java.util.Arrays;

/**
 * A stable sort of a generation's records into {@link HistoryRecord#KEY_ORDER}. Comparing two
 * records mostly misses the CPU's cache. So it sorts numbers that hold a few bytes of each key, the
 * most significant digit first, and uses the comparator only for the remaining ties.
 */
final class HistorySort {
  private static final int DIGIT_BYTES = 5;

  /** The rest of a positive number; far more than {@link ActiveIndex#MAX_RECORDS} needs. */
  private static final int INDEX_BITS = Long.SIZE - 1 - DIGIT_BYTES * Byte.SIZE;

  private static final int INDEX_MASK = (1 << INDEX_BITS) - 1;

  /** Ends the recursion for the versions of one key, and for long common prefixes. */
  private static final int MAX_PREFIX_BYTES = 40;

  private static final int MIN_RECORDS = 16;

  private HistorySort() {}

  static void byKey(HistoryRecord[] records) {
    sort(records, 0, records.length, 0);
  }

  /** Sorts a range of records whose keys, padded with zeros, share a prefix of this length. */
  private static void sort(HistoryRecord[] records, int from, int to, int prefixBytes) {
    int count = to - from;
    if (count < MIN_RECORDS || prefixBytes >= MAX_PREFIX_BYTES) {
      Arrays.sort(records, from, to, HistoryRecord.KEY_ORDER);
      return;
    }
    HistoryRecord[] unsorted = Arrays.copyOfRange(records, from, to);
    long[] order = new long[count];
    for (int i = 0; i < count; i++) {
      order[i] = (unsorted[i].keyDigit(prefixBytes, DIGIT_BYTES) << INDEX_BITS) | i;
    }
    Arrays.sort(order);
    int firstTie = 0;
    for (int i = 0; i < count; i++) {
      records[from + i] = unsorted[(int) (order[i] & INDEX_MASK)];
      if (i + 1 == count || (order[i + 1] >>> INDEX_BITS) != (order[i] >>> INDEX_BITS)) {
        sort(records, from + firstTie, from + i + 1, prefixBytes + DIGIT_BYTES);
        firstTie = i + 1;
      }
    }
  }
}
