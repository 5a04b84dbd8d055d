package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records of one generation. A reader finds every record that was added before its call,
 * and may find later ones. Thread-safe; the caller holds a reference to the generation.
 */
sealed interface HistoryIndex permits ActiveIndex, SealedIndex {
  int records();

  long minSupersededBy();

  long maxSupersededBy();

  /**
   * The record of the key's version that was valid at a revision.
   *
   * @param hash the {@link HistoryRecord#hash} of the key
   */
  @Nullable HistoryRecord find(byte[] key, int hash, long revision);

  /** Passes the selected records of a range as streams, each in key order. */
  void byKey(byte[] start, byte[] end, RecordFilter filter, Consumer<RecordStream> streams);

  /**
   * Passes the records of some ranges that were superseded after a revision as streams, each in
   * revision order. The record of a run is passed if its first and last key enclose any part of the
   * ranges.
   *
   * @param ranges ascending and disjoint
   */
  void byRevision(List<KeyRange> ranges, long after, Consumer<RecordStream> streams);

  /** The keyspaces that have records here, in ascending order. */
  List<KeyspaceSection> sections();

  /**
   * Reads and verifies all records and the index.
   *
   * @param progress receives the size of each piece that was read
   */
  void verify(IntConsumer progress);

  /** Whether a record's key, or the span of its run, meets some ascending and disjoint ranges. */
  static boolean contains(List<KeyRange> ranges, HistoryRecord record) {
    int low = 0;
    int high = ranges.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (record.compareKey(ranges.get(middle).start()) >= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    if (low > 0 && record.isBefore(ranges.get(low - 1).end())) {
      return true;
    }
    return record.isRun()
        && low < ranges.size()
        && Arrays.compareUnsigned(CreationRun.lastKey(record), ranges.get(low).start()) >= 0;
  }
}
