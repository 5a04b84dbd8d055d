package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.PurgeMarks;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Which history records a store still needs: those that were superseded after a keyspace's floor.
 *
 * @param readers the compact revisions of the store and of each pinned view
 * @param ceiling no floor is above this revision
 */
record HistoryRetention(List<CompactRevisions> readers, long ceiling) {
  static final HistoryRetention EVERYTHING = new HistoryRetention(List.of(), 0);

  long floorOf(long keyspace) {
    long floor = ceiling;
    for (CompactRevisions reader : readers) {
      floor = Math.min(floor, reader.of(keyspace));
    }
    return floor;
  }

  long lowestFloor() {
    return readers.stream().mapToLong(CompactRevisions::group).reduce(ceiling, Math::min);
  }

  /** Selects the records that are needed. */
  RecordFilter filter() {
    return new RecordFilter(this::floorOf, lowestFloor(), Long.MAX_VALUE, Long.MAX_VALUE, true);
  }

  /** The revision up to which superseded versions of a key need no value. */
  long erasableUpTo(byte[] key) {
    return erasable(purges -> purges.of(key));
  }

  /** The highest {@link #erasableUpTo} in a keyspace. */
  long lastErasable(long keyspace) {
    return erasable(purges -> purges.last(keyspace));
  }

  /** A pin may keep history whose mark the store has dropped since. */
  private long erasable(ToLongFunction<PurgeMarks> purged) {
    long upTo = 0;
    for (CompactRevisions reader : readers) {
      upTo = Math.max(upTo, reader.erasable(purged.applyAsLong(reader.purges())));
    }
    return upTo;
  }
}
