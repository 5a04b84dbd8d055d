package io.quorate.gateway.etcd;

import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchResponse;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.watch.OpenWatch;
import io.quorate.gateway.watch.WatchPage;
import io.quorate.gateway.watch.WatchSink;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.RevisionChanges;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.Limits;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One watch of a stream: it passes the changes of a native watch on as etcd's responses. On its
 * event loop only.
 */
final class EtcdWatch implements WatchSink, WatchProgress.Watch {
  private final EtcdCall call;
  private final PastChanges past;
  private final long id;
  private final WatchCreateRequest request;
  private final Runnable whenClosed;
  private final Consumer<Throwable> whenEnded;
  private Runnable leaveHub = () -> {};
  private @Nullable OpenWatch open;

  /** Completes when all changes that the hub has passed are sent. */
  private Future<?> sent = Future.succeededFuture();

  private long reported;

  /** As in etcd, the changes up to the compact revision have no previous values. */
  private long compactRevision;

  private boolean hasSentEvents;
  private boolean isClosed;

  /**
   * Creates a watch that is not yet open.
   *
   * @param whenEnded called with the reason if the hub ends it, after its last events
   */
  EtcdWatch(
      EtcdCall call,
      PastChanges past,
      long id,
      WatchCreateRequest request,
      Runnable whenClosed,
      Consumer<Throwable> whenEnded) {
    this.whenClosed = whenClosed;
    this.call = call;
    this.past = past;
    this.id = id;
    this.request = request;
    this.whenEnded = whenEnded;
  }

  void compactedAt(long revision) {
    compactRevision = revision;
  }

  void opened(OpenWatch watch) {
    open = watch;
  }

  /** Sends no more responses. Call it once. */
  void close() {
    whenClosed.run();
    isClosed = true;
    leaveHub.run();
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public long sentUpTo() {
    return open == null || !sent.succeeded() ? 0 : open.position().at(0);
  }

  @Override
  public Future<?> advance() {
    return open == null ? Future.succeededFuture() : open.advance();
  }

  @Override
  public boolean startsAfter(long revision) {
    return request.getStartRevision() > revision;
  }

  @Override
  public boolean endInterval() {
    boolean isDue = request.getProgressNotify() && !hasSentEvents;
    hasSentEvents = false;
    return isDue;
  }

  @Override
  public long reported() {
    return reported;
  }

  @Override
  public void reported(long revision) {
    reported = Math.max(reported, revision);
  }

  @Override
  public void begin(Positions at, Runnable whenGone) {
    leaveHub = whenGone;
    if (isClosed) {
      whenGone.run();
    }
  }

  @Override
  public void changes(WatchPage page) {
    List<RevisionChanges> revisions = page.transactions();
    if (sent.isComplete()
        && !request.getFragment()
        && !startsAfter(revisions.get(0).revision())
        && revisions.get(0).revision() > compactRevision
        && !lacksPrevious(revisions)) {
      WatchResponse head = sending(revisions.get(revisions.size() - 1).revision());
      var _ = call.responses().send(head, page.etcdEvents(WatchEvents::serialized));
      return;
    }
    List<Change> changes =
        revisions.stream()
            .filter(one -> !startsAfter(one.revision()))
            .flatMap(one -> one.changes().stream())
            .map(this::asCompacted)
            .toList();
    sent =
        sent.compose(before ->
                lacksPrevious(revisions)
                    ? past.withPreviousValues(call.tenantId(), changes)
                    : Future.succeededFuture(changes))
            .onSuccess(this::send)
            // The client resumes after the last event that it has received.
            .onFailure(failure -> call.responses().stop(EtcdError.TIMEOUT.exception()));
  }

  private Change asCompacted(Change change) {
    return change.revision() > compactRevision
        ? change
        : new Change(change.key(), change.revision(), change.put(), null, false, change.deleted());
  }

  private boolean lacksPrevious(List<RevisionChanges> revisions) {
    return request.getPrevKv()
        && revisions.stream()
            .anyMatch(one -> one.changes().stream().anyMatch(Change::lacksPreviousValue));
  }

  void send(List<Change> changes) {
    if (!changes.isEmpty() && !isClosed) {
      WatchResponse head = sending(changes.get(changes.size() - 1).revision());
      WatchEvents.responses(
              head, changes, request.getFragment() ? Limits.MAX_VALUE_BYTES : Long.MAX_VALUE)
          .forEach(call.responses()::send);
    }
  }

  private WatchResponse sending(long revision) {
    reported = revision;
    hasSentEvents = true;
    return call.watchResponse(revision, id).build();
  }

  /** The hub's positions are the group's revisions, so the stream sends the progress itself. */
  @Override
  public void progress(Positions at) {}

  @Override
  public void end(QuorateException why, Positions at) {
    fail(why);
  }

  /** Ends the watch after its pending events, unless it is closed. */
  void fail(Throwable why) {
    sent.onSuccess(all -> {
      if (!isClosed) {
        whenEnded.accept(why);
      }
    });
  }

  /** Other watches share the stream, which disconnects a client that does not read by itself. */
  @Override
  public void cut() {}

  @Override
  public boolean isFull() {
    return !sent.isComplete() || call.responses().isFull();
  }

  @Override
  public void whenDrained(Runnable task) {
    sent.onSuccess(all -> call.responses().whenDrained(task));
  }

  @Override
  public boolean mayStall() {
    return true;
  }

  @Override
  public boolean hasPolledRights() {
    return true;
  }
}
