package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.op.Keys;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.mvcc.mapdb.CurrentTree.Chunk;
import io.quorate.storage.data.mvcc.mapdb.CurrentTree.Values;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lock-free snapshot reads: reads the state as of a revision R from the current tree and the
 * history while the apply thread changes both.
 *
 * <p>Why the result is exact: R was published, so everything at or below R was written before the
 * read began. The writer archives a version, with the interval of revisions it was valid in, before
 * it changes the key in the tree. Hence, for a key that is read in the tree first and in the
 * history second:
 *
 * <ul>
 *   <li>The tree shows a version at or below R: it was the newest at that moment and nothing at or
 *       below R came later, so it is the one.
 *   <li>The tree shows a version above R, or no key: the version at R, if there was one, had been
 *       superseded before, so its interval was in the history before the history was read.
 *   <li>An interval that contains R is a fact, whenever it is found: when the tree showed a version
 *       at or below R too, it is the same one, archived between both reads.
 * </ul>
 *
 * So the result is the union of both, also per chunk: each chunk of the tree is read, then the
 * history of the same range. The reverse order would miss a key that is deleted in between. The
 * history is skipped when it cannot contribute: no version above R was seen, and there is no
 * deletion above R so far ({@code lastDeletion} is raised before a key is removed).
 *
 * <p>Thread-safe; the caller holds a reference to the tree that it passes.
 */
final class RevisionReader {
  private static final int CHUNK_ROWS = 1_024;
  private static final long CHUNK_BYTES = 1 << 20;
  static final byte[] NO_END = new byte[0];

  private final History history;

  /** No revision above this has removed a key from the tree, or created one again in place. */
  private volatile long lastDeletion;

  RevisionReader(History history, long lastDeletion) {
    this.history = history;
    this.lastDeletion = lastDeletion;
  }

  /** To be called by the writer before it removes a key, or gives it a new create revision. */
  void deleting(long revision) {
    lastDeletion = revision;
  }

  @Nullable Version get(CurrentTree tree, byte[] key, long revision) {
    @Nullable Version newest = tree.get(key);
    if (newest != null && newest.modRevision() <= revision) {
      return newest;
    }
    boolean isAbsentBefore = newest == null || newest.createRevision() > revision;
    return isAbsentBefore && lastDeletion <= revision ? null : history.find(key, revision);
  }

  List<KeyVersion> scan(
      CurrentTree tree, byte[] start, byte[] end, long revision, ScanBudget budget) {
    ScanResult result = new ScanResult(budget);
    if (!result.isFull() && isBefore(start, end)) {
      if (budget.reverse()) {
        descend(tree, start, end, revision, result);
      } else {
        ascend(tree, start, end, revision, result);
      }
    }
    return result.rows();
  }

  private void ascend(
      CurrentTree tree, byte[] start, byte[] end, long revision, ScanResult result) {
    byte[] from = start;
    long growth = 1;
    while (isBefore(from, end)) {
      int wanted = result.rowsLeft();
      int rows = (int) Math.min(CHUNK_ROWS, growth * wanted);
      long bytes = Math.min(CHUNK_BYTES, growth * result.bytesLeft());
      Chunk chunk =
          tree.ascending(from, end, rows, bytes, result.keysOnly() ? Values.NONE : Values.ALL);
      byte[] to = chunk.last() == null ? end : Keys.successor(chunk.last());
      merge(
          chunk.rows(),
          from,
          to,
          revision,
          result.budget,
          new MergeSink() {
            @Override
            public boolean present(KeyVersion row) {
              return result.add(row);
            }

            @Override
            public boolean superseded(HistoryRecord at) {
              return result.add(new KeyVersion(at.key(), at.version(result.keysOnly())));
            }
          });
      if (result.isFull() || chunk.last() == null) {
        return;
      }
      from = to;
      growth = nextGrowth(growth, result.rowsLeft() < wanted);
    }
  }

  private void descend(
      CurrentTree tree, byte[] start, byte[] end, long revision, ScanResult result) {
    byte[] to = end;
    long growth = 1;
    while (isBefore(start, to)) {
      int wanted = result.rowsLeft();
      byte[] from = tree.someWayBefore(to, start, (int) Math.min(growth * wanted, 128));
      Values values = result.keysOnly() ? Values.NONE : Values.SMALL;
      Chunk chunk = tree.ascending(from, to, Integer.MAX_VALUE, Long.MAX_VALUE, values);
      LastRows last = new LastRows(wanted, result.keysOnly());
      merge(chunk.rows(), from, to, revision, result.budget, last);
      while (!last.rows.isEmpty()) {
        @Nullable KeyVersion row = complete(tree, last.rows.removeLast(), revision);
        if (row != null && !result.add(row)) {
          return;
        }
      }
      if (Arrays.equals(from, start)) {
        return;
      }
      to = from;
      growth = nextGrowth(growth, result.rowsLeft() < wanted);
    }
  }

  /**
   * The factor by which the next chunk may exceed the rest of the budget. Each chunk searches the
   * tree and the history, so chunks grow while their keys did not exist at the revision.
   */
  private static long nextGrowth(long growth, boolean hasFoundRows) {
    return hasFoundRows ? 1 : Math.min(2 * growth, CHUNK_BYTES);
  }

  /** Loads a deferred value; null when the revision was compacted meanwhile. */
  @SuppressWarnings("ReferenceEquality") // The constant is a sentinel.
  private @Nullable KeyVersion complete(CurrentTree tree, KeyVersion row, long revision) {
    if (row.version().value() != CurrentTree.LATER) {
      return row;
    }
    @Nullable Version version = get(tree, row.key(), revision);
    return version == null ? null : new KeyVersion(row.key(), version);
  }

  /** Emits the rows as of a revision, ascending, until the sink returns false. */
  private void merge(
      List<KeyVersion> rows,
      byte[] from,
      byte[] to,
      long revision,
      ScanBudget budget,
      MergeSink sink) {
    if (lastDeletion <= revision && !anyAbove(rows, revision)) {
      for (KeyVersion row : rows) {
        if (!sink.present(row)) {
          return;
        }
      }
      return;
    }
    try (Generations generations = history.retain()) {
      HistoryCursor cursor = generations.cursor(from, to, RecordFilter.validAt(revision));
      HistoryRecord old = cursor.next();
      for (KeyVersion row : rows) {
        while (old != null && old.compareKey(row.key()) < 0) {
          if (!sink.superseded(old)) {
            return;
          }
          old = cursor.next();
        }
        if (row.version().modRevision() <= revision) {
          if (!sink.present(row)) {
            return;
          }
          if (old != null && old.compareKey(row.key()) == 0) {
            old = cursor.next();
          }
        } else {
          budget.skip(row.version());
        }
      }
      while (old != null && sink.superseded(old)) {
        old = cursor.next();
      }
    }
  }

  private static boolean anyAbove(List<KeyVersion> rows, long revision) {
    for (KeyVersion row : rows) {
      if (row.version().modRevision() > revision) {
        return true;
      }
    }
    return false;
  }

  static boolean isBefore(byte[] key, byte[] end) {
    return end.length == 0 || Arrays.compareUnsigned(key, end) < 0;
  }

  private interface MergeSink {
    boolean present(KeyVersion row);

    boolean superseded(HistoryRecord at);
  }

  /** Keeps the last {@code limit} rows of a chunk; values from the history are deferred. */
  private static final class LastRows implements MergeSink {
    final ArrayDeque<KeyVersion> rows = new ArrayDeque<>();
    private final int limit;
    private final boolean keysOnly;

    LastRows(int limit, boolean keysOnly) {
      this.limit = limit;
      this.keysOnly = keysOnly;
    }

    @Override
    public boolean present(KeyVersion row) {
      rows.addLast(row);
      if (rows.size() > limit) {
        rows.removeFirst();
      }
      return true;
    }

    @Override
    public boolean superseded(HistoryRecord at) {
      Version version = at.version(true);
      return present(
          new KeyVersion(at.key(), keysOnly ? version : version.withValue(CurrentTree.LATER)));
    }
  }

  /** Collects the rows of a scan and tracks its budget. */
  private static final class ScanResult {
    private final List<KeyVersion> rows = new ArrayList<>();
    private final ScanBudget budget;
    private long bytes;

    ScanResult(ScanBudget budget) {
      this.budget = budget;
    }

    /** Adds a row; false when the budget is now spent. */
    boolean add(KeyVersion row) {
      rows.add(row);
      bytes += row.key().length + row.version().value().length;
      return !isFull();
    }

    boolean isFull() {
      return rows.size() >= budget.rows() || (bytes >= budget.bytes() && !rows.isEmpty());
    }

    int rowsLeft() {
      return budget.rows() - rows.size();
    }

    long bytesLeft() {
      return Math.max(1, budget.bytes() - bytes);
    }

    boolean keysOnly() {
      return budget.keysOnly();
    }

    List<KeyVersion> rows() {
      return rows;
    }
  }
}
