package io.quorate.storage.data.group;

import io.quorate.model.kv.NewestChanges;
import io.quorate.proto.key.KeptNames;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.ChangeCursor;
import io.quorate.proto.op.ChangeMark;
import io.quorate.proto.op.ChangeQuery;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.apply.state.KeptRow;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/**
 * Runs one step of the search for the newest changes of a prefix. No index orders versions by time,
 * so a step visits a bounded part of the history or of the rows. For one request, while its view is
 * open.
 */
final class ChangeFinder {
  private static final MvccStore.ChangeBudget WINDOW_STEP =
      new MvccStore.ChangeBudget(512, 512 << 10, 0);
  private static final MvccStore.ScanBudget CHUNK =
      new MvccStore.ScanBudget(512, 64 << 10, true, false);
  private static final byte[] NO_VALUE = {};

  private final StateView view;
  private final ReadOperation.FindChanges read;
  private final ChangeQuery query;
  private final long oldest;
  private final NewestChanges found;
  private long upTo;
  private long resumeAt;
  private long work;

  /**
   * @param oldest the tenant's oldest readable revision
   */
  ChangeFinder(StateView view, ReadOperation.FindChanges read, long oldest) {
    this.view = view;
    this.read = read;
    this.query = read.query();
    this.upTo = view.position().revision();
    this.oldest = Math.min(oldest, upTo);
    this.found = new NewestChanges(query.limit());
  }

  ReadResult.FoundChanges step() {
    ChangeCursor next = read.cursor();
    long windowStartMs = 0;
    if (next instanceof ChangeCursor.InWindow window) {
      upTo = Math.min(upTo, window.upTo());
      next = searchWindow(Math.max(1, window.span()));
      windowStartMs = oldest == 0 ? 0 : new Timeline(view).timeAfter(oldest);
    } else if (next instanceof ChangeCursor.InRows rows) {
      next = searchRows(rows.start());
    }
    return new ReadResult.FoundChanges(found.entries(), next, resumeAt, windowStartMs, work);
  }

  /** The history can only be read forwards, so the span is halved until its changes fit a step. */
  private ChangeCursor searchWindow(long span) {
    long floor = Math.max(oldest, firstAdoption());
    if (upTo <= floor) {
      return new ChangeCursor.AtEnd();
    }
    long after = Math.max(floor, upTo - span);
    MvccStore.ChangePage page = view.changes(keyRanges().toList(), after, WINDOW_STEP);
    int covered = 0;
    for (MvccStore.Change change : page.changes()) {
      Version version =
          Objects.requireNonNullElseGet(
              change.next(), () -> Version.tombstone(change.revision(), change.deletion()));
      work += (long) Work.RETURNED_ROW + change.key().length + version.value().length;
      if (change.revision() <= upTo) {
        covered++;
        // A move's copy of a version is no change.
        if (version.originRevision() == 0) {
          byte[] key = StoreKeys.keyOf(change.key());
          if (ChangeMark.ORDER.compare(
                  new ChangeMark(version.stamp().timeMs(), key, change.revision()), query.after())
              > 0) {
            resumeAt = change.revision();
          }
          offer(key, change.revision(), version.version(), version.stamp());
        }
      }
    }
    if (page.upTo() < upTo) {
      return new ChangeCursor.InWindow(upTo, Math.min((upTo - after) / 2, upTo - page.upTo()));
    }
    if (after == floor) {
      return new ChangeCursor.AtEnd();
    }
    // Stamps don't rise with revisions, as in a restore, but the group's time marks do.
    if (new Timeline(view).timeAfter(after) < query.sinceMs()) {
      resumeAt = Math.max(resumeAt, after);
      return new ChangeCursor.AtEnd();
    }
    return new ChangeCursor.InWindow(
        after, (upTo - after) * (covered <= page.changes().size() / 2 ? 2 : 1));
  }

  /** The revision before which all of the shards were in other groups. */
  private long firstAdoption() {
    return read.epoch() == ReadOperation.FORMER_OWNER
        ? 0
        : Arrays.stream(read.shards())
            .mapToLong(shard -> view.ownership().adoptedAt(read.tenantId(), shard))
            .min()
            .orElse(0);
  }

  private ChangeCursor searchRows(byte[] from) {
    Stream<MvccStore.KeyRange> kept =
        ranges(StoreKeys::keptShard, KeptNames.ofPrefix(query.prefix()));
    for (MvccStore.KeyRange range :
        (query.onlyDeletions() ? kept : Stream.concat(keyRanges(), kept)).toList()) {
      byte[] start = Arrays.compareUnsigned(from, range.start()) > 0 ? from : range.start();
      ShardCursor rows = new ShardCursor(view, upTo, start, range.end(), CHUNK);
      for (MvccStore.KeyVersion row = rows.peek(); row != null; row = rows.peek()) {
        if (work >= Work.TURN) {
          return new ChangeCursor.InRows(row.key());
        }
        work += (long) Work.VISITED_ROW + row.key().length;
        offerRow(row.key(), row.version());
        rows.advance();
      }
    }
    return new ChangeCursor.AtEnd();
  }

  private void offerRow(byte[] storeKey, Version stored) {
    byte[] name = StoreKeys.keyOf(storeKey);
    if (StoreKeys.isUserKey(storeKey)) {
      offer(name, stored.visibleRevision(), stored.version(), stored.stamp());
    } else {
      KeptRow kept = KeptRow.read(name);
      offer(kept.key(), kept.revision(), kept.version(), stored.stamp());
    }
  }

  /**
   * Writes of early releases have no stamp, and neither have the deletions that clean up after a
   * move.
   */
  private void offer(byte[] key, long revision, long version, Stamp stamp) {
    if (stamp.isKnown()
        && stamp.timeMs() >= found.thresholdMs()
        && query.selects(new ChangeMark(stamp.timeMs(), key, revision), version == 0)) {
      found.add(
          new Entry(
              key,
              NO_VALUE,
              revision,
              0,
              version,
              Entry.End.NEVER,
              view.modified(read.tenantId(), stamp)));
    }
  }

  private Stream<MvccStore.KeyRange> keyRanges() {
    return ranges(shard -> shard, query.prefix());
  }

  private Stream<MvccStore.KeyRange> ranges(IntUnaryOperator storedShard, byte[] prefix) {
    return Arrays.stream(read.shards())
        .map(storedShard)
        .sorted()
        .mapToObj(shard -> StoreKeys.of(read.tenantId(), shard, prefix))
        .map(start -> new MvccStore.KeyRange(start, KeyPrefix.end(start)));
  }
}
