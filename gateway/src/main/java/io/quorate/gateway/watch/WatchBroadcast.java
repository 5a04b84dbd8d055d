package io.quorate.gateway.watch;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.fair.LoopScheduler;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.routing.TenantRoute.GroupShards;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.WatchCursor;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * One subscription to the changes of some keys, shared by all up-to-date watchers of these keys on
 * this event loop (etcd's gRPC proxy coalesces watchers in the same way).
 *
 * <p>Each group has one long poll pending. The expensive part is writing to many clients, and a
 * write costs much the same however many changes it carries. So watchers are notified in {@link
 * WatcherBatch}es, round-robin, each with all changes since its last notification, and {@link
 * NotifyThrottle} spaces the notifications by their cost. While a batch has a large backlog, groups
 * are not polled.
 *
 * <p>A poll can't be cancelled at its group. So a broadcast without watchers lasts until a poll
 * returns, and clients that keep reopening a watch share it instead of piling up polls.
 *
 * <p>On its event loop only.
 */
final class WatchBroadcast {
  private static final int PAGE_BYTES = 256 << 10;

  /** Backlog at which polling of the groups pauses. */
  static final long MAX_PENDING_BYTES = 256 << 10;

  /** Estimated overhead of a change besides its key and values. */
  private static final int CHANGE_BYTES = 128;

  private static final int MIN_WAIT_MS = 15_000;
  private static final int WAIT_SPREAD_MS = 10_000;

  private final WatchedKeys keys;
  private final long epoch;
  private final Dispatcher dispatcher;
  private final LoopScheduler loop;
  private final BufferBudget.Share room;
  private final Runnable whenUnused;
  private final List<Part> parts = new ArrayList<>(1);

  /** Round-robin: the first one has waited longest, and none is ahead of those behind it. */
  private final Deque<WatcherBatch> batches = new ArrayDeque<>(1);

  /** The position after all changes received from the groups. */
  private Positions at;

  /** The position after the last change of the keys, or the first position if there was none. */
  private Positions changedAt;

  private NotifyThrottle throttle = NotifyThrottle.START;
  private boolean isPaused;
  private boolean awaitsTurn;
  private boolean closed;
  private Future<?> endingPolls = Future.succeededFuture();

  private static final class Part {
    final int index;
    GroupShards route;
    int failures;

    /** Not polled, since too much is pending or the broadcast waits for its turn. */
    boolean isWaiting;

    Part(int index, GroupShards route) {
      this.index = index;
      this.route = route;
    }
  }

  /**
   * Creates a broadcast that starts at its first watcher's position.
   *
   * @param whenUnused runs when the broadcast ends
   */
  WatchBroadcast(
      WatchedKeys keys,
      WatchCursor from,
      Dispatcher dispatcher,
      LoopScheduler loop,
      BufferBudget budget,
      Runnable whenUnused) {
    this.keys = keys;
    this.at = from.at();
    this.changedAt = at;
    this.epoch = from.layout().epoch();
    this.dispatcher = dispatcher;
    this.loop = loop;
    this.room = budget.of(keys.tenantId());
    this.whenUnused = whenUnused;
    for (GroupShards route : from.layout().groups()) {
      parts.add(new Part(parts.size(), route));
    }
  }

  void start() {
    parts.forEach(this::poll);
  }

  /** The position that a watcher must have reached to join. */
  Positions at() {
    return at;
  }

  Positions changedAt() {
    return changedAt;
  }

  /** Returns the largest backlog: that of the batch that has waited longest. */
  long pendingBytes() {
    WatcherBatch first = batches.peekFirst();
    return first == null ? 0 : first.pendingBytes();
  }

  /** Adds a watcher to a batch; the watcher may be ahead of the batch's position. */
  WatcherBatch join(Watcher watcher) {
    WatcherBatch batch =
        batches.stream().filter(WatcherBatch::hasCapacity).findFirst().orElse(null);
    if (batch == null) {
      batch = new WatcherBatch(this, at);
      batches.addLast(batch);
    }
    batch.join(watcher);
    return batch;
  }

  /** Called when a watcher has left a batch. */
  void left(WatcherBatch batch) {
    if (!batch.isEmpty()) {
      return;
    }
    batches.remove(batch);
    pollWaiting(); // It may have been the only batch with a large backlog.
  }

  /** Ends the broadcast if it has no watchers; returns whether it has ended. */
  private boolean endIfUnused() {
    if (batches.isEmpty() && !closed) {
      closed = true;
      whenUnused.run();
    }
    return closed;
  }

  private void poll(Part part) {
    if (endIfUnused()) {
      return;
    }
    int waitMs = MIN_WAIT_MS + dispatcher.timer().random(WAIT_SPREAD_MS);
    dispatcher
        .awaitChanges(
            part.route.group(),
            keys.after(at.at(part.index), part.route.shards(), epoch, PAGE_BYTES, waitMs))
        .onComplete(result -> polled(part, result), failure -> retryLater(part));
  }

  /** Makes the pending polls reply now. Watchers that request this at once share one request. */
  Future<?> endPolls(long deadlineNanos) {
    if (endingPolls.isComplete()) {
      endingPolls = Future.join(parts.stream().map(part -> endPoll(part, deadlineNanos)).toList());
    }
    return endingPolls;
  }

  private Future<ReadResult> endPoll(Part part, long deadlineNanos) {
    return dispatcher.read(
        keys.tenantId(),
        part.route.shards()[0],
        newest -> new ReadOperation.EndPolls(keys.tenantId(), newest, keys.start(), keys.end()),
        deadlineNanos);
  }

  private void retryLater(Part part) {
    dispatcher
        .timer()
        .schedule(dispatcher.timer().backoffMs(part.failures++), () -> pollAgain(part));
  }

  /** Polls again with a fresh route, since the group may have moved. */
  private void pollAgain(Part part) {
    if (endIfUnused()) {
      return;
    }
    ShardLayout now;
    try {
      now = keys.layout(dispatcher.routing().table());
    } catch (QuorateException e) {
      retryLater(part);
      return;
    }
    if (now.epoch() != epoch) {
      dissolve();
      return;
    }
    part.route = now.groups().get(part.index);
    poll(part);
  }

  /** The routing epoch of its shards. */
  long epoch() {
    return epoch;
  }

  private void polled(Part part, ReadResult result) {
    if (closed) {
      return;
    }
    if (result instanceof ReadResult.Changed changed) {
      part.failures = 0;
      WatchPage page = WatchPage.of(at, part.index, changed);
      at = page.after();
      if (!changed.changes().isEmpty()) {
        changedAt = at;
      }
      long bytes =
          changed.changes().stream().mapToLong(change -> CHANGE_BYTES + change.bytes()).sum()
              + (long) CHANGE_BYTES * changed.parts().size();
      batches.forEach(batch -> batch.add(page, bytes));
      notifyNext();
      pollMore(part);
    } else if (WatchErrors.isStale(result)) {
      dispatcher.routing().suspectStale();
      retryLater(part);
    } else if (result instanceof ReadResult.Compacted) {
      // Watchers that joined ahead of the broadcast may have missed nothing.
      dissolve();
    } else {
      endAll(WatchErrors.of(at.group(part.index), result));
    }
  }

  private void pollMore(Part part) {
    if (awaitsTurn || pendingBytes() >= MAX_PENDING_BYTES) {
      part.isWaiting = true;
    } else if (throttle.fetchDelayNanos() == 0) {
      poll(part);
    } else {
      dispatcher.timer().scheduleNanos(throttle.fetchDelayNanos(), () -> poll(part));
    }
  }

  /** Notifies the batch that has waited longest, if there are changes for it. */
  private void notifyNext() {
    WatcherBatch batch = batches.peekFirst();
    if (isPaused || batch == null || !batch.hasPending()) {
      return;
    }
    isPaused = true;
    loop.saw(keys.tenantId());
    long bytes = batch.pendingBytes();
    // Changes that have no room to wait in are delivered at once, which frees them.
    if (loop.admitsPart(keys.tenantId(), batch.work()) || !room.reserve(bytes)) {
      notifyFirst();
      return;
    }
    awaitsTurn = true;
    loop.turn(keys.tenantId(), batch.work())
        .onSuccess(turn -> {
          awaitsTurn = false;
          room.release(bytes);
          notifyFirst();
        });
  }

  private void notifyFirst() {
    WatcherBatch batch = batches.peekFirst();
    if (batch == null || !batch.hasPending()) {
      // The watchers left before their turn.
      isPaused = false;
      pollWaiting();
      return;
    }
    batches.addLast(batches.removeFirst());
    long begun = dispatcher.timer().nanoTime();
    batch.deliver();
    pollWaiting();
    // HTTP/2 connections are flushed after this task, which is most of the cost: include it.
    dispatcher.timer().soon(() -> pause(dispatcher.timer().nanoTime() - begun));
  }

  private void pollWaiting() {
    for (Part part : parts) {
      if (part.isWaiting && pendingBytes() < MAX_PENDING_BYTES) {
        part.isWaiting = false;
        poll(part);
      }
    }
  }

  /** Schedules the next notification, by a timer even without a pause so that sockets are read. */
  private void pause(long tookNanos) {
    throttle = NotifyThrottle.after(tookNanos, batches.size());
    WatcherBatch next = batches.peekFirst();
    if ((next != null && next.hasPending()) || throttle.pauseNanos() > 0) {
      dispatcher.timer().scheduleNanos(Math.max(1, throttle.pauseNanos()), this::resume);
    } else {
      isPaused = false;
    }
  }

  private void resume() {
    isPaused = false;
    notifyNext();
  }

  /** Ends the broadcast, but not its watches, which continue from their own positions. */
  void dissolve() {
    closed = true;
    whenUnused.run();
    List.copyOf(batches).forEach(WatcherBatch::dissolve);
  }

  private void endAll(QuorateException why) {
    closed = true;
    whenUnused.run();
    List.copyOf(batches).forEach(batch -> batch.endAll(why));
  }
}
