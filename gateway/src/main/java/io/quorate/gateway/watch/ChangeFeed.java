package io.quorate.gateway.watch;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.LoopTimer;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.model.routing.TenantRoute;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Follows the changes of a scope with one long poll, and passes them to its subscriptions. It holds
 * one page at a time, and does not poll while a subscriber has a large backlog.
 *
 * <p>A poll can't be cancelled at its group. So a feed without subscriptions lasts until its poll
 * returns, and clients that keep reopening a watch share it. On its event loop only.
 */
final class ChangeFeed {
  private static final int MIN_WAIT_MS = 15_000;
  private static final int WAIT_SPREAD_MS = 10_000;

  /** Merging and narrowing visit all subscriptions, so not every page may cause them. */
  private static final long MERGE_NANOS = 1_000_000_000;

  private static final long NARROW_NANOS = 2_000_000_000;

  private final ShardFeeds owner;
  private final FeedSource source;
  private final Dispatcher dispatcher;
  private final LoopTimer timer;
  private final RecentKeys recent;
  private final SubscriptionIndex subscriptions = new SubscriptionIndex();
  private FeedScope scope;

  /** The revision up to which all changes were passed to the subscriptions. */
  private long position;

  /** The position up to which the feed may have missed changes outside of its scope. */
  private long unseenUpTo;

  private long lastChange;

  /** The subscriptions that the next poll waits for. */
  private final Deque<Subscription> notified = new ArrayDeque<>(1);

  private boolean isWaiting;
  private int failures;
  private long mergedNanos;
  private long narrowedNanos;
  private Future<?> endingPoll = Future.succeededFuture();

  ChangeFeed(
      ShardFeeds owner,
      FeedSource source,
      FeedScope scope,
      long position,
      Dispatcher dispatcher,
      BufferBudget.Share room) {
    this.owner = owner;
    this.source = source;
    this.scope = scope;
    this.position = position;
    this.unseenUpTo = position;
    this.dispatcher = dispatcher;
    this.timer = dispatcher.timer();
    this.recent = new RecentKeys(room, position);
    this.mergedNanos = timer.nanoTime();
    this.narrowedNanos = mergedNanos - NARROW_NANOS;
  }

  long position() {
    return position;
  }

  FeedScope scope() {
    return scope;
  }

  RecentKeys recent() {
    return recent;
  }

  List<Subscription> subscriptions() {
    return subscriptions.all();
  }

  /** Null after a failed poll, until the group has responded again. */
  @Nullable FeedProgress progress() {
    return failures > 0 ? null : new FeedProgress(lastChange, unseenUpTo);
  }

  /** Whether a watch at this revision can subscribe without missing a change. */
  boolean continuesFrom(WatchedKeys keys, long revision) {
    return revision >= position || recent.isUnchanged(keys, revision);
  }

  void add(Subscription subscription) {
    subscriptions.add(subscription);
  }

  void remove(Subscription subscription) {
    subscriptions.remove(subscription);
    resume();
  }

  void poll() {
    if (timer.nanoTime() - mergedNanos >= MERGE_NANOS) {
      mergedNanos = timer.nanoTime();
      owner.merge(this);
    }
    if (subscriptions.isEmpty()) {
      close();
    } else {
      send();
    }
  }

  /** Polls by the newest route, since the group's members may have changed. */
  void send() {
    TenantRoute tenant = dispatcher.routing().table().find(source.tenantId());
    if (tenant == null) {
      retryLater();
    } else if (tenant.epoch() != source.epoch()) {
      dissolve();
    } else {
      dispatcher
          .awaitChanges(
              tenant.groupOf(source.firstShard()),
              source.changes(scope, position, MIN_WAIT_MS + timer.random(WAIT_SPREAD_MS)))
          .onComplete(this::polled, _ -> retryLater());
    }
  }

  private void retryLater() {
    timer.schedule(dispatcher.retries().delayMs(source.tenantId(), failures++), this::poll);
  }

  private void polled(ReadResult result) {
    if (result instanceof ReadResult.Changed page) {
      failures = 0;
      pass(page);
    } else if (WatchErrors.isStale(result)) {
      dispatcher.routing().suspectStale();
      retryLater();
    } else {
      if (result instanceof ReadResult.Compacted compacted) {
        // The poll has found no change up to there, and an older position may be compacted.
        position = Math.max(position, compacted.after());
      }
      // The cause, such as a purged key, may concern only some watches. Their own reads show which.
      dissolve();
    }
  }

  private void pass(ReadResult.Changed page) {
    SubscriptionIndex.Matches matches = subscriptions.match(page, source.hasTransactions());
    List<Subscription> incomplete = new ArrayList<>(0);
    // Clients are called only once all positions are consistent again.
    matches
        .changes()
        .forEach((subscription, changes) -> {
          if (subscription.accept(page, changes)) {
            notified.add(subscription);
          } else {
            subscription.cancel();
            incomplete.add(subscription);
          }
        });
    advance(page);
    if (owner.isTooMuch(matches.unwanted()) && timer.nanoTime() - narrowedNanos >= NARROW_NANOS) {
      narrowedNanos = timer.nanoTime();
      scope = owner.narrowed(scope);
      recent.evictUpTo(position);
    }
    incomplete.forEach(subscription -> subscription.subscriber().dissolve());
    long delayNanos =
        notified.stream().mapToLong(one -> one.subscriber().fetchDelayNanos()).max().orElse(0);
    notified.forEach(subscription -> subscription.subscriber().deliver());
    if (delayNanos == 0) {
      pollWhenDelivered();
    } else {
      timer.scheduleNanos(delayNanos, this::pollWhenDelivered);
    }
  }

  private void advance(ReadResult.Changed page) {
    position = Math.max(position, page.upTo());
    recent.append(page.changes());
    if (source.hasTransactions() && !page.parts().isEmpty()) {
      recent.evictUpTo(page.parts().getLast().revision());
    }
    if (!scope.isAll()) {
      unseenUpTo = position;
    } else if (!page.changes().isEmpty()) {
      lastChange = page.changes().getLast().revision();
    }
  }

  private void pollWhenDelivered() {
    while (!notified.isEmpty() && !notified.getFirst().subscriber().isBacklogged()) {
      notified.removeFirst();
    }
    isWaiting = !notified.isEmpty();
    if (!isWaiting) {
      poll();
    }
  }

  /** Called when a subscriber's backlog has shrunk. */
  void resume() {
    if (isWaiting) {
      isWaiting = false;
      // The next poll can dissolve the subscriber that is calling.
      timer.soon(this::pollWhenDelivered);
    }
  }

  /** Makes the pending poll reply now. Watchers that request this at once share one request. */
  Future<?> endPoll() {
    if (endingPoll.isComplete()) {
      endingPoll =
          dispatcher.read(
              source.tenantId(),
              source.firstShard(),
              epoch ->
                  new ReadOperation.EndPolls(source.tenantId(), epoch, scope.start(), scope.end()),
              owner.deadline());
    }
    return endingPoll;
  }

  private void dissolve() {
    close();
    subscriptions.all().forEach(subscription -> subscription.subscriber().dissolve());
  }

  private void close() {
    recent.evictUpTo(Long.MAX_VALUE);
    owner.remove(this);
  }
}
