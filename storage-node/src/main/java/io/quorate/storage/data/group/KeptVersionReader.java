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
import org.jspecify.annotations.Nullable;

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
    KeptRow newer = read.withGaps() ? versionAt(view, read, revision) : null;
    for (MvccStore.KeyVersion named : view.scan(range.start(), range.end(), revision, ALL_NAMES)) {
      KeptRow row = KeptRow.read(StoreKeys.keyOf(named.key()));
      boolean mayHaveGap = read.withGaps() && row.hasGapUntil(newer);
      newer = row;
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
      found.add(
          new ReadResult.TimedVersion(
              stored.stamp().timeMs(), entry, mayHaveGap && !reachesWindow(view, read, row)));
      bytes += entry.bytes();
    }
    return new ReadResult.VersionPage(false, found);
  }

  /** Whether the history window continues a row, although no rule has kept the next version. */
  private static boolean reachesWindow(
      StateView view, ReadOperation.KeptVersions read, KeptRow row) {
    long revision = Math.max(read.below(), view.oldestRevision(read));
    KeptRow oldest = revision > view.position().revision() ? null : versionAt(view, read, revision);
    return oldest != null && oldest.revision() == read.below() && row.precedes(oldest);
  }

  private static @Nullable KeptRow versionAt(
      StateView view, ReadOperation.KeptVersions read, long revision) {
    Version version = view.get(StoreKeys.of(read.tenantId(), read.shard(), read.key()), revision);
    return version == null ? null : KeptRow.of(read.key(), 0, version);
  }
}
