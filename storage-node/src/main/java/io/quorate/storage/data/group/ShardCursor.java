package io.quorate.storage.data.group;

import io.quorate.proto.op.Keys;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Iterates over a range of store keys, fetching them in chunks. Not thread-safe. */
public final class ShardCursor {
  private final StateView view;
  private final long revision;
  private ScanBudget chunk;
  private byte[] start;
  private byte[] end;
  private List<KeyVersion> rows = List.of();
  private int next;
  private boolean isExhausted;

  /**
   * @param start inclusive, a key of the store
   * @param end exclusive, a key of the store
   */
  public ShardCursor(StateView view, long revision, byte[] start, byte[] end, ScanBudget chunk) {
    this.view = view;
    this.revision = revision;
    this.chunk = chunk;
    this.start = start;
    this.end = end;
    this.isExhausted = Arrays.compareUnsigned(start, end) >= 0;
  }

  /** The current row; null at the end. */
  public @Nullable KeyVersion peek() {
    if (next == rows.size() && !isExhausted) {
      fetch();
    }
    return next < rows.size() ? rows.get(next) : null;
  }

  /** Keeps the next chunks from exceeding what the caller can still take. */
  void limitTo(int rowsLeft, int bytesLeft) {
    if (next == rows.size()) {
      chunk =
          new ScanBudget(
              Math.min(chunk.rows(), rowsLeft),
              Math.min(chunk.bytes(), bytesLeft),
              chunk.keysOnly(),
              chunk.reverse(),
              chunk.skipped());
    }
  }

  /** Whether there is a current row. Unlike {@link #peek}, it fetches one key at most. */
  boolean hasRow() {
    return next < rows.size()
        || (!isExhausted
            && !view.scan(
                    start,
                    end,
                    revision,
                    new ScanBudget(1, chunk.bytes(), true, chunk.reverse(), chunk.skipped()))
                .isEmpty());
  }

  public void advance() {
    next++;
  }

  /** Compares the current user keys of two cursors; neither may be at its end. */
  static int compare(ShardCursor left, ShardCursor right) {
    byte[] a = left.rows.get(left.next).key();
    byte[] b = right.rows.get(right.next).key();
    return Arrays.compareUnsigned(
        a, StoreKeys.PREFIX_BYTES, a.length, b, StoreKeys.PREFIX_BYTES, b.length);
  }

  private void fetch() {
    rows = view.scan(start, end, revision, chunk);
    next = 0;
    if (rows.isEmpty()) {
      isExhausted = true;
      return;
    }
    byte[] last = rows.get(rows.size() - 1).key();
    if (chunk.reverse()) {
      end = last;
    } else {
      // The smallest key above the last one.
      start = Keys.successor(last);
    }
    isExhausted = Arrays.compareUnsigned(start, end) >= 0;
  }
}
