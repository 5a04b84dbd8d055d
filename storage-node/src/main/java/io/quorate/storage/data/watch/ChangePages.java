package io.quorate.storage.data.watch;

import io.quorate.model.catalog.PausingJobs;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.storage.data.apply.state.RevisionHistory;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.TenantPause;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.ChangeBudget;
import io.quorate.storage.data.mvcc.MvccStore.ChangePage;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads pages of changes to a tenant's keys from a view. Has no side effects. */
public final class ChangePages {
  /** The store orders the changes of one revision by shard first. */
  private static final Comparator<Change> BY_REVISION_AND_KEY =
      Comparator.comparingLong(Change::revision)
          .thenComparing(Change::key, Arrays::compareUnsigned);

  private ChangePages() {}

  /**
   * Reads one page of the changes after a revision, or returns why they cannot be read.
   *
   * @param nowMs the group time, for computing remaining TTLs
   * @throws RevisionException if a compaction overtakes the search for the tenant's window, or for
   *     the parts of transactions
   */
  static ReadResult read(
      StateView view,
      ReadOperation.Changes request,
      long after,
      HistoryWindows windows,
      long nowMs) {
    ReadResult refused = refusal(view, request);
    if (refused != null) {
      return refused;
    }
    // The changes of a pause would show its partial states. Its last revision has none.
    long pausedUpTo = view.ownership().pause(request.tenantId()).reloadRevision() - 1;
    if (after < pausedUpTo) {
      return new ReadResult.Compacted(after, pausedUpTo);
    }
    RevisionHistory history = RevisionHistory.of(view, request.tenantId());
    if (history.record().isTracked() && after >= history.current()) {
      return new ReadResult.Changed(Math.max(after, view.position().revision()), List.of());
    }
    // A long poll is up to date, although its revision may be old: nothing in its range changed.
    long compactedUpTo = history.record().erasedRevision() - 1;
    if (request.waitMs() == 0 && after < compactedUpTo) {
      return new ReadResult.Compacted(after, compactedUpTo);
    }
    int previousBytes = request.filter().previousValues() ? Limits.MAX_PREVIOUS_BYTES : 0;
    ChangeBudget budget = new ChangeBudget(Limits.MAX_CHANGES, request.maxBytes(), previousBytes);
    ChangePage page;
    long from;
    try {
      long oldest = view.oldestRevision(request);
      long retained = history.withSameKeys(after == pausedUpTo ? after + 1 : after, oldest);
      if (retained == RevisionHistory.COMPACTED
          && history.record().isTracked()
          && after >= compactedUpTo
          && isUnchangedKey(view, request, after, oldest)) {
        retained = oldest;
      }
      if (retained == RevisionHistory.COMPACTED) {
        return new ReadResult.Compacted(after, oldest);
      }
      from = Math.max(after, retained);
      page = view.redacted().changes(ranges(request), from, budget);
    } catch (RevisionException e) {
      return e.isCompacted()
          ? new ReadResult.Compacted(after, e.position().compactRevision())
          : inFuture(after, e.position());
    }
    // The window limits the changes, and not the position: that of an idle watch may be older.
    if (request.waitMs() == 0 && !page.changes().isEmpty()) {
      long unchangedUpTo = page.changes().get(0).revision() - 1;
      long windowStart = windows.oldestReadable(view, request.tenantId(), unchangedUpTo);
      if (unchangedUpTo < windowStart) {
        return new ReadResult.Compacted(unchangedUpTo, windowStart);
      }
    }
    long paused =
        request.filter().isAtomic() || request.filter().transactions()
            ? firstInPause(view, request, page)
            : 0;
    if (paused != 0) {
      page = before(paused, page);
      if (page.changes().isEmpty()) {
        return new ReadResult.Compacted(
            after, view.ownership().pause(request.tenantId()).revision());
      }
    }
    MvccStore.Change purged = request.filter().puts() ? firstPurged(page) : null;
    if (purged != null) {
      page = before(purged.revision(), page);
      if (page.changes().isEmpty()) {
        return endAt(view, purged);
      }
    }
    ReadResult.Changed changed =
        changed(view, page, request, history.record().erasedRevision(), nowMs);
    PartMarks marks = new PartMarks(view, request.tenantId());
    return request.filter().transactions() ? marks.all(changed, from) : marks.ofChanges(changed);
  }

  private static ChangePage before(long revision, ChangePage page) {
    return new ChangePage(
        revision - 1,
        page.changes().stream().takeWhile(change -> change.revision() < revision).toList());
  }

  /** An atomic watch can't get a pause's changes as one event, so it ends at the first; else 0. */
  private static long firstInPause(StateView view, ReadOperation.Changes request, ChangePage page) {
    return page.changes().stream()
        .mapToLong(MvccStore.Change::revision)
        .filter(revision -> TenantPause.covers(view, request.tenantId(), revision))
        .findFirst()
        .orElse(0);
  }

  private static MvccStore.@Nullable Change firstPurged(ChangePage page) {
    for (MvccStore.Change change : page.changes()) {
      if (isPurged(change)) {
        return change;
      }
    }
    return null;
  }

  private static boolean isPurged(MvccStore.Change change) {
    Version next = change.next();
    return next != null && next.isPurged();
  }

  /**
   * Ends a watch at the put of a purged value, since skipping it would show a state that never
   * existed.
   */
  private static ReadResult endAt(StateView view, MvccStore.Change purged) {
    long purgedAt = Math.max(purged.revision(), view.purgedAt(purged.key()));
    long replacedAt = view.lastSuperseded(purged.key(), purged.revision(), purgedAt);
    return new ReadResult.Compacted(
        purged.revision() - 1, replacedAt == 0 ? purgedAt : replacedAt - 1);
  }

  private static ReadResult.Changed changed(
      StateView view,
      ChangePage page,
      ReadOperation.Changes request,
      long erasedRevision,
      long nowMs) {
    List<Change> changes = new ArrayList<>(page.changes().size());
    for (MvccStore.Change change : page.changes()) {
      if (isPurged(change)) {
        continue; // The watch wants no puts.
      }
      Change shown = change(view, change, nowMs);
      if (request.waitMs() == 0 && change.revision() <= erasedRevision) {
        shown = withoutPreviousValue(shown);
      }
      if (request.filter().wants(shown)) {
        changes.add(shown);
      }
    }
    if (request.shards().length > 1) {
      changes.sort(BY_REVISION_AND_KEY);
    }
    return new ReadResult.Changed(page.upTo(), changes);
  }

  /**
   * Whether the request is for one key, whose version at {@code oldest} already existed at {@code
   * after}. etcd's clients resume a quiet watch where it began, such as the wait for a lock.
   */
  private static boolean isUnchangedKey(
      StateView view, ReadOperation.Changes request, long after, long oldest) {
    byte[] key = request.start();
    if (request.shards().length != 1 || !Arrays.equals(request.end(), Keys.successor(key))) {
      return false;
    }
    Version then = view.get(StoreKeys.of(request.tenantId(), request.shards()[0], key), oldest);
    return then != null && then.visibleRevision() <= after;
  }

  /** An empty page at the view's revision, for watches that start from now. */
  public static ReadResult present(StateView view, ReadOperation.Changes request) {
    ReadResult refused = refusal(view, request);
    return refused != null
        ? refused
        : new ReadResult.Changed(view.position().revision(), List.of());
  }

  /** The error for a revision that does not exist yet. */
  public static ReadResult inFuture(long revision, Position present) {
    return new ReadResult.Refused(
        ErrorCode.REVISION_IN_FUTURE,
        "revision %s does not exist yet; the current revision is %s"
            .formatted(Long.toUnsignedString(revision), present.revision()));
  }

  /** The error for a shard that the group does not serve now. */
  public static ReadResult notServed(StateView view, int tenantId, int shard) {
    TenantPause pause = view.ownership().pause(tenantId);
    return new ReadResult.Refused(
        ErrorCode.STALE_EPOCH,
        pause.isActive() ? PausingJobs.describe(pause.jobId()) : "shard " + shard);
  }

  private static @Nullable ReadResult refusal(StateView view, ReadOperation.Changes request) {
    for (int shard : request.shards()) {
      if (!view.ownership().serves(request, shard)) {
        return notServed(view, request.tenantId(), shard);
      }
    }
    return null;
  }

  private static List<KeyRange> ranges(ReadOperation.Changes request) {
    int[] shards = request.shards().clone();
    Arrays.sort(shards);
    List<KeyRange> ranges = new ArrayList<>(shards.length);
    var watched = request.ranges();
    for (int shard : shards) {
      for (var keys : watched) {
        byte[] start = StoreKeys.of(request.tenantId(), shard, keys.start());
        byte[] end = StoreKeys.endOf(request.tenantId(), shard, keys.end());
        if (Arrays.compareUnsigned(start, end) < 0) {
          ranges.add(new KeyRange(start, end));
        }
      }
    }
    return ranges;
  }

  private static Change change(StateView view, MvccStore.Change change, long nowMs) {
    int tenantId = StoreKeys.tenantOf(change.key());
    Version next = view.written(change);
    Version previous = change.previous();
    byte[] key = StoreKeys.keyOf(change.key());
    return new Change(
        key,
        change.revision(),
        next == null ? null : view.entry(tenantId, key, next, nowMs),
        previous == null ? null : view.entry(tenantId, key, previous, nowMs),
        change.hasPreviousValue(),
        view.modified(tenantId, change.deletion()));
  }

  private static Change withoutPreviousValue(Change change) {
    Entry previous = change.previous();
    return previous == null
        ? change
        : new Change(
            change.key(),
            change.revision(),
            change.put(),
            new Entry(
                previous.key(),
                new byte[0],
                previous.modRevision(),
                previous.createRevision(),
                previous.version()),
            false,
            change.deleted());
  }
}
