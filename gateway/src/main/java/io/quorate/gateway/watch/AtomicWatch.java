package io.quorate.gateway.watch;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.routing.DataLineage;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.WatchCursor;
import io.quorate.model.watch.WatchStart;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.v1.WatchStatus;
import io.quorate.v1.WatchStatus.State;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A watch that delivers whole transactions. It works in rounds: each reads the position of a scan,
 * delivers the history up to there through a {@link TransactionMerge}, and reports its status.
 * Between two steps it holds no changes, so a slow client or an unavailable group costs no memory.
 *
 * <p>It is the sink of a plain watch of the same keys, whose changes and heartbeats start the
 * rounds. That watch also checks the client's rights, and ends a stalled stream. On its event loop
 * only.
 */
final class AtomicWatch implements WatchSink {
  private static final Logger log = LoggerFactory.getLogger(AtomicWatch.class);
  private static final int MAX_PAUSE_MS = 500;

  /** How often the plain watch is given time to show that compacted revisions had no changes. */
  private static final int COMPACTION_RETRIES = 4;

  private final WatchHub hub;
  private final Dispatcher dispatcher;
  private final WatchedKeys keys;
  private final StatusSink client;
  private final RestoreDetector restores;
  private final IdleRevisions idle = new IdleRevisions();
  private @Nullable Watcher plain;

  /** The client's position, which splits no transaction's watched changes. */
  private Positions at = Positions.of(Map.of());

  private State state = State.BEHIND;
  private long reportedNanos;

  /** Whether a round is running or scheduled. */
  private boolean isBusy = true;

  private boolean needsRound;
  private boolean ended;
  private int failures;

  /** The target of a round, with the time and the catalog from just before it was read. */
  private record Round(Map<String, Long> target, long readNanos, TenantDirectory catalog) {}

  AtomicWatch(WatchHub hub, Dispatcher dispatcher, WatchedKeys keys, StatusSink client) {
    this.hub = hub;
    this.dispatcher = dispatcher;
    this.keys = keys;
    this.client = client;
    this.restores = new RestoreDetector(keys);
  }

  /** Starts the first round, once the plain watch is open. */
  void follow(Watcher opened) {
    plain = opened;
    guard(this::startRound);
  }

  private void requestRound() {
    needsRound = true;
    if (!isBusy) {
      isBusy = true;
      dispatcher.timer().soon(() -> guard(this::startRound));
    }
  }

  private void startRound() {
    needsRound = false;
    long readNanos = dispatcher.timer().nanoTime();
    TenantDirectory catalog = dispatcher.routing().table().directory();
    then(
        hub.history().wholePosition(keys),
        target -> {
          ShardLayout layout = keys.layout(dispatcher.routing().table());
          if (!layout.at(target).isCurrent()) {
            throw ErrorCode.STALE_EPOCH.error("shards have moved");
          }
          WatchCursor cursor = WatchCursor.of(layout, new WatchStart.Resume(at.text()));
          step(
              new Round(target, readNanos, catalog),
              idle.skip(cursor, Objects.requireNonNull(plain).cursor()),
              0);
        });
  }

  /**
   * Reads a page from each group that is behind the target.
   *
   * @param stalls the number of steps in a row that have made no progress
   */
  private void step(Round round, WatchCursor cursor, int stalls) {
    at = cursor.at();
    TransactionMerge merge = new TransactionMerge(cursor, round.target());
    if (isBlocked()) {
      repeatStep(round, cursor, stalls);
    } else if (merge.unread().isEmpty()) {
      finish(round);
    } else {
      then(read(cursor, merge), read -> deliver(round, cursor, merge.merge(), stalls));
    }
  }

  /** Pages count against the tenant's buffer while they wait for those of other groups. */
  private Future<?> read(WatchCursor cursor, TransactionMerge merge) {
    Promise<Void> released = Promise.promise();
    List<Future<?>> reads = new ArrayList<>();
    for (int part : merge.unread()) {
      reads.add(
          hub.history()
              .changes(keys, cursor, part)
              .map(page -> {
                hub.budget().of(keys.tenantId()).sending(page.bytes(), released.future());
                merge.add(part, page);
                return page;
              }));
    }
    return Future.join(reads).andThen(all -> released.complete());
  }

  private void deliver(Round round, WatchCursor cursor, WatchPage page, int stalls) {
    if (isBlocked() || page.after().equalTo(at)) {
      repeatStep(round, cursor, stalls);
      return;
    }
    if (!page.isEmpty()) {
      long nowNanos = dispatcher.timer().nanoTime();
      page.transactions()
          .forEach(event -> event.changes().forEach(change -> restores.saw(change, nowNanos)));
      client.changes(page);
    }
    at = page.after();
    step(round, new WatchCursor(cursor.layout(), at).settled(), 0);
  }

  private void repeatStep(Round round, WatchCursor cursor, int stalls) {
    if (stalls > 0 && dispatcher.timer().nanoTime() - round.readNanos() >= hub.heartbeatNanos()) {
      report(status(State.BEHIND));
    }
    later(dispatcher.timer().backoffMs(stalls), () -> step(round, cursor, stalls + 1));
  }

  private boolean isBlocked() {
    return client.isFull() || !hub.maySend(keys.tenantId());
  }

  private void finish(Round round) {
    failures = 0;
    if (restores.isRestoring(round.catalog(), round.readNanos())) {
      report(status(State.RESTORING));
      later(MAX_PAUSE_MS, this::startRound);
      return;
    }
    report(
        status(State.CURRENT)
            .setLagMs((dispatcher.timer().nanoTime() - round.readNanos()) / 1_000_000));
    isBusy = false;
    if (needsRound) {
      requestRound();
    }
  }

  private void failed(Throwable failure) {
    Watcher watcher = Objects.requireNonNull(plain);
    if (!(failure instanceof QuorateException why)) {
      log.error("an atomic watch failed", failure);
      watcher.end(ErrorCode.INTERNAL.error("internal error; see the gateway's log", failure));
      return;
    }
    int pauseMs = (int) Math.min(MAX_PAUSE_MS, 25L << Math.min(failures++, 10));
    if (why.code() == ErrorCode.REVISION_COMPACTED && failures <= COMPACTION_RETRIES) {
      watcher.advance().onComplete(advanced -> later(pauseMs, this::startRound));
    } else if (why.code().isTransient()) {
      // A single failure is usual during a move.
      if (failures > 1 || why.code() != ErrorCode.STALE_EPOCH) {
        report(status(State.UNAVAILABLE).setDetail(why.detail()));
      }
      later(pauseMs, this::startRound);
    } else {
      watcher.end(why);
    }
  }

  private WatchStatus.Builder status(State next) {
    return WatchStatus.newBuilder()
        .setState(next)
        .setDataId(new DataLineage(dispatcher.routing().table().directory(), keys.tenantId()).id());
  }

  /** Sends a status. Any other than CURRENT is repeated only as a heartbeat. */
  private void report(WatchStatus.Builder status) {
    long nowNanos = dispatcher.timer().nanoTime();
    boolean isDue = status.getState() != state || nowNanos - reportedNanos >= hub.heartbeatNanos();
    if (!ended && (status.getState() == State.CURRENT || (isDue && !client.isFull()))) {
      state = status.getState();
      reportedNanos = nowNanos;
      client.setStatus(status.build());
      client.progress(at);
    }
  }

  private <T> void then(Future<T> pending, Consumer<T> next) {
    pending.onComplete(
        result -> guard(() -> next.accept(result)), failure -> guard(() -> failed(failure)));
  }

  private void later(int delayMs, Runnable next) {
    dispatcher.timer().schedule(delayMs, () -> guard(next));
  }

  private void guard(Runnable next) {
    try {
      if (!ended) {
        next.run();
      }
    } catch (RuntimeException e) {
      failed(e);
    }
  }

  @Override
  public void begin(Positions start, Runnable whenGone) {
    at = start;
    reportedNanos = dispatcher.timer().nanoTime();
    client.setStatus(status(state).build());
    client.begin(
        start,
        () -> {
          ended = true;
          whenGone.run();
        });
  }

  @Override
  public void changes(WatchPage page) {
    if (idle.saw(page, at)) {
      requestRound();
    }
  }

  @Override
  public void progress(Positions ofPlain) {
    requestRound();
  }

  @Override
  public void end(QuorateException why, Positions ofPlain) {
    ended = true;
    client.end(why, at);
  }

  @Override
  public void cut() {
    client.cut();
  }

  @Override
  public boolean isFull() {
    return client.isFull();
  }

  @Override
  public void whenDrained(Runnable task) {
    client.whenDrained(task);
  }

  @Override
  public @Nullable HttpConnection connection() {
    return client.connection();
  }
}
