package io.quorate.storage.data.group;

import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the versions and deletions of one key. Valid while the view is open.
 *
 * @param oldest the tenant's oldest readable revision; the version that was current then is the
 *     last
 */
record VersionReader(StateView view, ReadOperation.Versions read, long oldest, GroupClock clock) {
  static final int MAX_PAGE_BYTES = 256 << 10;

  /** Reads from a revision backwards. The page has at least one version, if there is any. */
  ReadResult page(long revision, long timeMs) {
    long endNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeMs);
    long nowMs = clock.nowMs(view.position());
    Timeline timeline = new Timeline(view);
    List<ReadResult.TimedVersion> found = new ArrayList<>();
    long bytes = 0;
    Version next = lastUpTo(revision);
    while (next != null) {
      long written = next.modRevision();
      Entry entry = view.entry(read.tenantId(), read.key(), next, nowMs);
      boolean needsMark = !next.stamp().isKnown() && next.originRevision() == 0;
      found.add(
          new ReadResult.TimedVersion(
              needsMark ? timeline.timeOf(written) : next.stamp().timeMs(), entry));
      bytes += entry.bytes();
      next = written > oldest ? lastUpTo(written - 1) : null;
      if (found.size() >= read.limit()
          || bytes >= MAX_PAGE_BYTES
          || clock.nanoTime() - endNanos > 0) {
        break;
      }
    }
    return new ReadResult.VersionPage(next != null, found);
  }

  /** The version at a revision, or the tombstone that precedes it; null if neither is retained. */
  private @Nullable Version lastUpTo(long revision) {
    byte[] key = StoreKeys.of(read.tenantId(), read.shard(), read.key());
    Version version = view.get(key, revision);
    if (version != null || revision <= oldest) {
      return version;
    }
    long deleted = view.lastSuperseded(key, oldest, revision);
    if (deleted == 0) {
      return null;
    }
    List<MvccStore.KeyRange> only = List.of(new MvccStore.KeyRange(key, Keys.successor(key)));
    MvccStore.ChangePage deletion =
        view.changes(only, deleted - 1, new MvccStore.ChangeBudget(1, 1, 0));
    return Version.tombstone(deleted, deletion.changes().get(0).deletion());
  }
}
