package io.quorate.gateway.etcd;

import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.watch.WatchHub;
import io.quorate.gateway.watch.WatchPage;
import io.quorate.gateway.watch.WatchSink;
import io.quorate.model.access.Authorizer;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.WatchStart;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/** Waits for the next change in a range, for locks and elections. On its event loop only. */
final class NextChange implements WatchSink {
  private final Promise<Long> revision = Promise.promise();

  private NextChange() {}

  /**
   * Waits until the keys change, or the call is over.
   *
   * @return the revision of the first change after {@code after}; 0 if that history is compacted
   */
  static Future<Long> of(WatchHub hub, EtcdCall call, WatchedKeys keys, long after) {
    NextChange wait = new NextChange();
    Runnable abort = () -> wait.revision.tryFail(EtcdError.STOPPED.exception());
    call.responses().whenOver(abort);
    wait.revision.future().onComplete(ended -> call.responses().cancel(abort));
    Runnable access = () -> Authorizer.requireRead(call.principal(), keys.start(), keys.end());
    hub.open(keys, new WatchStart.FromRevision(after + 1), access, wait)
        .onFailure(wait.revision::tryFail);
    return wait.revision
        .future()
        .recover(Problems.on(ErrorCode.REVISION_COMPACTED, Future.succeededFuture(0L)));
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
  public void progress(Positions at) {}

  @Override
  public void end(QuorateException why, Positions at) {
    revision.tryFail(why);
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
}
