package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.Mutator;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.ChangeBudget;
import io.quorate.storage.data.mvcc.MvccStore.ChangePage;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Writes the keys of tenants, and shows what a store returns for them as text. */
final class TenantHistory {
  private TenantHistory() {}

  static byte[] key(int tenant, int number) {
    return new ByteWriter(8).i32(tenant).i32(number).finish();
  }

  static KeyRange range(int tenant, int from, int to) {
    return new KeyRange(key(tenant, from), key(tenant, to));
  }

  static void compact(Mutator write, int tenant, long revision) {
    write.next();
    write.put(
        CompactRevisions.recordKey(Keyspaces.ofTenant(tenant)),
        CompactRevisions.recordValue(revision));
    write.publish();
  }

  static List<String> scan(MvccStore store, KeyRange range, long revision) {
    ScanBudget all = new ScanBudget(Integer.MAX_VALUE, Integer.MAX_VALUE, false, false);
    return store.scan(range.start(), range.end(), revision, all).stream()
        .map(row -> Arrays.toString(row.key()) + Mutator.show(row.version()))
        .toList();
  }

  static List<String> changes(MvccStore store, KeyRange range, long after, int limit) {
    ChangePage page = store.changes(List.of(range), after, new ChangeBudget(limit, 1 << 30, 1_000));
    List<String> shown = new ArrayList<>(List.of("up to " + page.upTo()));
    for (MvccStore.Change change : page.changes()) {
      shown.add(
          Arrays.toString(change.key())
              + change.revision()
              + Mutator.show(change.previous())
              + Mutator.show(change.next()));
    }
    return shown;
  }

  static List<String> rows(MvccStore store) {
    try (MvccStore.PinnedView view = store.pin()) {
      return Mutator.rows(view);
    }
  }

  static List<String> changed(MvccStore store, long after, long upTo) {
    List<String> rows = new ArrayList<>();
    store.forEachChanged(
        after,
        upTo,
        (key, before, versions) -> rows.add(Mutator.show(before) + Mutator.row(key, versions)));
    return rows;
  }
}
