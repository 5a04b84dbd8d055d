package io.quorate.gateway.lock;

import io.quorate.gateway.data.GrpcCall;
import io.quorate.gateway.data.GrpcReply;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.watch.WatchPage;
import io.quorate.gateway.watch.WatchSink;
import io.quorate.model.access.Authorizer;
import io.quorate.model.watch.Positions;
import io.quorate.model.watch.RevisionChanges;
import io.quorate.model.watch.WatchStart;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Entry;
import io.quorate.proto.queue.Candidate;
import io.quorate.proto.queue.Candidates;
import io.quorate.proto.queue.QueueName;
import io.quorate.v1.LeaderResponse;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Notifies one observer of an election's leader: reads the election, then watches it from that
 * revision. Changes of other candidates are not delivered.
 *
 * <p>Each change of the leader or its value is delivered, in order. A candidate that moves up
 * proclaimed its value earlier, so the value is read at the revision from which it leads; the watch
 * pauses meanwhile, as it does for a slow client.
 *
 * <p>On its event loop only.
 */
final class LeaderStream implements WatchSink {
  private static final int WRITE_QUEUE_BYTES = 64 << 10;

  private final Queues queues;
  private final int tenantId;
  private final QueueName name;
  private final GrpcCall<LeaderResponse> call;
  private final GrpcReply<LeaderResponse> reply;
  private final BufferBudget.Share queued;
  private final Candidates candidates;
  private final Deque<RevisionChanges> untold = new ArrayDeque<>();

  /** Fencing token and mod revision of the last leader delivered; 0 if there was no leader. */
  private long toldToken;

  private long toldRevision;
  private boolean isReading;
  private Runnable whenGone = () -> {};
  private @Nullable Runnable whenDrained;

  LeaderStream(Queues queues, QueueName name, GrpcCall<LeaderResponse> call) {
    this.queues = queues;
    this.tenantId = call.caller().tenantId();
    this.name = name;
    this.call = call;
    this.reply = call.reply();
    this.queued = queues.hub().budget().of(tenantId);
    this.candidates = new Candidates(name);
  }

  void open() {
    queues.read(tenantId, name).onComplete(this::begin, reply::fail);
  }

  private void begin(QueueReader.Snapshot snapshot) {
    snapshot.queue().places().forEach(place -> candidates.put(place.entry()));
    Candidate first = candidates.first();
    Future<Candidate> read =
        first == null
            ? Future.succeededFuture()
            : queues.withValue(tenantId, first, snapshot.revision());
    read.onComplete(
        leader -> {
          publish(leader);
          follow(snapshot.revision());
        },
        reply::fail);
  }

  private void follow(long revision) {
    queues
        .hub()
        .open(
            WatchedKeys.ofPrefix(tenantId, name.prefix(), ChangeFilter.ALL),
            new WatchStart.FromRevision(revision + 1),
            () -> Authorizer.requireRead(call.requireStill(Permission.DATA_READ), name),
            this)
        .onFailure(reply::fail);
  }

  @Override
  public void begin(Positions at, Runnable gone) {
    whenGone = gone;
    reply.whenGone(gone);
    if (!reply.isOver()) {
      reply.bound(WRITE_QUEUE_BYTES);
    }
  }

  @Override
  public void changes(WatchPage page) {
    untold.addAll(page.transactions());
    goOn();
  }

  private void goOn() {
    while (!isReading && !untold.isEmpty()) {
      apply(untold.removeFirst());
    }
    Runnable rest = whenDrained;
    if (rest != null && !isFull()) {
      whenDrained = null;
      rest.run();
    }
  }

  private void apply(RevisionChanges transaction) {
    for (Change change : transaction.changes()) {
      Entry put = change.put();
      if (put == null) {
        candidates.delete(change.key());
      } else {
        candidates.put(put);
      }
    }
    Candidate first = candidates.first();
    if (first == null ? toldToken == 0 : isTold(first)) {
      return;
    } else if (first == null || first.entry().modRevision() == transaction.revision()) {
      publish(first);
      return;
    }
    isReading = true;
    queues
        .withValue(tenantId, first, transaction.revision())
        .onComplete(
            leader -> {
              isReading = false;
              publish(leader);
              goOn();
            },
            this::fail);
  }

  private boolean isTold(Candidate leader) {
    return leader.fencingToken() == toldToken && leader.entry().modRevision() == toldRevision;
  }

  private void publish(@Nullable Candidate leader) {
    toldToken = leader == null ? 0 : leader.fencingToken();
    toldRevision = leader == null ? 0 : leader.entry().modRevision();
    if (reply.isOver()) {
      return;
    }
    LeaderResponse message = GrpcElections.message(leader).build();
    queued.sending(message.getSerializedSize(), reply.send(message));
  }

  private void fail(Throwable failure) {
    whenGone.run();
    reply.fail(failure);
  }

  @Override
  public void progress(Positions at) {
    // The leader has not changed, so there is nothing to send.
  }

  @Override
  public void end(QuorateException why, Positions at) {
    reply.failStream(why);
  }

  @Override
  public void cut() {
    reply.cut();
  }

  @Override
  public boolean isFull() {
    return isReading || reply.isFull();
  }

  @Override
  public void whenDrained(Runnable task) {
    whenDrained = task;
    reply.whenDrained(this::goOn);
  }
}
