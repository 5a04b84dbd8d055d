package io.quorate.gateway.scan;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.routing.TenantRoute;
import io.quorate.model.scan.Folders;
import io.quorate.model.scan.GroupCursor;
import io.quorate.model.scan.MergedScan;
import io.quorate.model.scan.ScanRange;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads a {@link MergedScan} through the dispatcher, in chunks of the caller's size.
 *
 * <p>A group may hold all of the next rows or none, but fetching a whole chunk from each would
 * multiply the reads by the number of groups. Keys are spread by a hash, so each fetch is for a
 * group's share and a little more, and the group that runs out first is fetched from again.
 *
 * <p>Used on one event loop, one chunk at a time.
 */
public final class Scanner {
  private static final int EXTRA_ROWS = 8;
  private static final int MIN_FETCH_BYTES = 64 << 10;
  private static final int MAX_FETCH_BYTES = 1 << 20;

  /** Limit on consecutive fetches that return no rows but report more. */
  private static final int MAX_EMPTY_FETCHES = 16;

  private final Dispatcher dispatcher;
  private final int tenantId;
  private final ScanRange range;
  private final @Nullable PageToken token;
  private final Folders folders;
  private final long fingerprint;
  private final boolean keysOnly;
  private final boolean stale;

  // Chosen again if a move rejects the first fetches.
  private long routeEpoch;
  private ShardLayout layout;
  private MergedScan merge;
  private boolean hasBegun;
  private boolean isProbe;

  private byte @Nullable [] lastKey;
  private int emptyFetches;
  private int rounds;
  private @Nullable ReadPoint point;
  private @Nullable Instant asOf;

  /**
   * Rows in order.
   *
   * @param more whether the scan has not reached its end
   */
  public record Chunk(List<Entry> rows, boolean more) {}

  /**
   * Limits for one chunk.
   *
   * @param deadlineNanos after this, a chunk that has rows is returned without further fetches
   */
  public record Budget(int rows, long bytes, long deadlineNanos, long fetchTimeoutNanos) {}

  /**
   * Starts or resumes a scan. It returns only the first row of each of the listing's folders.
   *
   * @param token where an earlier page ended, or null
   * @param point chooses the revisions of a scan without a token; null for the latest ones
   * @throws QuorateException REVISION_COMPACTED when the history of that page is gone,
   *     PAGE_TOKEN_INVALID
   */
  Scanner(
      Dispatcher dispatcher,
      int tenantId,
      ScanRange requested,
      boolean stale,
      @Nullable PageToken token,
      @Nullable ReadPoint point,
      Listing listing) {
    // An empty range is read only for its revisions; its bounds may be inverted.
    this.range =
        requested.empty()
            ? new ScanRange(
                requested.start(), requested.start(), requested.keysOnly(), requested.reverse())
            : requested;
    if (token != null) {
      token.requireWithin(range);
    }
    this.token = token;
    this.folders = listing.folders();
    this.dispatcher = dispatcher;
    this.tenantId = tenantId;

    this.keysOnly = requested.keysOnly();
    this.fingerprint = fingerprint(requested, point, listing);
    this.point = token == null ? point : null;
    this.stale = stale;
    route();
  }

  private Scanner(Scanner whole, ScanRange part) {
    this.dispatcher = whole.dispatcher;
    this.tenantId = whole.tenantId;
    this.range = part;
    this.token = null;
    this.folders = Folders.NONE;
    this.fingerprint = part.fingerprint();
    this.keysOnly = part.keysOnly();
    this.stale = whole.stale;
    this.routeEpoch = whole.routeEpoch;
    this.layout = whole.layout;
    this.merge = new MergedScan(tenantId, layout, part, folders);
    this.hasBegun = true;
    SortedMap<String, Long> revisions = whole.revisions();
    merge.pin(groupId -> Objects.requireNonNull(revisions.get(groupId)));
  }

  /**
   * Starts a scan of a part of this one's range at the same revisions, after this one's first
   * chunk. It fails with STALE_EPOCH if the shards have moved since.
   */
  Scanner within(ScanRange part) {
    return new Scanner(this, part);
  }

  private void route() {
    TenantRoute tenant = dispatcher.routing().table().tenant(tenantId);
    routeEpoch = tenant.epoch();
    // Route by the whole range: the rest may be narrower, but the token lists all its groups.
    layout = tenant.layout(range.start(), range.end());
    if (token != null && token.routeEpoch() <= routeEpoch) {
      layout = layout.at(token.revisions());
    } else if (point != null) {
      layout = point.layout(layout);
    }
    ScanRange rest = token == null ? range : range.after(token.lastKey());
    merge = new MergedScan(tenantId, layout, isProbe ? rest.onlyStart() : rest, folders);
  }

  /** Fixes the revisions that a token or a read point asks for. */
  private Future<?> pin(long deadlineNanos) {
    PageToken resumed = token;
    if (resumed != null) {
      if (resumed.routeEpoch() > routeEpoch) {
        throw ErrorCode.STALE_EPOCH.error("this gateway does not know the scan's routes yet");
      } else if (resumed.revisions().size() != layout.groups().size()) {
        throw moved();
      }
      merge.pin(groupId -> layout.clamp(groupId, pinned(resumed, groupId)));
      merge.skipFolderOf(resumed.lastKey());
    }
    if (point instanceof ReadPoint.Snapshot && needsNoCut()) {
      asOf = Instant.ofEpochMilli(dispatcher.timer().clusterTimeMs());
      return Future.succeededFuture();
    }
    return point == null
        ? Future.succeededFuture()
        : point
            .choose(dispatcher, tenantId, merge.groups(), deadlineNanos)
            .compose(chosen -> pin(chosen, deadlineNanos));
  }

  /**
   * A cut of a participant alone could miss a transaction that is visible elsewhere. A read can't.
   */
  private boolean needsNoCut() {
    return layout.groups().size() == 1
        && dispatcher.routing().table().tenant(tenantId).groups().size() > 1
        && dispatcher.routing().table().hasTransactions();
  }

  private Future<?> pin(ReadPoint.Chosen chosen, long deadlineNanos) {
    asOf = chosen.asOf();
    if (point instanceof ReadPoint.Past past
        && asOf != null
        && asOf.toEpochMilli() < layout.begunBy().getAtMs()) {
      // A move lies between the time that was reached and the requested one.
      return pinAt(new ReadPoint.Past(asOf.toEpochMilli(), past.wallClockMs()), deadlineNanos);
    }
    ToLongFunction<String> revisionOf =
        groupId -> layout.clamp(groupId, chosen.revisionOf().applyAsLong(groupId));
    if (point instanceof ReadPoint.Snapshot
        || layout.groups().size() == 1
        || !dispatcher.routing().table().hasTransactions()) {
      merge.pin(revisionOf);
      return Future.succeededFuture();
    }
    return new WholePosition(dispatcher, tenantId, layout, deadlineNanos)
        .before(new ReadPoint.Chosen(revisionOf, asOf))
        .compose(whole -> pinWhole(whole, deadlineNanos).mapEmpty());
  }

  private Future<?> pinWhole(ReadPoint.Chosen whole, long deadlineNanos) {
    Instant reached = whole.asOf();
    if (point instanceof ReadPoint.Past past && asOf != null && reached != null) {
      Optional<ReadPoint.Past> other =
          past.afterSetback(asOf.toEpochMilli(), reached.toEpochMilli());
      if (other.isPresent()) {
        return pinAt(other.get(), deadlineNanos);
      }
    }
    asOf = reached;
    merge.pin(whole.revisionOf());
    return Future.succeededFuture();
  }

  private Future<?> pinAt(ReadPoint earlier, long deadlineNanos) {
    point = earlier;
    route();
    return pin(deadlineNanos);
  }

  /** Starts a scan at the beginning of its range; used by streams. */
  public static Scanner begin(Dispatcher dispatcher, int tenantId, ScanRange range, boolean stale) {
    return new Scanner(dispatcher, tenantId, range, stale, null, null, Listing.PLAIN);
  }

  static Scanner beginAt(Dispatcher dispatcher, int tenantId, ScanRange range, ReadPoint point) {
    return new Scanner(dispatcher, tenantId, range, false, null, point, Listing.PLAIN);
  }

  /** Identifies a scan in its tokens: a snapshot scan can't continue from another scan's token. */
  static long fingerprint(ScanRange range, @Nullable ReadPoint point, Listing listing) {
    long hash = range.fingerprint() ^ listing.fingerprint();
    return point instanceof ReadPoint.Snapshot(boolean isRequested) && isRequested ? ~hash : hash;
  }

  private static QuorateException moved() {
    return ErrorCode.REVISION_COMPACTED.error(
        "shards have moved since this scan started; start it again without page_token");
  }

  public Future<Chunk> next(Budget budget) {
    if (hasBegun) {
      return fetchChunk(budget);
    }
    return firstChunk(budget, dispatcher.timer().nanoTime() + budget.fetchTimeoutNanos(), 1);
  }

  /**
   * Instead of {@link #next}, only chooses the revisions of a read point, and checks that each
   * group still has its own. A search for the first row would pass over all keys that were created
   * since.
   */
  Future<Void> probe(Budget budget) {
    isProbe = true;
    route();
    return next(budget).mapEmpty();
  }

  private Future<Chunk> firstChunk(Budget budget, long deadlineNanos, int starts) {
    boolean isOfPresent = token == null && (point == null || point instanceof ReadPoint.Snapshot);
    return start(budget, deadlineNanos)
        .recover(failure ->
            isOfPresent
                    && MergedScan.startsAgain(failure, starts)
                    && deadlineNanos - dispatcher.timer().nanoTime() > 0
                ? firstChunk(budget, deadlineNanos, starts + 1)
                : Future.failedFuture(failure));
  }

  private Future<Chunk> start(Budget budget, long deadlineNanos) {
    return dispatcher.retryStale(
        tenantId,
        deadlineNanos,
        () -> {
          if (hasBegun) {
            route();
          }
          hasBegun = true;
          return pin(deadlineNanos).compose(pinned -> fetchChunk(budget));
        });
  }

  private Future<Chunk> fetchChunk(Budget budget) {
    Run run = new Run(budget);
    run.step();
    return run.promise.future();
  }

  /**
   * The time that a snapshot or past scan reached; known after the first chunk of its first page.
   */
  public Optional<Instant> asOf() {
    return Optional.ofNullable(asOf);
  }

  /** How often the scan has waited for its groups. */
  int rounds() {
    return rounds;
  }

  int tenantId() {
    return tenantId;
  }

  boolean keysOnly() {
    return keysOnly;
  }

  /** Group to revision; complete after the first chunk. */
  public SortedMap<String, Long> revisions() {
    return merge.revisions();
  }

  /** Returns the token that resumes after the last returned row, which must exist. */
  public String pageToken() {
    byte[] last = lastKey;
    if (last == null) {
      throw new IllegalStateException("no row was given out");
    }
    return pageToken(last);
  }

  /** Returns the token that resumes after a returned row. */
  String pageToken(byte[] last) {
    return new PageToken(tenantId, routeEpoch, fingerprint, last, revisions()).encode();
  }

  private static long pinned(PageToken token, String groupId) {
    Long revision = token.revisions().get(groupId);
    if (revision == null) {
      throw moved();
    }
    return revision;
  }

  /** Builds one chunk: fetches for the empty cursors, merges in key order, and repeats. */
  private final class Run {
    private final Budget budget;
    private final Promise<Chunk> promise = Promise.promise();
    private final List<Entry> rows = new ArrayList<>();
    private long bytes;
    private int inFlight;

    Run(Budget budget) {
      this.budget = budget;
    }

    void step() {
      bytes += merge.take(rows, budget.rows(), budget.bytes() - bytes);
      List<GroupCursor> drained = merge.drained();
      boolean isFull = rows.size() >= budget.rows() || bytes >= budget.bytes();
      boolean isLate =
          !rows.isEmpty() && dispatcher.timer().nanoTime() - budget.deadlineNanos() >= 0;
      if (isFull || isLate || drained.isEmpty()) {
        finish();
      } else {
        fetch(drained);
      }
    }

    private void finish() {
      if (!rows.isEmpty()) {
        lastKey = rows.get(rows.size() - 1).key();
      }
      promise.tryComplete(new Chunk(rows, merge.activeGroups() > 0));
    }

    private void fetch(List<GroupCursor> drained) {
      int active = merge.activeGroups();
      int wanted = budget.rows() - rows.size();
      int share = active == 1 ? wanted : Math.min(wanted, wanted / active * 5 / 4 + EXTRA_ROWS);
      long shareBytes = (budget.bytes() - bytes) / active;
      int fetchBytes = (int) Math.min(MAX_FETCH_BYTES, Math.max(MIN_FETCH_BYTES, shareBytes));
      long deadline = dispatcher.timer().nanoTime() + budget.fetchTimeoutNanos();
      rounds++;
      inFlight = drained.size();
      for (GroupCursor cursor : drained) {
        ReadOperation scan = cursor.fetch(Math.min(share, Limits.MAX_SCAN_ROWS), fetchBytes);
        dispatcher
            .scan(cursor.group(), scan, stale, deadline)
            .onComplete(result -> fetched(cursor, result), promise::tryFail);
      }
    }

    private void fetched(GroupCursor cursor, ReadResult result) {
      try {
        cursor.fetched(result);
      } catch (QuorateException | IllegalStateException e) {
        promise.tryFail(e);
        return;
      }
      emptyFetches = cursor.stalled() ? emptyFetches + 1 : 0;
      if (emptyFetches > MAX_EMPTY_FETCHES) {
        promise.tryFail(ErrorCode.OVERLOADED.error("the scan made no progress; retry it"));
      } else if (--inFlight == 0 && !promise.future().isComplete()) {
        step();
      }
    }
  }
}
