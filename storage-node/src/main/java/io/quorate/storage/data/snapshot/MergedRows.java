package io.quorate.storage.data.snapshot;

import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Merges consecutive parts of a snapshot into rows in key order, and leaves out the versions that
 * no revision from the compact revision on can show.
 *
 * <pre>
 * part            rows                      merged, with compact revision 3
 * 0: full         a=1@1  b=1@2
 * 1: increment    a=2@3  c=1@4              a: 3@6, 2@3
 * 2: increment    a=3@6  b deleted@5        b: deleted@5, 1@2     c: 1@4
 * </pre>
 *
 * A key with a large history is split into consecutive rows. Not thread-safe.
 */
final class MergedRows implements Iterator<Row> {
  /** The parts that have more rows, except the one in {@link #first}. */
  private final PriorityQueue<Source> waiting = new PriorityQueue<>();

  private final long compactRevision;
  private final boolean isWholeState;

  /** The part with the lowest key. It stays out of the queue, since it often has the next too. */
  private @Nullable Source first;

  /** A key whose remaining versions are not needed. */
  private byte @Nullable [] completeKey;

  private @Nullable Row next;

  /** A part that has more rows. For equal keys, the newer part comes first. */
  private record Source(RowCursor rows, int number) implements Comparable<Source> {
    @Override
    public int compareTo(Source other) {
      int order = Arrays.compareUnsigned(rows.nextKey(), other.rows.nextKey());
      return order != 0 ? order : Integer.compare(other.number, number);
    }
  }

  /**
   * Starts a merge.
   *
   * @param parts oldest first
   * @param isWholeState whether no older part exists, whose keys a tombstone would have to hide
   */
  MergedRows(List<RowCursor> parts, long compactRevision, boolean isWholeState) {
    this.compactRevision = compactRevision;
    this.isWholeState = isWholeState;
    for (int i = 0; i < parts.size(); i++) {
      if (parts.get(i).hasNext()) {
        enqueue(new Source(parts.get(i), i));
      }
    }
    first = waiting.poll();
  }

  private void enqueue(Source source) {
    source.rows.releaseLargeRow();
    waiting.add(source);
  }

  @Override
  public boolean hasNext() {
    while (next == null && first != null) {
      next = merge();
    }
    return next != null;
  }

  @Override
  public Row next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    Row row = Objects.requireNonNull(next);
    next = null;
    return row;
  }

  /** Joins the next rows of one key; null if none of their versions is needed. */
  private @Nullable Row merge() {
    Row row = take();
    byte[] key = row.key();
    if (Arrays.equals(key, completeKey)) {
      return null;
    }
    List<Version> versions = row.versions();
    long bytes = 0;
    for (int i = 0; i < versions.size(); i++) {
      Version version = versions.get(i);
      if (version.modRevision() <= compactRevision) {
        completeKey = key;
        int needed = isWholeState && version.isDeleted() ? i : i + 1;
        return needed == 0 ? null : new Row(key, versions.subList(0, needed));
      }
      bytes += Long.BYTES + version.value().length;
      if (i + 1 == versions.size() && bytes < SnapshotFormat.INCREMENT_ROW_BYTES && isNext(key)) {
        versions.addAll(take().versions());
      }
    }
    return row;
  }

  private boolean isNext(byte[] key) {
    return first != null && Arrays.equals(first.rows.nextKey(), key);
  }

  private Row take() {
    Source source = Objects.requireNonNull(first);
    Row row = source.rows.next();
    Source other = waiting.peek();
    if (!source.rows.hasNext()) {
      first = waiting.poll();
    } else if (other != null && other.compareTo(source) < 0) {
      first = waiting.poll();
      enqueue(source);
    }
    return row;
  }
}
