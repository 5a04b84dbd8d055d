package io.quorate.gateway.watch;

import io.quorate.gateway.batch.LoopTimer;
import io.quorate.gateway.fair.LoopScheduler;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.WatchCursor;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * The up-to-date watchers of the same keys on this event loop, which share one {@link Subscription}
 * for each group, and the encoding of its changes (etcd's gRPC proxy coalesces watchers in the same
 * way).
 *
 * <p>The expensive part is writing to many clients, and a write costs much the same however many
 * changes it carries. So watchers are notified in {@link WatcherBatch}es, round-robin, each with
 * all changes since its last notification, and {@link NotifyThrottle} spaces the notifications by
 * their cost. While a batch has a large backlog, the feeds wait.
 *
 * <p>On its event loop only.
 */
final class WatchBroadcast implements Subscription.Subscriber {
  /** Backlog at which the feeds stop polling. */
  static final long MAX_PENDING_BYTES = 256 << 10;

  /** Estimated overhead of a change besides its key and values. */
  private static final int CHANGE_BYTES = 128;

  private final int tenantId;
  private final long epoch;
  private final LoopTimer timer;
  private final LoopScheduler loop;
  private final BufferBudget.Share room;
  private final Consumer<WatchBroadcast> whenUnused;
  private final List<Subscription> parts = new ArrayList<>(1);

  /** Round-robin: the first one has waited longest, and none is ahead of those behind it. */
  private final Deque<WatcherBatch> batches = new ArrayDeque<>(1);

  /** The position after the last change of the keys, or the first position if there was none. */
  private Positions changedAt;

  private NotifyThrottle throttle = NotifyThrottle.START;
  private boolean isPaused;
  private boolean awaitsTurn;
  private boolean closed;

  /**
   * Creates a broadcast that starts at its first watcher's position.
   *
   * @param whenUnused runs when the broadcast ends
   */
  WatchBroadcast(
      WatchedKeys keys,
      WatchCursor from,
      Feeds feeds,
      LoopTimer timer,
      LoopScheduler loop,
      BufferBudget budget,
      Consumer<WatchBroadcast> whenUnused) {
    this.tenantId = keys.tenantId();
    this.changedAt = from.at();
    this.epoch = from.layout().epoch();
    this.timer = timer;
    this.loop = loop;
    this.room = budget.of(tenantId);
    this.whenUnused = whenUnused;
    for (int part = 0; part < from.at().count(); part++) {
      parts.add(feeds.subscribe(keys, from, part, this));
    }
  }

  /**
   * The position after all changes that it has received, which a watcher must have reached to join.
   */
  Positions at() {
    long[] revisions = new long[parts.size()];
    Arrays.setAll(revisions, part -> parts.get(part).position());
    return new Positions(changedAt.groups(), revisions);
  }

  Positions changedAt() {
    return changedAt;
  }

  /** The routing epoch of its shards. */
  long epoch() {
    return epoch;
  }

  /** Adds a watcher to a batch; the watcher may be ahead of the batch's position. */
  WatcherBatch join(Watcher watcher) {
    WatcherBatch batch =
        batches.stream().filter(WatcherBatch::hasCapacity).findFirst().orElse(null);
    if (batch == null) {
      batch = new WatcherBatch(this);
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
    if (batches.isEmpty()) {
      close();
    } else {
      resumeFeeds(); // It may have been the only batch with a large backlog.
    }
  }

  /** Makes the pending polls reply now. */
  Future<?> advance() {
    return Future.join(parts.stream().map(Subscription::advance).toList());
  }

  @Override
  public void add(Subscription from, ReadResult.Changed changed) {
    WatchPage page = WatchPage.of(at(), parts.indexOf(from), changed);
    if (!changed.changes().isEmpty()) {
      changedAt = page.after();
    }
    long bytes =
        changed.bytes() + (long) CHANGE_BYTES * (changed.changes().size() + changed.parts().size());
    batches.forEach(batch -> batch.add(page, bytes));
  }

  @Override
  public boolean isBacklogged() {
    WatcherBatch first = batches.peekFirst();
    return !closed && first != null && (awaitsTurn || first.pendingBytes() >= MAX_PENDING_BYTES);
  }

  @Override
  public long fetchDelayNanos() {
    return throttle.fetchDelayNanos();
  }

  /** Notifies the batch that has waited longest, if there are changes for it. */
  @Override
  public void deliver() {
    WatcherBatch batch = batches.peekFirst();
    if (isPaused || batch == null || !batch.hasPending()) {
      return;
    }
    isPaused = true;
    loop.saw(tenantId);
    long bytes = batch.pendingBytes();
    // Changes that have no room to wait in are delivered at once, which frees them.
    if (loop.admitsPart(tenantId, batch.work()) || !room.reserve(bytes)) {
      notifyFirst();
      return;
    }
    awaitsTurn = true;
    loop.turn(tenantId, batch.work())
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
      resumeFeeds();
      return;
    }
    batches.addLast(batches.removeFirst());
    long begun = timer.nanoTime();
    batch.deliver();
    resumeFeeds();
    // HTTP/2 connections are flushed after this task, which is most of the cost: include it.
    timer.soon(() -> pause(timer.nanoTime() - begun));
  }

  private void resumeFeeds() {
    parts.forEach(Subscription::resume);
  }

  /** Schedules the next notification, by a timer even without a pause so that sockets are read. */
  private void pause(long tookNanos) {
    throttle = NotifyThrottle.after(tookNanos, batches.size());
    WatcherBatch next = batches.peekFirst();
    if ((next != null && next.hasPending()) || throttle.pauseNanos() > 0) {
      timer.scheduleNanos(Math.max(1, throttle.pauseNanos()), this::resume);
    } else {
      isPaused = false;
    }
  }

  private void resume() {
    isPaused = false;
    deliver();
  }

  /** Ends the broadcast, but not its watches, which continue from their own positions. */
  @Override
  public void dissolve() {
    if (!closed) {
      close();
      List.copyOf(batches).forEach(WatcherBatch::dissolve);
    }
  }

  private void close() {
    if (!closed) {
      closed = true;
      whenUnused.accept(this);
      parts.forEach(Subscription::cancel);
    }
  }
}
