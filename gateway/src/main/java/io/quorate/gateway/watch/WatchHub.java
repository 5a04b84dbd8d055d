package io.quorate.gateway.watch;

import static java.util.Objects.requireNonNull;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.fair.LoopScheduler;
import io.quorate.gateway.fair.SharedLimit;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.metrics.WatchState;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.routing.TenantRoute;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.WatchStart;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.core.http.HttpConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All watches of one event loop, and the feeds and broadcasts that notify them. On its event loop
 * only.
 */
public final class WatchHub {
  private static final long MAX_HEARTBEAT_MS = 15_000;
  private static final int TICK_MS = 1_000;
  private static final int THROTTLE_RETRY_MS = 10;

  private final Dispatcher dispatcher;
  private final LoopScheduler loop;
  private final BufferBudget budget;
  private final SharedLimit limit;
  private final IntPredicate mayReceive;
  private final HistoryReads history;
  private final Feeds feeds;
  private final GatewayMetrics metrics;

  private final long heartbeatNanos;
  private final Map<WatchedKeys, WatchBroadcast> broadcasts = new HashMap<>();
  private final Set<Watcher> watchers = new LinkedHashSet<>();
  private final Map<Integer, List<Watcher>> throttled = new LinkedHashMap<>();
  private boolean isRetryScheduled;
  private int countedLive;
  private int countedBehind;

  /**
   * Creates a hub without watches.
   *
   * @param budget bounds the bytes sent to watching clients and not yet read
   * @param mayReceive whether a tenant's rate limit currently allows sending to its watchers
   * @param idleTimeoutMs the idle timeout of HTTP/1.1 connections
   */
  public WatchHub(
      Dispatcher dispatcher,
      LoopScheduler loop,
      BufferBudget budget,
      SharedLimit limit,
      IntPredicate mayReceive,
      long timeoutMs,
      long idleTimeoutMs,
      GatewayMetrics metrics) {
    this.heartbeatNanos = Math.min(MAX_HEARTBEAT_MS, idleTimeoutMs / 3) * 1_000_000;
    this.dispatcher = dispatcher;
    this.metrics = metrics;
    this.loop = loop;
    this.budget = budget;
    this.limit = limit;
    this.mayReceive = mayReceive;
    this.history = new HistoryReads(dispatcher, loop, timeoutMs * 1_000_000);
    this.feeds = new Feeds(dispatcher, history);
    dispatcher.timer().schedule(TICK_MS, this::tick);
  }

  /**
   * Opens a watch; the sink is started only once the watch is known to be able to start.
   *
   * @param access called periodically; throws when the client may not read these keys any more
   * @return fails with a QuorateException, and then the sink was not touched
   */
  public Future<OpenWatch> open(
      WatchedKeys keys, WatchStart start, Runnable access, WatchSink sink) {
    return openPlain(keys, start, access, sink).map(watcher -> watcher);
  }

  /** As {@link #open}, for a watch that delivers whole transactions. */
  Future<?> openAtomic(WatchedKeys plain, WatchStart start, Runnable access, StatusSink sink) {
    WatchedKeys keys =
        dispatcher.routing().table().hasSafeDefaults()
            ? new WatchedKeys(plain.tenantId(), plain.start(), plain.end(), plain.filter().atomic())
            : plain;
    if (keys.filter().transactions()) {
      return Future.failedFuture(
          QuorateException.invalidField("atomic", "excludes 'transactions'"));
    }
    // The groups' current revisions can lie between the parts of a transaction.
    Future<WatchStart> whole =
        start instanceof WatchStart.Now
            ? history
                .wholePosition(keys)
                .map(now -> new WatchStart.Resume(Positions.of(now).text()))
            : Future.succeededFuture(start);
    AtomicWatch atomic = new AtomicWatch(this, dispatcher, keys, sink);
    return whole.compose(from -> openPlain(keys, from, access, atomic)).onSuccess(atomic::follow);
  }

  private Future<Watcher> openPlain(
      WatchedKeys keys, WatchStart start, Runnable access, WatchSink sink) {
    try {
      if (!sink.isWaiter()) {
        limit.acquire(keys.tenantId());
      }
    } catch (QuorateException full) {
      return Future.failedFuture(full);
    }
    return new WatchOpening(keys, dispatcher, history, feeds)
        .open(start)
        .onFailure(failure -> release(keys, sink.isWaiter()))
        .map(opened -> {
          Watcher watcher = new Watcher(this, keys, opened.cursor(), access, sink, dispatcher);
          watchers.add(watcher);
          watcher.start(opened.first());
          return watcher;
        });
  }

  /** Returns some of the watched ranges, each with a position that advances when a key changes. */
  public Map<WatchedKeys, Positions> lastChanges(Predicate<WatchedKeys> isWanted) {
    Map<WatchedKeys, Positions> changes = new HashMap<>();
    broadcasts.forEach((keys, broadcast) -> {
      if (isWanted.test(keys)) {
        changes.put(keys, broadcast.changedAt());
      }
    });
    return changes;
  }

  /** What the feed of a tenant with one shard knows; null without a feed that reaches its group. */
  public @Nullable FeedProgress progress(int tenantId) {
    TenantRoute tenant = dispatcher.routing().table().find(tenantId);
    WatchedKeys all = WatchedKeys.ofAll(tenantId);
    return tenant == null ? null : feeds.progress(all, tenant.layout(all.start(), all.end()));
  }

  Feeds feeds() {
    return feeds;
  }

  HistoryReads history() {
    return history;
  }

  /** Returns the per-tenant budget of bytes sent to watching clients and not yet read. */
  public BufferBudget budget() {
    return budget;
  }

  /** Whether a tenant's clients may be sent more. */
  boolean maySend(int tenantId) {
    return budget.of(tenantId).hasRoom(0) && mayReceive.test(tenantId);
  }

  /** Resumes a watcher once its tenant has buffer space and is within its rate limit. */
  void whenUnthrottled(Watcher watcher) {
    throttled.computeIfAbsent(watcher.keys().tenantId(), none -> new ArrayList<>()).add(watcher);
    scheduleRetry();
  }

  private void scheduleRetry() {
    if (!isRetryScheduled) {
      isRetryScheduled = true;
      dispatcher.timer().schedule(THROTTLE_RETRY_MS, this::retryThrottled);
    }
  }

  private void retryThrottled() {
    isRetryScheduled = false;
    for (int tenantId : List.copyOf(throttled.keySet())) {
      if (maySend(tenantId)) {
        // Watchers that are throttled again are requeued.
        requireNonNull(throttled.remove(tenantId)).forEach(Watcher::resume);
      }
    }
    if (!throttled.isEmpty()) {
      scheduleRetry();
    }
  }

  /**
   * The revision that a watch must reach in one group to join; empty if nothing follows its keys
   * there.
   */
  OptionalLong liveAt(WatchedKeys keys, ShardLayout layout, int part) {
    WatchBroadcast broadcast = broadcasts.get(keys);
    return broadcast == null || broadcast.epoch() != layout.epoch()
        ? feeds.position(keys, layout, part)
        : OptionalLong.of(broadcast.at().at(part));
  }

  /** Whether shards of a watcher's tenant have moved since it looked them up. */
  boolean isOutdated(Watcher watcher) {
    TenantRoute tenant = dispatcher.routing().table().find(watcher.keys().tenantId());
    return tenant != null && tenant.epoch() != watcher.cursor().layout().epoch();
  }

  /** Adds a watcher that has caught up to the broadcast of its keys, creating it if necessary. */
  WatcherBatch join(Watcher watcher) {
    WatchedKeys keys = watcher.keys();
    WatchBroadcast present = broadcasts.get(keys);
    if (present != null && present.epoch() == watcher.cursor().layout().epoch()) {
      return present.join(watcher);
    }
    if (present != null) {
      present.dissolve();
    }
    WatchBroadcast fresh =
        new WatchBroadcast(
            keys,
            watcher.cursor(),
            feeds,
            dispatcher.timer(),
            loop,
            budget,
            unused -> broadcasts.remove(keys, unused));
    broadcasts.put(keys, fresh);

    return fresh.join(watcher);
  }

  void remove(Watcher watcher) {
    if (watchers.remove(watcher)) {
      release(watcher.keys(), watcher.isWaiter());
    }
  }

  private void release(WatchedKeys keys, boolean isWaiter) {
    if (!isWaiter) {
      limit.release(keys.tenantId());
    }
  }

  /** Ends all watches on shutdown, which would otherwise wait for these open streams. */
  public void close() {
    end(watcher -> true);
  }

  /** Ends the streams of watches on connections that a stopping gateway lets go. */
  public void endOn(Set<HttpConnection> connections) {
    end(watcher -> connections.contains(watcher.connection()));
  }

  private void end(Predicate<Watcher> isLeaving) {
    QuorateException why =
        ErrorCode.UNAVAILABLE.error("this gateway is shutting down; resume at another one");
    watchers.stream().filter(isLeaving).toList().forEach(watcher -> watcher.end(why));
  }

  private void tick() {
    long now = dispatcher.timer().nanoTime();
    int behind = 0;
    for (Watcher watcher : watchers.toArray(new Watcher[0])) {
      watcher.tick(now);
      behind += watcher.isBehind() ? 1 : 0;
    }
    count(watchers.size() - behind, behind);
    dispatcher.timer().schedule(TICK_MS, this::tick);
  }

  private void count(int live, int behind) {
    metrics.watches(WatchState.LIVE, live - countedLive);
    metrics.watches(WatchState.BEHIND, behind - countedBehind);
    countedLive = live;
    countedBehind = behind;
  }

  /** Idle time after which a watch sends a progress notification. */
  long heartbeatNanos() {
    return heartbeatNanos;
  }

  int broadcasts() {
    return broadcasts.size();
  }
}
