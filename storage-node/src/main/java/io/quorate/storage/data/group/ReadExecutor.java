package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WorkReport;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.ReadRoutes;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.apply.state.LastCommit;
import io.quorate.storage.data.apply.state.RevisionHistory;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.TenantRevision;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.watch.ChangePages;
import io.quorate.storage.data.watch.HistoryWindows;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes reads on the published state. Thread-safe; the caller ensures that the state is fresh.
 */
final class ReadExecutor {
  private static final int ATTEMPTS = 3;
  private static final int COUNT_STEP_ROWS = 1_024;

  private final GroupStateMachine machine;
  private final GroupLimits limits;
  private final GroupClock clock;

  private volatile HistoryWindows windows = (view, tenantId, revision) -> 0;

  private volatile Admission admission = Admission.FREE;

  ReadExecutor(GroupStateMachine machine, GroupLimits limits, GroupClock clock) {
    this.machine = machine;
    this.limits = limits;
    this.clock = clock;
  }

  void limitHistory(HistoryWindows newWindows) {
    windows = newWindows;
  }

  HistoryWindows windows() {
    return windows;
  }

  void admitBy(Admission rules) {
    admission = rules;
  }

  /**
   * Returns results in the order of the operations. When the reply is full, the rest are rejected
   * as overloaded and can be retried; the first operation always runs. The reported work is only
   * that of rows and values which were read but not returned.
   */
  Reply<ReadResult> read(List<ReadOperation> operations, boolean isStale) {
    return read(operations, isStale, new long[operations.size()]);
  }

  /** The same for operations that have already caused some work, to which it adds. */
  Reply<ReadResult> read(List<ReadOperation> operations, boolean isStale, long[] work) {
    List<ReadResult> results = new ArrayList<>(operations.size());
    LongConsumer unreturned = units -> work[results.size()] += units;
    long bytes = 0;
    for (ReadOperation operation : operations) {
      long left = limits.replyBytes() - bytes;
      ReadResult result =
          left > 0
              ? read(operation, (int) left, isStale, unreturned)
              : refused(ErrorCode.OVERLOADED, "the reply is full");
      results.add(result);
      bytes += ResultSizes.of(result);
    }
    return new Reply.Results<>(results, null, new WorkReport(false, work));
  }

  private ReadResult read(
      ReadOperation operation, int maxBytes, boolean isStale, LongConsumer unreturned) {
    ErrorCode refused = admission.refusalOfRead(operation);
    if (refused != null) {
      return refused(refused, "");
    }
    for (int attempt = 1; ; attempt++) {
      try (StateView view = machine.view()) {
        if (!isStale && isLocked(view, operation)) {
          return refused(ErrorCode.KEY_LOCKED, "");
        }
        boolean isCurrentGet = operation instanceof ReadOperation.Get && operation.revision() == 0;
        ReadResult result =
            read(isCurrentGet ? view : view.redacted(), operation, maxBytes, null, unreturned);
        if (!isStale
            && operation instanceof ReadOperation.Scan
            && operation.revision() == 0
            && result instanceof ReadResult.Page first) {
          long lastCommit = LastCommit.at(view, operation.tenantId(), first.revision()).number();
          return new ReadResult.Page(first.revision(), first.more(), first.entries(), lastCommit);
        }
        // A later revision with the same keys may have served the page.
        return operation.revision() > 0 && result instanceof ReadResult.Page page
            ? new ReadResult.Page(operation.revision(), page.more(), page.entries())
            : result;
      } catch (QuorateException e) {
        if (e.code() != ErrorCode.REVISION_COMPACTED) {
          throw e;
        }
        return refused(e.code(), e.detail());
      } catch (RevisionException e) {
        if (e.position().compactRevision() > machine.position().revision()) {
          // The entry that discards this value is still being applied, so the caller retries later.
          throw e;
        }
        // A concurrent compaction can remove the revision of a read of the latest state, or
        // the time marks that a search was reading.
        if (attempt == ATTEMPTS) {
          return e.isCompacted()
              ? compacted(operation.revision(), e.position().compactRevision())
              : ChangePages.inFuture(operation.revision(), e.position());
        }
      }
    }
  }

  /** The transaction of an intent may already be visible in other groups. */
  private static boolean isLocked(StateView view, ReadOperation operation) {
    return view.transactions().hasIntents(operation.tenantId())
        && operation.revision() == 0
        && view.transactions().blocks(operation.tenantId(), KeyLocks.of(operation));
  }

  /**
   * @param ofEtcd the read around this one, which only etcd's API sends
   */
  private ReadResult read(
      StateView view,
      ReadOperation operation,
      int maxBytes,
      ReadOperation.@Nullable WithRevision ofEtcd,
      LongConsumer unreturned) {
    boolean isContinued = ofEtcd != null && ofEtcd.isContinued();
    if (operation instanceof ReadOperation.WithRevision wrapped) {
      ReadResult result = read(view, wrapped.read(), maxBytes, wrapped, unreturned);
      return result instanceof ReadResult.Refused
          ? result
          : new ReadResult.AtRevision(
              RevisionHistory.of(view, operation.tenantId()).current(), result);
    }
    // This comes first, because a revision of another group means nothing here.
    for (int shard : ReadRoutes.shards(operation)) {
      if (!view.ownership().serves(operation, shard)) {
        return ChangePages.notServed(view, operation.tenantId(), shard);
      }
    }
    Position position = view.position();
    long wanted = operation.revision();
    if (operation instanceof ReadOperation.RevisionAt at) {
      return revisionAt(view, at);
    }
    if (operation instanceof ReadOperation.Scan && ReadOperation.Scan.isAge(wanted)) {
      ReadResult found =
          revisionAt(
              view,
              new ReadOperation.RevisionAt(
                  operation.tenantId(), operation.epoch(), clock.wallMs() + wanted));
      if (!(found instanceof ReadResult.PastRevision past)) {
        return found;
      }
      wanted = past.revision();
    }
    // Revisions are unsigned in frames: a negative one is in the future.
    if (Long.compareUnsigned(wanted, position.revision()) > 0) {
      return ChangePages.inFuture(wanted, position);
    }
    if (operation instanceof ReadOperation.Commits commits) {
      return new CommitTimeline(view, commits.tenantId()).read(commits);
    }
    long revision = position.revision();
    if (wanted != 0) {
      // Checked once, before the page starts, so that the moving window cannot cut it off.
      RevisionHistory history = RevisionHistory.of(view, operation.tenantId());
      long compact = view.oldestRevision(operation);
      long oldest =
          Math.max(
              compact,
              windows.oldestReadable(view, operation.tenantId(), Math.max(wanted, compact)));
      revision = history.retained(wanted, oldest);
      long ownCompact =
          ofEtcd == null
              ? history.record().erasedRevision()
              : isContinued ? 0 : history.record().compactRevision();
      if (revision == RevisionHistory.COMPACTED && wanted >= Math.max(oldest, ownCompact)) {
        return refused(
            ErrorCode.REVISION_COMPACTED,
            "revision %s lies within the writes of a restore, a revert or a large deletion; read before or after that job"
                .formatted(wanted));
      } else if (revision == RevisionHistory.COMPACTED || wanted < ownCompact) {
        boolean isAtFormerOwner =
            wanted >= ownCompact
                && oldest
                    == view.ownership()
                        .adoptedAt(operation.tenantId(), ReadRoutes.shards(operation));
        return isAtFormerOwner
            ? new ReadResult.Compacted(wanted, oldest)
            : compacted(wanted, Math.max(oldest, ownCompact));
      }
    }
    return switch (operation) {
      case ReadOperation.Get get -> get(view, get, revision, unreturned);
      case ReadOperation.Versions versions -> {
        long oldest =
            Math.max(view.oldestRevision(versions), oldestReadable(view, versions.tenantId()));
        long purgedAt =
            view.purgedAt(StoreKeys.of(versions.tenantId(), versions.shard(), versions.key()));
        yield new VersionReader(view, versions, Math.max(oldest, purgedAt), clock)
            .page(revision, limits.scanTimeMs());
      }
      case ReadOperation.KeptVersions kept -> KeptVersionReader.page(view, kept);
      case ReadOperation.FindChanges find ->
          new ChangeFinder(view, find, oldestReadable(view, find.tenantId())).step();
      case ReadOperation.Count count -> count(view, count, revision, unreturned);
      case ReadOperation.KeptDifferences kept ->
          new KeptDifferenceReader(view, kept, revision, clock, unreturned)
              .page(limits.scanTimeMs());
      case ReadOperation.TenantState state -> state(view, state);
      case ReadOperation.Changes _, ReadOperation.EndPolls _ ->
          refused(ErrorCode.INVALID_ARGUMENT, "changes are asked for one at a time");
      case ReadOperation.OfLeases leases ->
          new LeaseReader(view, clock.nowMs(position), maxBytes, isContinued).read(leases);
      default -> scan(view, (ReadOperation.Scan) operation, revision, maxBytes, unreturned);
    };
  }

  /** The highest of the limits that the group, the tenant's window and its own compaction set. */
  private long oldestReadable(StateView view, int tenantId) {
    long compact = view.compactRevision(tenantId);
    long ownCompact = RevisionHistory.of(view, tenantId).record().erasedRevision();
    return Math.max(Math.max(compact, ownCompact), windows.oldestReadable(view, tenantId, compact));
  }

  private ReadResult revisionAt(StateView view, ReadOperation.RevisionAt at) {
    long nowMs = clock.wallMs();
    Timeline timeline = new Timeline(view);
    Optional<Timeline.Point> found;
    if (!at.isExact()) {
      found = timeline.at(at.timeMs(), nowMs);
    } else if (at.timeMs() == ReadOperation.RevisionAt.EARLIEST) {
      found = timeline.earliest(oldestReadable(view, at.tenantId()));
    } else {
      found = timeline.exactlyAt(at.tenantId(), at.timeMs(), nowMs);
    }
    return found
        .<ReadResult>map(
            point -> new ReadResult.PastRevision(point.revision(), point.reachedMs(), nowMs))
        .orElseGet(() ->
            refused(
                ErrorCode.REVISION_COMPACTED,
                "can't read at that time: the history was compacted, the group did not record"
                    + " times yet (it was new, or not all nodes were upgraded), or its leader's"
                    + " clock has gone back since; use a shorter"
                    + " 'before'"));
  }

  private ReadResult get(
      StateView view, ReadOperation.Get get, long revision, LongConsumer unreturned) {
    Version version = view.get(StoreKeys.of(get.tenantId(), get.shard(), get.key()), revision);
    if (version == null) {
      return new ReadResult.Absent(revision);
    }
    Version shown = get.withoutValue() && !version.isPurged() ? version.withoutValue() : version;
    unreturned.accept(version.value().length - shown.value().length);
    return new ReadResult.Found(
        view.entry(get.tenantId(), get.key(), shown, clock.nowMs(view.position())));
  }

  private ReadResult scan(
      StateView view,
      ReadOperation.Scan scan,
      long revision,
      int maxBytes,
      LongConsumer unreturned) {
    Set<Integer> shards = new HashSet<>();
    for (int shard : scan.shards()) {
      shards.add(shard);
    }
    if (scan.limit() < 1 || scan.maxBytes() < 0 || shards.size() != scan.shards().length) {
      return refused(ErrorCode.INVALID_ARGUMENT, "limit, bytes or shards of the scan");
    }
    long nowMs = clock.nowMs(view.position());
    return new ScanMerge(
            view, scan, revision, nowMs, maxBytes, limits.scanTimeMs(), clock, unreturned)
        .page();
  }

  private ReadResult count(
      StateView view, ReadOperation.Count count, long revision, LongConsumer unreturned) {
    long endNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limits.scanTimeMs());
    byte[] start = StoreKeys.of(count.tenantId(), count.shard(), count.start());
    byte[] end = StoreKeys.endOf(count.tenantId(), count.shard(), count.end());
    ShardCursor rows =
        new ShardCursor(
            view,
            revision,
            start,
            end,
            new ScanBudget(COUNT_STEP_ROWS, 1 << 20, true, false, unreturned));
    long keys = 0;
    for (KeyVersion row = rows.peek(); row != null; row = rows.peek()) {
      if (keys > 0 && keys % COUNT_STEP_ROWS == 0 && clock.nanoTime() - endNanos > 0) {
        return new ReadResult.Counted(revision, keys, StoreKeys.keyOf(row.key()));
      }
      keys++;
      rows.advance();
    }
    return new ReadResult.Counted(revision, keys, new byte[0]);
  }

  private ReadResult state(StateView view, ReadOperation.TenantState state) {
    RevisionHistory history = RevisionHistory.of(view, state.tenantId());
    TenantRevision record = history.record();
    TenantRevision oldest = TenantRevision.NONE;
    if (state.withOldest()) {
      long compact = view.oldestRevision(state);
      long windowStart = windows.oldestReadable(view, state.tenantId(), compact);
      oldest = history.beforeHistory(Math.max(compact, windowStart)).orElse(oldest);
    }
    List<byte[]> oldestKeys = oldest.keys();
    return new ReadResult.TenantState(
        record.isTracked(),
        history.current(),
        record.compactRevision(),
        record.emptyAt(),
        machine.usage(state.tenantId()).bytes(),
        oldestKeys == null ? 0 : oldest.lastChange(),
        oldestKeys == null ? List.of() : oldestKeys);
  }

  private static ReadResult compacted(long revision, long keptSince) {
    return refused(
        ErrorCode.REVISION_COMPACTED,
        "revision %s has been compacted; the oldest readable revision is %s"
            .formatted(revision, keptSince));
  }

  private static ReadResult refused(ErrorCode code, String detail) {
    return new ReadResult.Refused(code, detail);
  }
}
