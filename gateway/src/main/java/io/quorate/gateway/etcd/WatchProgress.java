package io.quorate.gateway.etcd;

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

  /** How long the end of a stream waits for a group that may have no leader. */
  private static final int LAST_WAIT_MS = 2_000;

  /** The stream, and its tenant. */
  interface Source {
    /** Reads the tenant's revision; a recent one may lag a little. */
    Future<Long> revision(boolean mayBeRecent);

    Future<Void> after(long delayMs);

    boolean isOver();

    boolean isFull();

    void notify(long watchId, long revision);

    void fail(Throwable failure);
  }

  /** One watch of the stream. */
  interface Watch {
    long id();

    /** The revision up to which all events were sent; 0 while that is not known. */
    long sentUpTo();

    /** Makes {@link #sentUpTo} catch up with the group soon. */
    Future<?> advance();

    /** Whether a notification at a revision would make its client resume too early. */
    boolean startsAfter(long revision);

    /** Returns whether the watch wants notifications, and has had no event since the last call. */
    boolean endInterval();

    /** The highest revision that the client has received, and would resume after. */
    long reported();

    void reported(long revision);
  }

  private final Source source;
  private final Collection<? extends Watch> watches;
  private long lastRevision;
  private int requests;
  private boolean isResponding;

  /**
   * Creates the notifications.
   *
   * @param watches a view of the stream's watches
   */
  WatchProgress(Source source, Collection<? extends Watch> watches) {
    this.source = source;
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
    source
        .revision(false)
        .compose(revision -> respondAt(revision, 0))
        // Clients repeat a request that is dropped, for whatever reason.
        .onComplete(ended -> {
          isResponding = false;
          if (requests != served && !source.isOver()) {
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
        || source.isFull()
        || watches.stream().anyMatch(watch -> watch.startsAfter(revision))) {
      return Future.succeededFuture();
    }
    if (!haveReached(revision)) {
      return advance(revision, attempt).compose(paused -> respondAt(tenantRevision, attempt + 1));
    }
    watches.forEach(watch -> watch.reported(revision));
    source.notify(WatchStream.NO_WATCH, revision);
    return Future.succeededFuture();
  }

  private boolean haveReached(long revision) {
    return watches.stream().allMatch(watch -> watch.sentUpTo() >= revision);
  }

  private Future<Void> advance(long revision, int attempt) {
    return Future.join(
            watches.stream()
                .filter(watch -> watch.sentUpTo() < revision)
                .map(Watch::advance)
                .toList())
        .compose(advanced -> source.after(1L << Math.max(0, attempt - 2)));
  }

  /**
   * Notifies each watch that is ahead of what its client knows, before the stream ends. The client
   * would otherwise resume a quiet watch where it began, which may have left the history.
   */
  Future<?> finish() {
    Future<?> caughtUp =
        source
            .revision(false)
            .onSuccess(revision -> lastRevision = revision)
            .compose(revision -> catchUp(revision, 0))
            .otherwiseEmpty();
    return Future.any(caughtUp, source.after(LAST_WAIT_MS))
        .andThen(waited ->
            List.copyOf(watches)
                .forEach(watch -> notify(watch, lastRevision, watch.reported() + 1)));
  }

  private Future<?> catchUp(long revision, int attempt) {
    return attempt == MAX_ATTEMPTS || haveReached(revision)
        ? Future.succeededFuture()
        : advance(revision, attempt).transform(paused -> catchUp(revision, attempt + 1));
  }

  private void notify(Watch watch, long tenantRevision, long leastRevision) {
    long revision = Math.min(watch.sentUpTo(), Math.max(tenantRevision, watch.reported()));
    if (revision >= leastRevision && !watch.startsAfter(revision)) {
      watch.reported(revision);
      source.notify(watch.id(), revision);
    }
  }

  /**
   * Notifies idle watches periodically, until the call is over.
   *
   * @param needsLeader whether the stream ends when its group has no leader
   */
  void start(int intervalMs, boolean needsLeader) {
    var _ =
        Loops.whileTrue(() ->
            source
                .after(intervalMs)
                .compose(due ->
                    source.isOver()
                        ? Future.succeededFuture(false)
                        : notifyIdle(needsLeader).map(true)));
  }

  private Future<?> notifyIdle(boolean needsLeader) {
    return source
        .revision(true)
        .onSuccess(revision -> lastRevision = revision)
        .transform(read -> {
          if (read.succeeded() && !source.isFull()) {
            List.copyOf(watches).stream()
                .filter(Watch::endInterval)
                .forEach(watch -> notify(watch, read.result(), Math.max(1, watch.reported())));
          } else if (read.failed()
              && needsLeader
              && Problems.codeOf(read.cause()) == ErrorCode.UNAVAILABLE) {
            // The read has looked for a leader until its deadline. One that is only late fails
            // otherwise.
            source.fail(EtcdError.NO_LEADER.exception());
          }
          return Future.succeededFuture();
        });
  }
}
