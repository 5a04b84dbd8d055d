package io.quorate.storage.data.mvcc.mapdb;

import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Searches the positions {@code from} to {@code to} (exclusive) of an index whose records are in
 * {@link HistoryRecord#KEY_ORDER}. For one thread.
 *
 * @param offsets maps a position to the offset of its record
 */
record SortedRun(HistoryLog log, IntUnaryOperator offsets, int from, int to) {
  /** After so many unwanted versions of one key, a binary search skips the others. */
  private static final int MISSES_BEFORE_SEEK = 8;

  HistoryRecord at(int position) {
    return log.record(offsets.applyAsInt(position));
  }

  /** The position of the first record whose key is not below a key. */
  int seek(byte[] key) {
    if (from == to || at(from).compareKey(key) >= 0) {
      return from;
    }
    return at(to - 1).compareKey(key) < 0 ? to : seek(key, Long.MAX_VALUE, from + 1);
  }

  /** Skips lower keys, and the records of a key that were superseded after a revision. */
  private int seek(byte[] key, long revision, int first) {
    int low = first;
    int high = to;
    while (low < high) {
      int middle = (low + high) >>> 1;
      HistoryRecord record = at(middle);
      int order = record.compareKey(key);
      if (order > 0 || (order == 0 && record.supersededBy() <= revision)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** The record of the key's version that was valid at a revision. */
  @Nullable HistoryRecord find(byte[] key, long revision) {
    int position = seek(key, revision, from) - 1;
    if (position < from) {
      return null;
    }
    HistoryRecord record = at(position);
    return record.compareKey(key) == 0 && record.isValidAt(revision) ? record : null;
  }

  /** The selected records of a range of keys. */
  RecordStream stream(byte[] start, byte[] end, RecordFilter filter) {
    return new RecordStream() {
      private int position = seek(start);

      @Override
      public @Nullable HistoryRecord next() {
        byte @Nullable [] missedKey = null;
        int misses = 0;
        while (position < to) {
          HistoryRecord record = at(position++);
          if (!record.isBefore(end)) {
            return null;
          } else if (filter.accepts(record)) {
            return record;
          } else if (missedKey == null || record.compareKey(missedKey) != 0) {
            missedKey = record.key();
            misses = 1;
          } else if (++misses >= MISSES_BEFORE_SEEK) {
            position = skipVersions(record, filter, position);
            misses = 0;
          }
        }
        return null;
      }
    };
  }

  /** Skips the versions of a key that a filter rejects for the same reason as a given one. */
  private int skipVersions(HistoryRecord rejected, RecordFilter filter, int next) {
    if (filter.isTooOld(rejected)) {
      return seek(rejected.key(), Long.MIN_VALUE, next);
    } else if (rejected.supersededBy() > filter.supersededUpTo()) {
      return seek(rejected.key(), filter.supersededUpTo(), next);
    }
    // Of the versions that were superseded after a revision, only the oldest was written by then.
    return Math.max(next, seek(rejected.key(), filter.writtenUpTo(), next) - 1);
  }
}
