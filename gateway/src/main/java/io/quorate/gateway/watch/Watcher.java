package io.quorate.gateway.watch;

import static java.util.Objects.requireNonNull;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.WatchCursor;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import io.vertx.core.http.HttpConnection;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's watch. A broadcast notifies it while it keeps up; a slow one reads the history at
 * its own pace instead.
 *
 * <p>Nothing is buffered for a client that does not read, beyond what was just written to its
 * connection. It leaves the broadcast with its position, and when it reads again it gets the
 * changes that it missed, page by page, until it reaches the broadcast. So a slow client costs no
 * memory, and misses nothing while the history is kept; after that its watch ends with {@code
 * revision_compacted}.
 *
 * <p>On its event loop only.
 */
final class Watcher implements OpenWatch {
  private static final Logger log = LoggerFactory.getLogger(Watcher.class);

  /** A client that reads nothing for so long gets an error, and is then disconnected. */
  private static final long STALLED_NANOS = 60_000_000_000L;

  private static final long CUT_NANOS = 30_000_000_000L;
  private static final long ACCESS_NANOS = 3_000_000_000L;

  private final WatchHub hub;
  private final WatchedKeys keys;
  private ShardLayout layout;
  private final Runnable access;
  private final WatchSink sink;
  private final Dispatcher dispatcher;
  private boolean[] caughtUp;

  /** The client's position; null unless it is alone, or has joined its batch from further ahead. */
  private @Nullable Positions own;

  private @Nullable WatcherBatch batch;
  private boolean ended;
  private boolean waiting;
  private long sentNanos;
  private long checkedNanos;

  /** When the client stopped reading. */
  private OptionalLong stalledNanos = OptionalLong.empty();

  private int failures;

  Watcher(
      WatchHub hub,
      WatchedKeys keys,
      WatchCursor from,
      Runnable access,
      WatchSink sink,
      Dispatcher dispatcher) {
    this.hub = hub;
    this.keys = keys;
    this.layout = from.layout();
    this.own = from.at();
    this.access = access;
    this.sink = sink;
    this.dispatcher = dispatcher;
    this.caughtUp = new boolean[from.at().count()];
    this.sentNanos = dispatcher.timer().nanoTime();
    this.checkedNanos = sentNanos;
  }

  WatchedKeys keys() {
    return keys;
  }

  @Nullable HttpConnection connection() {
    return sink.connection();
  }

  WatchCursor cursor() {
    return new WatchCursor(layout, position());
  }

  private void moveTo(WatchCursor cursor) {
    layout = cursor.layout();
    own = cursor.at();
    caughtUp = new boolean[cursor.at().count()];
  }

  /** Looks up its position in the newest routing table, and continues from there. */
  private void relocate() {
    try {
      moveTo(cursor().relocated(keys.layout(dispatcher.routing().table())));
    } catch (QuorateException e) {
      end(e);
    }
    resume();
  }

  /** Leaves a broadcast that can't continue, such as one whose shards have moved. */
  void continueAlone() {
    guard(() -> {
      leaveBatch();
      relocate();
    });
  }

  /** Whether it is open and not part of a broadcast. */
  boolean isBehind() {
    return batch == null && !ended;
  }

  @Override
  public Future<?> advance() {
    // A watcher without a batch is reading anyway.
    return batch == null ? Future.succeededFuture() : batch.advance();
  }

  @Override
  public Positions position() {
    if (batch == null) {
      return requireNonNull(own);
    }
    return own == null ? batch.at() : own.farthest(batch.at());
  }

  /** Starts the watch with the history that was read when it was opened. */
  void start(List<HistoryReads.Response> first) {
    guard(() -> begin(first));
  }

  private void begin(List<HistoryReads.Response> first) {
    sink.begin(position(), this::gone);
    for (int part = 0; part < first.size() && !ended && layout.isCurrent(); part++) {
      deliver(part, first.get(part));
    }
    catchUp();
  }

  /** Sends changes unless backpressure applies; in that case they are read again later. */
  private void deliver(int part, HistoryReads.Response response) {
    if (!(response.result() instanceof ReadResult.Changed changed)) {
      end(WatchErrors.of(position().group(part), response.result()));
      return;
    }
    if (isBlocked()) {
      // Other watchers that shared this read may have used up the buffer budget.
      return;
    }
    caughtUp[part] = !HistoryReads.isFull(changed, HistoryReads.PAGE_BYTES);
    WatchPage page = response.page(part, changed, position());
    if (!page.isEmpty()) {
      send(page);
    }
    own = page.after();
    if (!layout.isCurrent()) {
      moveTo(cursor().settled());
    }
  }

  private boolean isBlocked() {
    return sink.isFull() || !(sink.isWaiter() || hub.maySend(keys.tenantId()));
  }

  boolean isWaiter() {
    return sink.isWaiter();
  }

  private void send(WatchPage page) {
    sentNanos = dispatcher.timer().nanoTime();
    sink.changes(page);
  }

  /** Handles a page that is broadcast to its batch. */
  void take(WatchPage page) {
    guard(() -> follow(page));
  }

  private void follow(WatchPage page) {
    if (ended) {
      return;
    }
    if (isBlocked()) {
      fallBehind(page.before());
      return;
    }
    Positions mine = own;
    if (mine == null) {
      if (!page.isEmpty()) {
        send(page);
      }
      return;
    }
    WatchPage rest = page.seenFrom(mine.farthest(page.before()));
    if (!rest.isEmpty()) {
      send(rest);
    }
    own = rest.after().equalTo(page.after()) ? null : rest.after();
  }

  private void fallBehind(Positions delivered) {
    WatcherBatch left = batch;
    own = own == null ? delivered : own.farthest(delivered);
    batch = null;
    Arrays.fill(caughtUp, false);
    if (left != null) {
      left.leave(this);
    }
    catchUp();
  }

  /** Reads the history until it reaches the feeds, or without one a group's latest changes. */
  private void catchUp() {
    if (ended || waiting) {
      return;
    }
    if (isBlocked()) {
      waiting = true;
      // A feed that began at an old position would delay the watches that join it.
      Arrays.fill(caughtUp, false);
      if (sink.isFull()) {
        sink.whenDrained(this::resume);
      } else {
        hub.whenUnthrottled(this);
      }
      return;
    }
    if (!layout.isCurrent()) {
      read(cursor().drainingPart(), 0);
      return;
    }
    Positions mine = position();
    for (int part = 0; part < caughtUp.length; part++) {
      OptionalLong live = hub.liveAt(keys, layout, part);
      if (live.isEmpty() ? !caughtUp[part] : mine.at(part) < live.getAsLong()) {
        read(part, live.orElse(mine.at(part)));
        return;
      }
    }
    if (hub.isOutdated(this)) {
      retryLater();
      return;
    }
    WatcherBatch joined = hub.join(this);
    batch = joined;
    own = mine.equalTo(joined.at()) ? null : mine;
  }

  /** Resumes catching up after backpressure, a backoff or a read. */
  void resume() {
    waiting = false;
    guard(this::catchUp);
  }

  private void read(int part, long least) {
    waiting = true;
    hub.feeds()
        .read(keys, cursor(), part, least)
        .onComplete(response -> guard(() -> received(part, response)), failure -> retryLater());
  }

  private void retryLater() {
    waiting = true;
    dispatcher
        .timer()
        .schedule(
            dispatcher.retries().delayMs(keys.tenantId(), failures++), () -> guard(this::relocate));
  }

  private void received(int part, HistoryReads.Response response) {
    if (ended) {
      return;
    }
    if (WatchErrors.isStale(response.result())) {
      dispatcher.routing().suspectStale();
      retryLater();
      return;
    }
    failures = 0;
    deliver(part, response.within(cursor(), part));
    resume();
  }

  /** Called periodically: rechecks authorization, sends heartbeats and detects a stalled client. */
  void tick(long nowNanos) {
    guard(() -> check(nowNanos));
  }

  private void check(long nowNanos) {
    if (ended) {
      hub.remove(this);
      return;
    }
    if (sink.hasPolledRights() || nowNanos - checkedNanos >= ACCESS_NANOS) {
      checkedNanos = nowNanos;
      try {
        access.run();
        dispatcher.routing().table().requireServed(keys.tenantId());
      } catch (QuorateException e) {
        end(e);
        return;
      }
    }
    if (!sink.isFull()) {
      stalledNanos = OptionalLong.empty();
      if (nowNanos - sentNanos >= hub.heartbeatNanos()) {
        sentNanos = nowNanos;
        sink.progress(position());
      }
    } else if (stalledNanos.isEmpty()) {
      stalledNanos = OptionalLong.of(nowNanos);
    } else if (nowNanos - stalledNanos.getAsLong() >= STALLED_NANOS
        && !(sink.mayStall() && hub.budget().of(keys.tenantId()).hasRoom(0))) {
      end(
          ErrorCode.SLOW_CONSUMER.error(
              "the client has read nothing for a minute; resume by the last event's id"));
    }
  }

  /** Ends the stream with the reason and the position that the client has reached. */
  void end(QuorateException why) {
    if (!ended) {
      Positions delivered = position();
      gone();
      end(why, delivered);
    }
  }

  private void end(QuorateException why, Positions delivered) {
    sink.end(why, delivered);
    // A client that is not reading never receives the end, so abort the stream later.
    dispatcher.timer().schedule(CUT_NANOS / 1_000_000, sink::cut);
  }

  /** Runs a step; a bug ends only this watch, not the others on its event loop. */
  private void guard(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException bug) {
      log.error("a watch failed", bug);
      gone();
      QuorateException why = ErrorCode.INTERNAL.error("internal error; see the gateway's log", bug);
      dispatcher.timer().soon(() -> end(why, position()));
    }
  }

  /** Removes the watcher after its client has disconnected. Idempotent. */
  void gone() {
    leaveBatch();
    ended = true;
    hub.remove(this);
  }

  private void leaveBatch() {
    WatcherBatch left = batch;
    if (left != null) {
      own = position();
      batch = null;
      left.leave(this);
    }
  }
}
