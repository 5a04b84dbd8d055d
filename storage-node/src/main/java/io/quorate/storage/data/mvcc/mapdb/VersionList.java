package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.Version;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The versions of one key, newest first, with a tombstone for each deletion. A key's versions may
 * be larger than the heap, so values are read on demand, and the records of a long history are read
 * again for each pass. Access in ascending order is cheap. Not thread-safe.
 */
final class VersionList extends AbstractList<Version> {
  private static final int MAX_KEPT_RECORDS = 256;

  private final @Nullable Version newest;
  private final Supplier<? extends RecordStream> records;
  private final int size;
  private long erasedUpTo;
  private final @Nullable HistoryRecord oldest;

  // The current pass: the index of the next version, and the record that it follows from.
  private @Nullable RecordStream stream;
  private @Nullable HistoryRecord record;
  private int nextIndex;

  /** The mod revision of the version before the next one; 0 if there is none. */
  private long successor;

  private VersionList(
      @Nullable Version newest,
      Supplier<? extends RecordStream> records,
      int size,
      @Nullable HistoryRecord oldest) {
    this.oldest = oldest;
    this.newest = newest;
    this.records = records;
    this.size = size;
  }

  /**
   * Takes a key's records from a cursor, which is then at the next key.
   *
   * @param newest the key's live version, if it has one
   * @param again opens another stream of the same records, without creations
   * @param runs receives the records of the runs that begin with this key
   */
  static VersionList read(
      byte[] key,
      @Nullable Version newest,
      HistoryCursor cursor,
      Supplier<HistoryCursor> again,
      Consumer<HistoryRecord> runs) {
    List<HistoryRecord> kept = new ArrayList<>();
    int size = newest == null ? 0 : 1;
    long successor = newest == null ? 0 : newest.modRevision();
    HistoryRecord oldest = null;
    HistoryRecord record = cursor.peek();
    while (record != null && record.compareKey(key) == 0) {
      if (record.isRun()) {
        runs.accept(record);
      } else if (!record.isCreation()) {
        size += record.supersededBy() == successor ? 1 : 2;
        successor = record.modRevision();
        oldest = record;
        if (kept.size() <= MAX_KEPT_RECORDS) {
          kept.add(record);
        }
      }
      var _ = cursor.next();
      record = cursor.peek();
    }
    return kept.size() > MAX_KEPT_RECORDS
        ? new VersionList(newest, again, size, oldest)
        : new VersionList(newest, () -> RecordStream.of(kept), size, oldest);
  }

  /** Leaves out the values that were superseded by a revision, and returns this list. */
  VersionList erasedUpTo(long revision) {
    erasedUpTo = revision;
    return this;
  }

  /** The record of the last version; null if that is the live one. */
  @Nullable HistoryRecord oldest() {
    return oldest;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public Version get(int index) {
    Objects.checkIndex(index, size);
    if (index == 0 && newest != null) {
      return newest;
    }
    RecordStream pass = stream;
    if (pass == null || index < nextIndex) {
      pass = records.get();
      stream = pass;
      record = pass.next();
      nextIndex = newest == null ? 0 : 1;
      successor = newest == null ? 0 : newest.modRevision();
    }
    while (true) {
      HistoryRecord current = Objects.requireNonNull(record);
      boolean isDeletion = current.supersededBy() != successor;
      successor = isDeletion ? current.supersededBy() : current.modRevision();
      if (!isDeletion) {
        record = pass.next();
      }
      if (nextIndex++ == index) {
        return isDeletion
            ? Version.tombstone(current.supersededBy(), current.deletion())
            : current.version(current.supersededBy() <= erasedUpTo);
      }
    }
  }
}
