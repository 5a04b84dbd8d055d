package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.op.Keys;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/**
 * An immutable set of generations that holds a reference to each of them. A reader retains the
 * whole set, so it sees every record exactly once, even while a merge replaces some of the files.
 * Thread-safe.
 */
final class Generations implements AutoCloseable {
  /** A seek costs about as much as reading this many records, and a busy key has far more. */
  private static final int RECORDS_PER_SEEK = 64;

  private final List<Generation> list;
  private final ReferenceCount refs;

  /** Creates a set with one reference. The caller keeps its own references to the members. */
  Generations(List<Generation> members) {
    List<Generation> sorted =
        members.stream().sorted(Comparator.comparingLong(Generation::minSupersededBy)).toList();
    for (Generation generation : sorted) {
      if (!generation.tryRetain()) {
        throw new IllegalStateException(generation.file() + " is closed");
      }
    }
    this.list = sorted;
    this.refs = new ReferenceCount(() -> sorted.forEach(Generation::release));
  }

  /** The generations, by their lowest superseding revision when the set was made. */
  List<Generation> list() {
    return list;
  }

  boolean tryRetain() {
    return refs.tryRetain();
  }

  /**
   * Iterates over the selected records of a range in key order; valid while this set is retained.
   *
   * @param end empty for no end, else above start
   */
  HistoryCursor cursor(byte[] start, byte[] end, RecordFilter filter) {
    HistoryCursor cursor = new HistoryCursor(HistoryRecord.KEY_ORDER);
    for (Generation generation : list) {
      HistoryIndex index = generation.index();
      if (index.maxSupersededBy() > filter.lowestSupersededAfter()
          && index.minSupersededBy() <= filter.supersededUpTo()) {
        index.byKey(start, end, filter, cursor::add);
      }
    }
    return cursor;
  }

  /** As {@link io.quorate.storage.data.mvcc.MvccStore#supersededAfter}, for at least one key. */
  BitSet supersededAfter(List<byte[]> keys, long revision) {
    RecordFilter filter =
        new RecordFilter(keyspace -> revision, revision, Long.MAX_VALUE, Long.MAX_VALUE, false);
    byte[] end = Keys.successor(keys.get(keys.size() - 1));
    BitSet found = new BitSet();
    HistoryCursor records = cursor(keys.get(0), end, filter);
    HistoryRecord record = records.next();
    for (int i = 0; i < keys.size() && record != null; i++) {
      for (int passed = 0; record != null && record.compareKey(keys.get(i)) < 0; passed++) {
        if (passed == RECORDS_PER_SEEK) {
          records = cursor(keys.get(i), end, filter);
        }
        record = records.next();
      }
      found.set(i, record != null && record.compareKey(keys.get(i)) == 0);
    }
    return found;
  }

  /** Releases one reference. */
  @Override
  public void close() {
    refs.release();
  }
}
