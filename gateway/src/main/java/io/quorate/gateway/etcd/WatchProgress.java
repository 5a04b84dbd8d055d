package io.quorate.gateway.etcd;

import io.quorate.etcd.v3.WatchResponse;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.problem.Problems;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.List;

/**
 * The progress notifications of one stream. They report the tenant's revision and never the
 * group's: a cache that got ahead of the headers would reject the next list. On its event loop
 * only.
 */
final class WatchProgress {
  /** A request is dropped after this long, as etcd drops one for a watch that is behind. */
  private static final int MAX_ATTEMPTS = 12;

  private final EtcdCall call;
  private final TenantStore store;
  private final Collection<EtcdWatch> watches;
  private int requests;
  private boolean isResponding;

  /**
   * Creates the notifications.
   *
   * @param watches a view of the stream's watches
   */
  WatchProgress(EtcdCall call, TenantStore store, Collection<EtcdWatch> watches) {
    this.call = call;
    this.store = store;
    this.watches = watches;
  }

  /**
   * Responds when all watches have reached the current revision. Pending requests share a response.
   */
  void request() {
    requests++;
    if (!isResponding) {
      respond();
    }
  }

  private void respond() {
    isResponding = true;
    int served = requests;
    store
        .revision(call.tenantId())
        .compose(revision -> respondAt(revision, 0))
        // Clients repeat a request that is dropped, for whatever reason.
        .onComplete(
            ended -> {
              isResponding = false;
              if (requests != served && !call.responses().isOver()) {
                respond();
              }
            });
  }

  private Future<?> respondAt(long tenantRevision, int attempt) {
    // A notification below an event that was sent would make the client resume before that event.
    long revision =
        watches.stream().mapToLong(watch -> watch.reported()).reduce(tenantRevision, Math::max);
    if (attempt == MAX_ATTEMPTS
        || watches.isEmpty()
        || call.responses().isFull()
        || watches.stream().anyMatch(watch -> watch.startsAfter(revision))) {
      return Future.succeededFuture();
    }
    List<EtcdWatch> behind = watches.stream().filter(watch -> watch.sentUpTo() < revision).toList();
    if (behind.isEmpty()) {
      watches.forEach(watch -> watch.reported(revision));
      var unused =
          call.responses()
              .send(
                  WatchResponse.newBuilder()
                      .setHeader(call.header(revision))
                      .setWatchId(WatchStream.NO_WATCH)
                      .build());
      return Future.succeededFuture();
    }
    return Future.join(behind.stream().map(EtcdWatch::advance).toList())
        .compose(advanced -> store.after(1L << Math.max(0, attempt - 2)))
        .compose(paused -> respondAt(tenantRevision, attempt + 1));
  }

  /**
   * Notifies idle watches periodically, until the call is over.
   *
   * @param needsLeader whether the stream ends when its group has no leader
   */
  void start(int intervalMs, boolean needsLeader) {
    var unused =
        Loops.whileTrue(
            () ->
                store
                    .after(intervalMs)
                    .compose(
                        due ->
                            call.responses().isOver()
                                ? Future.succeededFuture(false)
                                : notifyIdle(needsLeader).map(true)));
  }

  private Future<?> notifyIdle(boolean needsLeader) {
    return store
        .recentRevision(call.tenantId())
        .transform(
            read -> {
              if (read.succeeded() && !call.responses().isFull()) {
                List.copyOf(watches).forEach(watch -> watch.notifyIfIdle(read.result()));
              } else if (read.failed()
                  && needsLeader
                  && Problems.codeOf(read.cause()) != ErrorCode.OVERLOADED) {
                call.responses().fail(EtcdError.NO_LEADER.exception());
              }
              return Future.succeededFuture();
            });
  }
}
