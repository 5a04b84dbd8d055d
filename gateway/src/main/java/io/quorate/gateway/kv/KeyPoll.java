package io.quorate.gateway.kv;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.watch.WatchHub;
import io.quorate.gateway.watch.WatchPage;
import io.quorate.gateway.watch.WatchSink;
import io.quorate.model.access.Principal;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.RevisionChanges;
import io.quorate.model.watch.WatchStart;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import java.util.List;

/**
 * One long poll: a read of a key that waits until the key differs from what its client knows.
 *
 * <p>It opens a watch first and reads the key afterwards, so each change is seen by the read or by
 * the watch. The watch follows leaders and moves, and checks the caller's rights periodically. At
 * the timeout the key is read again, so that a watch that lags can't cause a wrong 304. On its
 * event loop only.
 */
final class KeyPoll implements WatchSink {
  private final DataPlane plane;
  private final WatchHub hub;
  private final Exchange exchange;
  private final Principal caller;
  private final WatchedKeys keys;
  private final Promise<ReadResult> result = Promise.promise();

  KeyPoll(DataPlane plane, WatchHub hub, Exchange exchange, Principal caller, byte[] key) {
    this.plane = plane;
    this.hub = hub;
    this.exchange = exchange;
    this.caller = caller;
    this.keys = WatchedKeys.ofKey(caller.tenantId(), key, ChangeFilter.ALL);
  }

  Future<ReadResult> result() {
    return result.future();
  }

  void start() {
    exchange
        .response()
        .closeHandler(closed -> fail(ErrorCode.UNAVAILABLE.error("the client has disconnected")));
    watch();
  }

  void timeOut() {
    read(true);
  }

  void fail(Throwable why) {
    result.tryFail(why);
  }

  private void watch() {
    hub.open(keys, new WatchStart.Now(), this::requireAccess, this)
        .onComplete(opened -> read(false), this::fail);
  }

  /** Reads the value only if the key has changed, because most polls wait. */
  private void read(boolean hasTimedOut) {
    if (result().isComplete()) {
      return;
    }
    get(true)
        .onComplete(
            found -> {
              if (!isUnchanged(found)) {
                get(false).onComplete(this::complete, this::fail);
              } else if (hasTimedOut) {
                complete(found);
              }
            },
            this::fail);
  }

  private Future<ReadResult> get(boolean withoutValue) {
    int tenantId = keys.tenantId();
    return plane
        .dispatcher()
        .get(
            tenantId,
            keys.start(),
            0,
            withoutValue,
            false,
            plane.deadline(),
            () -> withoutValue || plane.hasRoomForValue(tenantId));
  }

  private boolean isUnchanged(ReadResult read) {
    MultiMap headers = exchange.request().headers();
    return read instanceof ReadResult.Found found
        ? Preconditions.isUnchanged(headers, found.entry().modRevision())
        : read instanceof ReadResult.Absent && Preconditions.isUnchanged(headers, 0);
  }

  private void complete(ReadResult read) {
    try {
      requireAccess();
    } catch (QuorateException denied) {
      fail(denied);
      return;
    }
    result.tryComplete(read);
  }

  private void requireAccess() {
    plane.requireStillReads(caller, exchange, keys.start(), keys.end());
  }

  @Override
  public void begin(Positions at, Runnable whenGone) {
    result().onComplete(ended -> whenGone.run());
  }

  /** Responds from the change itself, so that the polls of one key don't all read it at once. */
  @Override
  public void changes(WatchPage page) {
    List<RevisionChanges> revisions = page.transactions();
    Change change = revisions.get(revisions.size() - 1).changes().get(0);
    Entry put = change.put();
    ReadResult latest =
        put == null ? new ReadResult.Absent(change.revision()) : new ReadResult.Found(put);
    if (!isUnchanged(latest)) {
      complete(latest);
    }
  }

  @Override
  public void progress(Positions at) {}

  @Override
  public void end(QuorateException why, Positions at) {
    if (why.code() == ErrorCode.REVISION_COMPACTED) {
      // A poll needs no history, only the key's current state.
      watch();
    } else {
      fail(why);
    }
  }

  @Override
  public void cut() {}

  @Override
  public boolean isFull() {
    return false;
  }

  @Override
  public void whenDrained(Runnable task) {
    throw new IllegalStateException("this sink is never full");
  }
}
