package io.quorate.storage.data.group;

import io.quorate.proto.op.Entry;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.data.apply.state.KeptRow;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Reads the versions and deletions that a rule has kept of one key. */
final class KeptVersionReader {
  private static final MvccStore.ScanBudget ALL_NAMES =
      new MvccStore.ScanBudget(KeptRow.MAX_ROWS, Integer.MAX_VALUE, true, false);

  private static final Entry.End ENDED = new Entry.End(0, 0);

  private KeptVersionReader() {}

  /** Reads at the view's revision. The page has at least one version, unless its limit is 0. */
  static ReadResult page(StateView view, ReadOperation.KeptVersions read) {
    long revision = view.position().revision();
    MvccStore.KeyRange range = KeptRow.rangeOf(read.tenantId(), read.shard(), read.key());
    List<ReadResult.TimedVersion> found = new ArrayList<>();
    int skipped = 0;
    long bytes = 0;
    for (MvccStore.KeyVersion named : view.scan(range.start(), range.end(), revision, ALL_NAMES)) {
      KeptRow row = KeptRow.read(StoreKeys.keyOf(named.key()));
      if ((!row.isRestored() && row.revision() >= read.below()) || skipped++ < read.skip()) {
        continue;
      }
      if (found.size() >= read.limit() || bytes >= VersionReader.MAX_PAGE_BYTES) {
        return new ReadResult.VersionPage(true, found);
      }
      Version stored = Objects.requireNonNull(view.get(named.key(), revision));
      Entry entry =
          new Entry(
              read.key(),
              stored.value(),
              row.revision(),
              row.createRevision(),
              row.version(),
              row.expires() ? ENDED : Entry.End.NEVER,
              view.modified(read.tenantId(), stored.stamp()));
      found.add(new ReadResult.TimedVersion(stored.stamp().timeMs(), entry));
      bytes += entry.bytes();
    }
    return new ReadResult.VersionPage(false, found);
  }
}
