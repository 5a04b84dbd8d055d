package io.quorate.gateway.watch;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.watch.WatchCursor;
import io.quorate.model.watch.WatchedKeys;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The feeds of one event loop, by their sources. On its event loop only. */
final class Feeds {
  private static final long RECENT_KEYS_BYTES = 8 << 20;

  private final Dispatcher dispatcher;
  private final HistoryReads history;
  private final BufferBudget recentKeys = new BufferBudget(RECENT_KEYS_BYTES);
  private final Map<FeedSource, ShardFeeds> bySource = new HashMap<>();

  Feeds(Dispatcher dispatcher, HistoryReads history) {
    this.dispatcher = dispatcher;
    this.history = history;
  }

  private ShardFeeds of(WatchedKeys keys, ShardLayout layout, int part) {
    return bySource.computeIfAbsent(
        FeedSource.of(keys, layout, part),
        source ->
            new ShardFeeds(
                source,
                dispatcher,
                history,
                recentKeys.of(keys.tenantId()),
                () -> bySource.remove(source)));
  }

  /** As {@link ShardFeeds#read}. Groups that have given the shards away have no feeds. */
  Future<HistoryReads.Response> read(WatchedKeys keys, WatchCursor cursor, int part, long least) {
    return cursor.layout().isCurrent()
        ? of(keys, cursor.layout(), part).read(keys, cursor, part, least)
        : history.read(keys, cursor, part);
  }

  Subscription subscribe(
      WatchedKeys keys, WatchCursor from, int part, Subscription.Subscriber subscriber) {
    Subscription subscription = new Subscription(keys, from.at().at(part), subscriber);
    of(keys, from.layout(), part).subscribe(subscription);
    return subscription;
  }

  /** The position of the feed that has a watch's changes in one group; empty if there is none. */
  OptionalLong position(WatchedKeys keys, ShardLayout layout, int part) {
    ShardFeeds feeds = bySource.get(FeedSource.of(keys, layout, part));
    ChangeFeed feed = feeds == null ? null : feeds.covering(keys);
    return feed == null ? OptionalLong.empty() : OptionalLong.of(feed.position());
  }

  @Nullable FeedProgress progress(WatchedKeys keys, ShardLayout layout) {
    ShardFeeds feeds = bySource.get(FeedSource.of(keys, layout, 0));
    return feeds == null ? null : feeds.progress();
  }

  boolean isEmpty() {
    return bySource.isEmpty() && recentKeys.usedBytes() == 0;
  }
}
