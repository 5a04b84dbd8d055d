package io.quorate.gateway.watch;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.fair.LoopScheduler;
import io.quorate.gateway.scan.Scanner;
import io.quorate.model.routing.TenantRoute.GroupShards;
import io.quorate.model.scan.ScanRange;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.WatchCursor;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the history for watchers that are behind, and coalesces reads of the same page.
 *
 * <p>Thousands of watchers can be behind at once, after a large burst or when the clients of
 * another gateway reconnect. If each read for itself, the groups would be too busy for anyone to
 * catch up. So a watcher joins a read in flight that begins at its position or before; afterwards
 * all of them are at the same position and go on together. On its event loop only.
 */
final class HistoryReads {
  private static final Logger log = LoggerFactory.getLogger(HistoryReads.class);

  /** Limit on the bytes of keys and values in one response. */
  static final int PAGE_BYTES = 64 << 10;

  private final Dispatcher dispatcher;
  private final LoopScheduler loop;
  private final long timeoutNanos;
  private final Map<Source, NavigableMap<Long, List<Waiter>>> inFlight = new HashMap<>();

  private final ReadSlots slots;

  /** Reads of the current revision that wait for a slot. */
  private final Map<Source, Future<ReadResult>> unsent = new HashMap<>();

  private final Map<WatchedKeys, Future<Map<String, Long>>> unsentScans = new HashMap<>();

  /** Changes of the same keys in the same shards of a group. */
  private record Source(WatchedKeys keys, String groupId, IntBuffer shards, long epoch) {}

  private record Waiter(GroupShards route, long after, Promise<Response> promise) {}

  /** A group's response, converted to pages for the watchers that requested it. */
  static final class Response {
    private final long after;
    private final ReadResult result;
    private @Nullable WatchPage cached;

    /**
     * Wraps a read result.
     *
     * @param after the revision after which it begins
     */
    Response(long after, ReadResult result) {
      this.after = after;
      this.result = result;
    }

    ReadResult result() {
      return result;
    }

    /** This response without the changes that follow a cursor's layout. */
    Response within(WatchCursor cursor, int part) {
      return cursor.layout().isCurrent() ? this : new Response(after, cursor.within(part, result));
    }

    /** Whether the response covers the changes that follow a revision. */
    private boolean isFor(long revision) {
      return after == revision
          || (result instanceof ReadResult.Changed changed && changed.upTo() >= revision);
    }

    /**
     * Returns the page for a watcher; watchers at the same position share one page.
     *
     * @param part the group's index in the watcher's positions
     */
    WatchPage page(int part, ReadResult.Changed changed, Positions own) {
      WatchPage last = cached;
      if (last != null && last.before().equalTo(own)) {
        return last;
      }
      WatchPage page = WatchPage.of(own.with(part, after), part, changed);
      page = own.at(part) == after ? page : page.seenFrom(own);
      cached = page;
      return page;
    }
  }

  HistoryReads(Dispatcher dispatcher, LoopScheduler loop, long timeoutNanos) {
    this.dispatcher = dispatcher;
    this.loop = loop;
    this.timeoutNanos = timeoutNanos;
    this.slots = new ReadSlots(dispatcher.timer(), timeoutNanos);
  }

  /** The deadline of a read that begins now. */
  long deadline() {
    return dispatcher.timer().nanoTime() + timeoutNanos;
  }

  /** Whether a response may have been cut at a size limit, so that more changes may follow. */
  static boolean isFull(ReadResult.Changed changed, int pageBytes) {
    return changed.bytes() >= pageBytes / 2
        || changed.changes().size() >= Limits.MAX_CHANGES / 2
        || changed.parts().size() >= Limits.MAX_CHANGES / 2;
  }

  /** Reads the changes after a position; the response may start earlier. */
  Future<Response> read(WatchedKeys keys, WatchCursor cursor, int part) {
    GroupShards route = cursor.layout().groups().get(part);
    long epoch = cursor.layout().epoch();
    long after = cursor.at().at(part);
    Source source = new Source(keys, route.groupId(), IntBuffer.wrap(route.shards()), epoch);
    Waiter waiter = new Waiter(route, after, Promise.promise());
    join(source, waiter, false);
    return waiter.promise().future();
  }

  /** Reads a group's current revision. Only a read that has not been sent yet can be shared. */
  Future<ReadResult> now(int tenantId, GroupShards route, long epoch) {
    WatchedKeys keys = WatchedKeys.ofAll(tenantId);
    long deadlineNanos = deadline();
    Source source = new Source(keys, route.groupId(), IntBuffer.wrap(route.shards()), epoch);
    Future<ReadResult> queued = unsent.get(source);
    if (queued != null) {
      return queued;
    }
    Promise<ReadResult> read = Promise.promise();
    unsent.put(source, read.future());
    slots
        .run(
            keys.tenantId(),
            route.groupId(),
            () -> {
              unsent.remove(source);
              return dispatcher.changes(
                  route.group(), keys.fromNow(route.shards(), epoch), deadlineNanos);
            })
        .onComplete(ended -> {
          unsent.remove(source, read.future());
          read.handle(ended);
        });
    return read.future();
  }

  /**
   * As {@link #read}, but ends with the cursor's layout, and fails if the group rejects the read.
   */
  Future<ReadResult.Changed> changes(WatchedKeys keys, WatchCursor cursor, int part) {
    return read(keys, cursor, part)
        .map(response -> {
          ReadResult result = cursor.within(part, response.result());
          if (result instanceof ReadResult.Changed changed) {
            return changed;
          }
          throw WatchErrors.of(cursor.at().group(part), result);
        });
  }

  /**
   * Reads revisions by group that include all acknowledged writes, and only whole transactions. A
   * scan of one row finds them. Watches that are notified together share it.
   */
  Future<Map<String, Long>> wholePosition(WatchedKeys keys) {
    Future<Map<String, Long>> queued = unsentScans.get(keys);
    if (queued != null) {
      return queued;
    }
    Promise<Void> due = Promise.promise();
    Future<Map<String, Long>> read =
        due.future()
            .compose(now ->
                slots.run(
                    keys.tenantId(),
                    keys.layout(dispatcher.routing().table()).groupIds().get(0),
                    () -> scanOneRow(keys)));
    unsentScans.put(keys, read);
    read.onComplete(ended -> unsentScans.remove(keys, read));
    dispatcher.timer().soon(due::complete);
    return read;
  }

  private Future<Map<String, Long>> scanOneRow(WatchedKeys keys) {
    unsentScans.remove(keys);
    // The successor of the longest key is too long for a scan, and no key has that key as a proper
    // prefix.
    byte[] end =
        keys.end().length > Limits.MAX_KEY_BYTES ? KeyPrefix.end(keys.start()) : keys.end();
    Scanner scan =
        Scanner.begin(
            dispatcher, keys.tenantId(), new ScanRange(keys.start(), end, true, false), false);
    return scan.next(new Scanner.Budget(1, PAGE_BYTES, deadline(), timeoutNanos))
        .map(row -> scan.revisions());
  }

  /** Joins a read that is in flight, or begins one. */
  private void join(Source source, Waiter waiter, boolean isExact) {
    NavigableMap<Long, List<Waiter>> reads = inFlight.getOrDefault(source, new TreeMap<>());
    Map.Entry<Long, List<Waiter>> earlier = reads.floorEntry(waiter.after());
    if (earlier == null || (isExact && earlier.getKey() != waiter.after())) {
      begin(source, waiter);
    } else {
      earlier.getValue().add(waiter);
    }
  }

  private void begin(Source source, Waiter first) {
    long after = first.after();
    List<Waiter> waiters = new ArrayList<>(List.of(first));
    inFlight.computeIfAbsent(source, none -> new TreeMap<>()).put(after, waiters);
    GroupShards route = first.route();
    slots
        .run(
            source.keys().tenantId(),
            source.groupId(),
            () ->
                dispatcher
                    .changes(
                        route.group(),
                        source.keys().after(after, route.shards(), source.epoch(), PAGE_BYTES, 0),
                        deadline())
                    // The read keeps its slot meanwhile, which bounds the pages that wait.
                    .compose(result -> inTurn(source, waiters, result).map(result)))
        .map(result -> new Response(after, result))
        .onComplete(read -> {
          remove(source, after);
          complete(source, waiters, read);
        });
  }

  private void remove(Source source, long after) {
    inFlight.computeIfPresent(
        source,
        (same, reads) -> {
          reads.remove(after);
          return reads.isEmpty() ? null : reads;
        });
  }

  /** Completes the requests in batches, like {@link WatcherBatch}, not to block the event loop. */
  private void complete(Source source, List<Waiter> waiters, AsyncResult<Response> read) {
    int now = Math.min(WatcherBatch.SIZE, waiters.size());
    for (Waiter waiter : waiters.subList(0, now)) {
      try {
        if (read.failed()) {
          waiter.promise().tryFail(read.cause());
        } else if (read.result().isFor(waiter.after())) {
          waiter.promise().tryComplete(read.result());
        } else {
          // The shared read ended before this position, as another would: read from here exactly.
          join(source, waiter, true);
        }
      } catch (RuntimeException e) {
        log.error("delivering history to a watcher failed", e);
      }
    }
    if (now < waiters.size()) {
      List<Waiter> rest = waiters.subList(now, waiters.size());
      dispatcher
          .timer()
          .scheduleNanos(
              1,
              () ->
                  inTurn(source, rest, read.map(Response::result).result())
                      .onSuccess(turn -> complete(source, rest, read)));
    }
  }

  /**
   * Completes when the next batch of waiters may get a result, which is null if the read failed.
   */
  private Future<Void> inTurn(Source source, List<Waiter> waiters, @Nullable ReadResult result) {
    int tenantId = source.keys().tenantId();
    long bytes = result instanceof ReadResult.Changed changed ? changed.bytes() : 0;
    long work = WatcherBatch.work(Math.min(WatcherBatch.SIZE, waiters.size()), bytes);
    return loop.admitsPart(tenantId, work) ? Future.succeededFuture() : loop.turn(tenantId, work);
  }
}
