package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the history records of the changes in some ranges, one revision at a time. A
 * generation is searched only once the iteration has reached its revisions. Not thread-safe; valid
 * while the generations are retained.
 */
final class ChangeRecords {
  private final List<KeyRange> ranges;
  private final long after;
  private final long upTo;
  private final HistoryCursor cursor = new HistoryCursor(HistoryRecord.REVISION_ORDER);

  /** The generations that are not searched yet; the last one is the next. */
  private final List<Pending> pending = new ArrayList<>();

  private record Pending(HistoryIndex index, long firstRevision) {}

  /**
   * Selects the changes after one revision and up to another.
   *
   * @param ranges ascending and disjoint
   */
  ChangeRecords(Generations generations, List<KeyRange> ranges, long after, long upTo) {
    this.ranges = ranges;
    this.after = after;
    this.upTo = upTo;
    for (Generation generation : generations.list()) {
      HistoryIndex index = generation.index();
      if (index.maxSupersededBy() > after && !ranges.isEmpty()) {
        pending.add(new Pending(index, index.minSupersededBy()));
      }
    }
    pending.sort(Comparator.comparingLong(Pending::firstRevision).reversed());
  }

  boolean hasNext() {
    return peek() != null;
  }

  /**
   * The records of the next revision, one for each key, in key order. The list is empty at the end,
   * and if the ranges lie between the keys of a run.
   */
  List<HistoryRecord> next() {
    List<HistoryRecord> records = new ArrayList<>();
    HistoryRecord first = peek();
    HistoryRecord record = first;
    while (first != null && record != null && record.supersededBy() == first.supersededBy()) {
      if (record.isRun()) {
        addCreations(record, records);
      } else {
        records.add(record);
      }
      var _ = cursor.next();
      record = cursor.peek();
    }
    records.sort(HistoryRecord.KEY_ORDER);
    return records;
  }

  private void addCreations(HistoryRecord run, List<HistoryRecord> records) {
    for (byte[] key : CreationRun.keys(run)) {
      HistoryRecord creation = run.creationOf(key);
      if (HistoryIndex.contains(ranges, creation)) {
        records.add(creation);
      }
    }
  }

  private @Nullable HistoryRecord peek() {
    while (true) {
      HistoryRecord head = cursor.peek();
      long reached = head == null ? upTo : Math.min(upTo, head.supersededBy());
      if (pending.isEmpty() || pending.get(pending.size() - 1).firstRevision() > reached) {
        return head == null || head.supersededBy() > upTo ? null : head;
      }
      pending.remove(pending.size() - 1).index().byRevision(ranges, after, cursor::add);
    }
  }
}
