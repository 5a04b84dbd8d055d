package io.quorate.storage.data.apply.write;

import io.quorate.proto.key.KeyPrefix;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.PurgeMark;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** Writes the {@link PurgeMark}s, and bounds those of each tenant. On the apply thread. */
record PurgeMarkTable(MvccStore store, KeyWriter writer) {
  private static final int MAX_MARKS = 1_000;
  private static final int MAX_NAME_BYTES = 128 << 10;

  /**
   * Adds a mark. Beyond the limits, the oldest ones are merged into a mark of all keys, so their
   * values stay unreadable.
   */
  void add(PurgeMark added) {
    List<PurgeMark> others = of(added.keyspace());
    long ofAll =
        others.stream()
            .filter(mark -> mark.names().length == 0)
            .mapToLong(PurgeMark::revision)
            .sum();
    others.removeIf(mark -> mark.names().length == 0 || Arrays.equals(mark.names(), added.names()));
    others.sort(Comparator.comparingLong(PurgeMark::revision).reversed());
    int count = 1;
    int bytes = added.names().length;
    long merged = 0;
    for (PurgeMark mark : others) {
      count++;
      bytes += mark.names().length;
      if (count > MAX_MARKS || bytes > MAX_NAME_BYTES) {
        merged = Math.max(merged, mark.revision());
        writer.delete(mark.recordKey(), added.revision());
      }
    }
    if (merged > ofAll && added.names().length > 0) {
      put(PurgeMark.ofAll(added.keyspace(), merged), added.revision());
    }
    put(added, added.revision());
  }

  /** Repeats a tenant's purges since one revision at another; false if there were none. */
  boolean repeat(int tenantId, long since, long revision) {
    List<PurgeMark> marks = of(Keyspaces.ofTenant(tenantId));
    marks.removeIf(mark -> mark.revision() < since);
    marks.forEach(mark -> put(new PurgeMark(mark.keyspace(), mark.names(), revision), revision));
    return !marks.isEmpty();
  }

  /** Deletes those of a tenant's marks that the group's compaction has passed. */
  void dropCompacted(int tenantId, long compactRevision, long revision) {
    for (PurgeMark mark : of(Keyspaces.ofTenant(tenantId))) {
      if (mark.revision() <= compactRevision) {
        writer.delete(mark.recordKey(), revision);
      }
    }
  }

  private List<PurgeMark> of(long keyspace) {
    byte[] start = PurgeMark.ofAll(keyspace, 0).recordKey();
    List<PurgeMark> marks = new ArrayList<>();
    StoreKeys.forEach(
        store,
        start,
        KeyPrefix.end(start),
        row -> marks.add(PurgeMark.read(row.key(), row.version())));
    return marks;
  }

  private void put(PurgeMark mark, long revision) {
    writer.put(mark.recordKey(), CompactRevisions.recordValue(mark.revision()), revision);
  }
}
