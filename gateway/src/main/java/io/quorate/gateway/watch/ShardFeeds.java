package io.quorate.gateway.watch;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.model.watch.WatchCursor;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The feeds of one {@link FeedSource}, and the choice of their scopes. Usually there is one feed.
 *
 * <p>A single range is followed by itself. For a second one, a feed follows all keys, so that
 * further watches need no request. If that brings too many unwanted changes, it narrows to the
 * watched ranges. A pending poll can't be widened, so a range that no feed covers starts a new one,
 * and the subscriptions of older feeds move there when their polls return. On its event loop only.
 */
final class ShardFeeds {
  /** From this number on, a new feed follows all keys, so that it can replace the others. */
  private static final int MAX_NARROW_FEEDS = 8;

  /** Unwanted changes may take about 64 KiB a second, after a burst of eight seconds' worth. */
  private static final long NANOS_PER_UNWANTED_BYTE = 16_000;

  private static final long BURST_NANOS = 8_000_000_000L;
  private static final long BUSY_NANOS = 60_000_000_000L;

  /** What a page and a change cost besides their bytes. */
  private static final int PAGE_OVERHEAD_BYTES = 2 << 10;

  private static final int CHANGE_OVERHEAD_BYTES = 128;

  /** How many reads of all keys a watch waits for, before it reads its own. */
  private static final int MAX_BACKFILLS = 3;

  private final FeedSource source;
  private final Dispatcher dispatcher;
  private final HistoryReads history;
  private final BufferBudget.Share room;
  private final Runnable whenUnused;

  /** The oldest first. */
  private final List<ChangeFeed> feeds = new ArrayList<>(1);

  /** The keys of the reads in flight, one entry for each. */
  private final Map<WatchedKeys, Integer> reading = new HashMap<>(2);

  private Future<?> backfill = Future.succeededFuture();

  /** One page of all keys does not lead from this revision to the feed. */
  private long tooOld = -1;

  /** When the unwanted changes so far are paid for. */
  private long paidNanos;

  private long busyUntilNanos;

  ShardFeeds(
      FeedSource source,
      Dispatcher dispatcher,
      HistoryReads history,
      BufferBudget.Share room,
      Runnable whenUnused) {
    this.source = source;
    this.dispatcher = dispatcher;
    this.history = history;
    this.room = room;
    this.whenUnused = whenUnused;
    this.paidNanos = now();
    this.busyUntilNanos = paidNanos;
  }

  private long now() {
    return dispatcher.timer().nanoTime();
  }

  long deadline() {
    return history.deadline();
  }

  private boolean isBusy() {
    return busyUntilNanos - now() > 0;
  }

  /** The newest feed that has a watch's changes. */
  @Nullable ChangeFeed covering(WatchedKeys keys) {
    for (ChangeFeed feed : feeds.reversed()) {
      if (feed.scope().covers(keys)) {
        return feed;
      }
    }
    return null;
  }

  @Nullable FeedProgress progress() {
    return feeds.isEmpty() ? null : feeds.getLast().progress();
  }

  /**
   * Attaches a subscription that has reached the feed of its keys, or else the group's latest
   * changes.
   */
  void subscribe(Subscription subscription) {
    WatchedKeys keys = subscription.keys();
    ChangeFeed feed = covering(keys);
    if (feed == null || !feed.continuesFrom(keys, subscription.position())) {
      boolean isNarrow = feeds.isEmpty() || (isBusy() && feeds.size() < MAX_NARROW_FEEDS);
      feed = start(isNarrow ? FeedScope.of(keys) : allKeys(keys), subscription.position());
    }
    subscription.moveTo(feed);
  }

  private FeedScope allKeys(WatchedKeys keys) {
    return FeedScope.all(
        feeds.stream()
            .map(feed -> feed.scope().filter())
            .filter(ChangeFilter::previousValues)
            .findAny()
            .orElse(keys.filter()));
  }

  private ChangeFeed start(FeedScope scope, long position) {
    ChangeFeed feed = new ChangeFeed(this, source, scope, position, dispatcher, room);
    feeds.add(feed);
    dispatcher.timer().soon(feed::send);
    return feed;
  }

  /** Moves a feed's subscriptions to newer feeds, where they miss nothing. */
  void merge(ChangeFeed older) {
    if (feeds.getLast().equals(older)) {
      return;
    }
    for (Subscription subscription : older.subscriptions()) {
      ChangeFeed newer = covering(subscription.keys());
      if (newer != null
          && !newer.equals(older)
          && newer.continuesFrom(subscription.keys(), subscription.position())) {
        subscription.moveTo(newer);
      }
    }
  }

  /** Counts the unwanted changes of a page, and returns whether they exceed their budget. */
  boolean isTooMuch(List<Change> unwanted) {
    if (unwanted.isEmpty()) {
      return false;
    }
    long bytes =
        PAGE_OVERHEAD_BYTES
            + unwanted.stream().mapToLong(change -> CHANGE_OVERHEAD_BYTES + change.bytes()).sum();
    long owedNanos = Math.max(0, paidNanos - now()) + bytes * NANOS_PER_UNWANTED_BYTE;
    boolean isTooMuch = owedNanos > BURST_NANOS;
    paidNanos = now() + Math.min(owedNanos, BURST_NANOS);
    busyUntilNanos = isTooMuch ? now() + BUSY_NANOS : busyUntilNanos;
    return isTooMuch;
  }

  /** The scope of all subscriptions, or the current one if there are none. */
  FeedScope narrowed(FeedScope current) {
    List<WatchedKeys> watched =
        feeds.stream()
            .flatMap(feed -> feed.subscriptions().stream())
            .map(Subscription::keys)
            .toList();
    return watched.isEmpty()
        ? current
        : FeedScope.covering(
            watched,
            dispatcher.routing().table().hasSafeDefaults() ? ReadOperation.Changes.MAX_GAPS : 0);
  }

  void remove(ChangeFeed feed) {
    feeds.remove(feed);
    endIfUnused();
  }

  private void endIfUnused() {
    if (feeds.isEmpty() && reading.isEmpty()) {
      whenUnused.run();
    }
  }

  /**
   * As {@link HistoryReads#read}, but without a request if a feed shows that nothing has changed.
   *
   * @param least the revision that such a response must reach
   */
  Future<HistoryReads.Response> read(WatchedKeys keys, WatchCursor cursor, int part, long least) {
    reading.merge(keys, 1, Integer::sum);
    return read(keys, cursor, part, least, MAX_BACKFILLS)
        .andThen(_ -> {
          reading.computeIfPresent(keys, (_, count) -> count == 1 ? null : count - 1);
          endIfUnused();
        });
  }

  private Future<HistoryReads.Response> read(
      WatchedKeys keys, WatchCursor cursor, int part, long least, int backfills) {
    long after = cursor.at().at(part);
    ChangeFeed feed = covering(keys);
    if (feed != null && feed.position() >= least && feed.recent().isUnchanged(keys, after)) {
      return Future.succeededFuture(
          new HistoryReads.Response(after, new ReadResult.Changed(feed.position(), List.of())));
    }
    boolean othersGain =
        feed == null
            ? !feeds.isEmpty() || reading.size() > 1
            : feed.scope().isAll() && after < feed.recent().since();
    if (!othersGain || backfills == 0 || after <= tooOld || isBusy()) {
      return history.read(keys, cursor, part);
    }
    boolean isOwn = backfill.isComplete();
    if (isOwn) {
      ChangeFilter filter =
          new ChangeFilter(true, true, false, source.hasTransactions(), source.isAtomic());
      backfill =
          dispatcher
              .changes(
                  cursor.layout().groups().get(part).group(),
                  source.changes(FeedScope.all(filter), after, 0),
                  deadline())
              .andThen(read -> {
                if (read.succeeded()) {
                  backfilled(keys, after, read.result());
                }
              });
    }
    return backfill.compose(_ -> read(keys, cursor, part, least, isOwn ? 0 : backfills - 1));
  }

  /** Adds a page of all keys to the recent keys of a feed, which it starts if necessary. */
  private void backfilled(WatchedKeys keys, long after, ReadResult result) {
    if (!(result instanceof ReadResult.Changed page)) {
      tooOld = result instanceof ReadResult.Compacted ? after : tooOld;
      return;
    }
    ChangeFeed feed = covering(keys);
    if (!isTooMuch(page.changes())
        && (feed == null || !feed.scope().isAll())
        && !HistoryReads.isFull(page, FeedSource.PAGE_BYTES)) {
      feed = start(allKeys(keys), page.upTo());
    }
    if (feed == null || !feed.scope().isAll() || page.upTo() < feed.recent().since()) {
      tooOld = after;
      return;
    }
    long known = feed.recent().since();
    feed.recent().prepend(after, page.changes());
    if (source.hasTransactions() && !page.parts().isEmpty()) {
      feed.recent().evictUpTo(Math.min(known, page.parts().getLast().revision()));
    }
  }
}
