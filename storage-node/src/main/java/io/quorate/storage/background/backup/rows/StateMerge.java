package io.quorate.storage.background.backup.rows;

import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.group.ShardCursor;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Joins a wanted state with a stored one by key, for a revert or a restore in place. */
public final class StateMerge {
  private static final ScanBudget PAGE = new ScanBudget(1_000, 1 << 20, false, false);

  private StateMerge() {}

  /** Rows in ascending order of their store keys. */
  public interface SortedRows {
    /** Returns the next row; null at the end. */
    @Nullable KeyVersion next();
  }

  /** Receives each key of either state. A version is null if its state lacks the key. */
  public interface PairSink {
    void accept(byte[] storeKey, @Nullable Version wanted, @Nullable Version stored);
  }

  public static void join(SortedRows wantedRows, SortedRows storedRows, PairSink sink) {
    KeyVersion wanted = wantedRows.next();
    KeyVersion stored = storedRows.next();
    while (wanted != null || stored != null) {
      int order =
          wanted == null
              ? 1
              : stored == null ? -1 : Arrays.compareUnsigned(wanted.key(), stored.key());
      byte[] storeKey = Objects.requireNonNull(order <= 0 ? wanted : stored).key();
      sink.accept(
          storeKey,
          wanted == null || order > 0 ? null : wanted.version(),
          stored == null || order < 0 ? null : stored.version());
      wanted = order <= 0 ? wantedRows.next() : wanted;
      stored = order >= 0 ? storedRows.next() : stored;
    }
  }

  /** The rows of some ascending ranges at a revision; valid while the view is open. */
  public static SortedRows rowsAt(StateView view, long revision, List<MvccStore.KeyRange> ranges) {
    Deque<ShardCursor> cursors = new ArrayDeque<>();
    ranges.forEach(
        range -> cursors.add(new ShardCursor(view, revision, range.start(), range.end(), PAGE)));
    return () -> {
      for (; !cursors.isEmpty(); cursors.removeFirst()) {
        KeyVersion row = cursors.getFirst().peek();
        if (row != null) {
          cursors.getFirst().advance();
          return row;
        }
      }
      return null;
    };
  }
}
