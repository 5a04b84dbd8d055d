package io.quorate.gateway.etcd;

import io.quorate.gateway.watch.WatchHub;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.Future;

/** Connects {@link WatchProgress} to a call and to its tenant's group. */
record CallProgress(EtcdCall call, TenantStore store, WatchHub hub)
    implements WatchProgress.Source {
  @Override
  public Future<Long> revision(boolean mayBeRecent) {
    return mayBeRecent
        ? store.recentRevision(call.tenantId(), hub.progress(call.tenantId()))
        : store.watchState(call.tenantId()).map(ReadResult.TenantState::revision);
  }

  @Override
  public Future<Void> after(long delayMs) {
    return store.after(delayMs);
  }

  @Override
  public boolean isOver() {
    return call.responses().isOver();
  }

  @Override
  public boolean isFull() {
    return call.responses().isFull();
  }

  @Override
  public void notify(long watchId, long revision) {
    var _ = call.responses().send(call.watchResponse(revision, watchId).build());
  }

  @Override
  public void fail(Throwable failure) {
    var _ = call.responses().stop(failure);
  }
}
