package io.quorate.storage.data.apply.state;

import io.quorate.proto.op.Keys;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** The newest version of every key of a store that nobody writes to, in ascending order. */
public record CurrentRows(MvccStore store) {
  private static final ScanBudget STEP = new ScanBudget(1_000, 1 << 20, false, false);
  private static final byte[] NO_END = new byte[0];

  public Iterator<Row> iterator() {
    return Stream.iterate(stepFrom(new byte[0]), step -> !step.isEmpty(), this::stepAfter)
        .flatMap(List::stream)
        .map(row -> new Row(row.key(), List.of(row.version())))
        .iterator();
  }

  private List<KeyVersion> stepFrom(byte[] start) {
    return store.scan(start, NO_END, store.position().revision(), STEP);
  }

  private List<KeyVersion> stepAfter(List<KeyVersion> step) {
    byte[] last = step.get(step.size() - 1).key();
    return stepFrom(Keys.successor(last));
  }
}
