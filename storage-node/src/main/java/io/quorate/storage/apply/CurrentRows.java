package io.quorate.storage.apply;

import io.quorate.storage.mvcc.MvccStore;
import io.quorate.storage.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.mvcc.MvccStores.Row;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/** The newest version of every key of a store that nobody writes to, in ascending order. */
final class CurrentRows implements Iterator<Row> {
  private static final ScanBudget STEP = new ScanBudget(1_000, 1 << 20, false, false);
  private static final byte[] NO_END = new byte[0];

  private final MvccStore store;
  private Iterator<KeyVersion> step = Collections.emptyIterator();
  private byte[] start = new byte[0];

  CurrentRows(MvccStore store) {
    this.store = store;
  }

  @Override
  public boolean hasNext() {
    if (!step.hasNext()) {
      List<KeyVersion> keys = store.scan(start, NO_END, store.position().revision(), STEP);
      if (keys.isEmpty()) {
        return false;
      }
      byte[] last = keys.get(keys.size() - 1).key();
      start = Arrays.copyOf(last, last.length + 1);
      step = keys.iterator();
    }
    return true;
  }

  @Override
  public Row next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    KeyVersion next = step.next();
    return new Row(next.key(), List.of(next.version()));
  }
}
