package io.quorate.gateway.watch;

import io.quorate.gateway.problem.Problems;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.WatchStart;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/** Waits for the next change in a range, for locks and elections. On its event loop only. */
public final class NextChange implements WatchSink {
  private final Promise<Long> revision = Promise.promise();
  private final Runnable heartbeat;

  private NextChange(Runnable heartbeat) {
    this.heartbeat = heartbeat;
  }

  /**
   * Begins to wait.
   *
   * @param access as for {@link WatchHub#open}
   * @param heartbeat runs a few times a minute while nothing changes
   */
  public static NextChange await(
      WatchHub hub, WatchedKeys keys, long after, Runnable access, Runnable heartbeat) {
    NextChange wait = new NextChange(heartbeat);
    hub.open(keys, new WatchStart.FromRevision(after + 1), access, wait).onFailure(wait::fail);
    return wait;
  }

  /** The revision of the first change; 0 if that history is compacted. */
  public Future<Long> revision() {
    return revision
        .future()
        .recover(Problems.on(ErrorCode.REVISION_COMPACTED, Future.succeededFuture(0L)));
  }

  /** Stops waiting. */
  public void fail(Throwable why) {
    revision.tryFail(why);
  }

  @Override
  public void begin(Positions at, Runnable whenGone) {
    revision.future().onComplete(ended -> whenGone.run());
  }

  @Override
  public void changes(WatchPage page) {
    revision.tryComplete(page.transactions().get(0).revision());
  }

  @Override
  public void progress(Positions at) {
    heartbeat.run();
  }

  @Override
  public void end(QuorateException why, Positions at) {
    fail(why);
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

  @Override
  public boolean hasPolledRights() {
    return true;
  }

  @Override
  public boolean isWaiter() {
    return true;
  }
}
