package io.quorate.gateway.lock;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.LoopTimer;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.problem.Problems;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.queue.Place;
import io.quorate.proto.queue.Queue.Standing;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call that acquires a lock, or campaigns in an election: a long poll for its turn.
 *
 * <p>It writes its key, reads the queue, and returns if it is first; else it watches its
 * predecessor's key and reads the queue again when that is deleted. It renews the lease that was
 * granted for it, and leaves the queue when it ends without the lock.
 *
 * <p>A client may retry under the same lease while the gateway still has its earlier call, whose
 * connection died unnoticed. So each call writes the key again, which keeps its place, and deletes
 * only what no later call has written.
 *
 * <p>On its event loop only.
 */
final class LockAcquisition {
  private static final Logger log = LoggerFactory.getLogger(LockAcquisition.class);

  private static final long ACCESS_NANOS = 3_000_000_000L;

  private final AcquireOptions options;
  private final Queues queues;
  private final DataPlane plane;
  private final Dispatcher dispatcher;
  private final int tenantId;
  private final Runnable access;
  private final long waitUntilNanos;
  private final Promise<Place> promise = Promise.promise();

  /** 0 until one is granted. */
  private long leaseId;

  /** The revision of the last write to its key that this call made; 0 before. */
  private long claimedRevision;

  /**
   * Whether the lease may have had the lock before this call, whose end does not release it then.
   */
  private boolean mayHold;

  /** Whether the place before its own is followed at the moment. */
  private boolean isWaiting;

  private boolean hasWaited;

  private long accessCheckedAtNanos;

  /** When a lease that was granted for this is kept alive next. */
  private long renewAtNanos;

  private int failures;
  private boolean over;

  /**
   * A call that has not begun.
   *
   * @param access throws when the caller's right has ended
   */
  LockAcquisition(AcquireOptions options, Queues queues, Runnable access) {
    this.options = options;
    this.queues = queues;
    this.plane = queues.plane();
    this.dispatcher = queues.dispatcher();
    this.tenantId = options.tenantId();
    this.access = access;
    this.leaseId = options.leaseId();
    this.mayHold = !options.isOwnLease() || isNamed();
    this.accessCheckedAtNanos = plane.nanoTime();
    this.waitUntilNanos = accessCheckedAtNanos + options.waitMs() * 1_000_000;
  }

  /** The caller's place, when it is the first one. */
  Future<Place> future() {
    return promise.future();
  }

  AcquireOptions options() {
    return options;
  }

  /** Whether a retry has the same lease, though it is granted for this. */
  private boolean isNamed() {
    return options.requestKey().key() != null;
  }

  void start() {
    if (options.keep() || (options.isOwnLease() && (isNamed() || options.waitMs() > 0))) {
      takeLease();
    } else {
      lookFirst();
    }
  }

  /**
   * Sees whether the lease holds the lock already. Who does not wait does not stand in the way of
   * others either.
   */
  private void lookFirst() {
    queues
        .read(tenantId, options.name())
        .onComplete(
            snapshot -> {
              Place holder = snapshot.queue().holder();
              Standing standing = snapshot.queue().standing(leaseId);
              mayHold = standing instanceof Standing.Holds;
              if (options.waitMs() > 0
                  || holder == null
                  || !(standing instanceof Standing.Absent)) {
                takeLease();
              } else {
                int ahead = snapshot.queue().places().size();
                giveUp(new HeldException(options.name().kind(), holder, ahead));
              }
            },
            this::giveUp);
  }

  private void takeLease() {
    if (over || leaseId != 0) {
      takePlace();
      return;
    }
    queues
        .leases()
        .grantOrRenew(
            options.requestKey(), options.ttlMs(), options.name().prefix(), plane.deadline())
        .onComplete(
            granted -> {
              leaseId = granted;
              renewAtNanos = plane.nanoTime() + renewalNanos();
              if (isNamed()) {
                lookFirst();
              } else {
                takePlace();
              }
            },
            this::giveUp);
  }

  private void takePlace() {
    if (over) {
      abandon();
      return;
    }
    dispatcher
        .put(
            queues.once(tenantId),
            Condition.ALWAYS,
            options.name().key(leaseId),
            options.value(),
            Lifetime.ofLease(leaseId),
            plane.deadline())
        .onComplete(this::placed, this::giveUp);
  }

  private void placed(Outcome outcome) {
    if (outcome instanceof Outcome.Written written) {
      claimedRevision = written.modRevision();
      if (over) {
        abandon();
      } else {
        look();
      }
    } else {
      giveUp(Queues.refusal(outcome, leaseId));
    }
  }

  private void look() {
    if (!over) {
      queues.read(tenantId, options.name()).onComplete(this::decide, this::failed);
    }
  }

  private void decide(QueueReader.Snapshot snapshot) {
    if (over) {
      return;
    }
    Standing standing = snapshot.queue().standing(leaseId);
    if (standing instanceof Standing.Holds holds) {
      turn(holds.own());
    } else if (standing instanceof Standing.Absent) {
      lost();
    } else if (standing instanceof Standing.Waits waits) {
      if (waits.ahead() >= QueueReader.MAX_PLACES) {
        giveUp(QueueReader.full());
      } else if (isTimeUp()) {
        giveUp(new HeldException(options.name().kind(), waits.holder(), waits.ahead()));
      } else {
        hasWaited = true;
        isWaiting = true;
        follow(waits.before(), snapshot.revision());
      }
    }
  }

  /** After a wait, what is left of a lease that was granted for it is made whole again. */
  private void turn(Place own) {
    if (!options.isOwnLease() || !hasWaited) {
      complete(own);
      return;
    }
    keepAlive().onComplete(alive -> complete(own), this::giveUp);
  }

  /** Its key is gone: with its lease, or somebody has released it. */
  private void lost() {
    queues
        .leases()
        .info(tenantId, leaseId, 0, plane.deadline())
        .onComplete(
            lives -> giveUp(HeldException.absent(options.name().kind(), leaseId)), this::giveUp);
  }

  private boolean isTimeUp() {
    return plane.nanoTime() - waitUntilNanos >= 0;
  }

  /** Until the place before its own is left; all others say nothing about its turn. */
  private void follow(Place before, long revision) {
    queues
        .awaitDeletion(tenantId, before.key(), revision)
        .onComplete(
            result -> {
              if (result instanceof ReadResult.Changed changed) {
                failures = 0;
                if (changed.changes().isEmpty()) {
                  checkOwnPlace(before, changed.upTo());
                } else if (stopWaiting()) {
                  look();
                }
              } else if (stopWaiting()) {
                // The history is gone, or the shard has moved: what happened is in the queue.
                later(this::look);
              }
            },
            failure -> later(() -> followStill(before, revision)));
  }

  private void followStill(Place before, long revision) {
    if (isWaiting) {
      follow(before, revision);
    }
  }

  /** Nothing else tells that its own place is gone, as only the one before is followed. */
  private void checkOwnPlace(Place before, long revision) {
    dispatcher
        .get(tenantId, options.name().key(leaseId), 0, true, false, plane.deadline())
        .onComplete(
            result -> {
              if (result.result() instanceof ReadResult.Absent && stopWaiting()) {
                lost();
              } else {
                followStill(before, revision);
              }
            });
  }

  private boolean stopWaiting() {
    boolean wasWaiting = isWaiting;
    isWaiting = false;
    return wasWaiting;
  }

  /** Asks again after a failure, as long as there is time. */
  private void failed(Throwable failure) {
    if (isTimeUp() || !Problems.codeOf(failure).retryable()) {
      giveUp(failure);
    } else {
      later(this::look);
    }
  }

  private void later(Runnable step) {
    LoopTimer timer = dispatcher.timer();
    timer.schedule(timer.backoffMs(failures++), step);
  }

  /** Called now and then, rather than by timers that would outlive it. */
  void tick(long nowNanos) {
    if (isTimeUp() && stopWaiting()) {
      look(); // It may be its turn since a moment.
    }
    if (nowNanos - accessCheckedAtNanos >= ACCESS_NANOS) {
      accessCheckedAtNanos = nowNanos;
      try {
        access.run();
      } catch (QuorateException lost) {
        giveUp(lost);
      }
    }
    if (!over && options.isOwnLease() && leaseId != 0 && nowNanos - renewAtNanos >= 0) {
      renewAtNanos = nowNanos + renewalNanos();
      renew();
    }
  }

  private long renewalNanos() {
    return options.ttlMs() * 1_000_000 / 3;
  }

  private Future<Long> keepAlive() {
    return queues.leases().keepAlive(tenantId, leaseId, plane.deadline());
  }

  private void renew() {
    keepAlive()
        .onFailure(
            failure -> {
              if (Problems.codeOf(failure) == ErrorCode.LEASE_NOT_FOUND) {
                giveUp(failure);
              }
            });
  }

  /** The caller has gone, or did not get the answer. */
  void gone() {
    boolean isUnanswered = !over || promise.future().succeeded();
    finish();
    if (isUnanswered) {
      abandon();
    }
  }

  /** The gateway shuts down. */
  void close() {
    giveUp(ErrorCode.UNAVAILABLE.error("this gateway is shutting down; retry at another one"));
  }

  /** Ends without its turn: first the place is given up, then the caller told. */
  private void giveUp(Throwable why) {
    if (over) {
      return;
    }
    finish();
    leave(true)
        .onComplete(
            left -> promise.fail(why),
            // A lease that nobody knows ends by itself; of another one the place may still be
            // there.
            failure -> promise.fail(options.isOwnLease() ? why : failure));
  }

  private void abandon() {
    leave(false)
        .onFailure(failure -> log.debug("leaving a queue failed error={}", failure.getMessage()));
  }

  /**
   * Takes back what this call has made.
   *
   * @param isAnswered false: the caller has gone, and its retry may use the same lease by now,
   *     which is left to expire then
   */
  private Future<?> leave(boolean isAnswered) {
    if (leaseId == 0 || options.keep() || mayHold) {
      return Future.succeededFuture();
    }
    if (options.isOwnLease() && (isAnswered || !isNamed())) {
      return queues.revoke(tenantId, leaseId);
    }
    if (claimedRevision == 0) {
      return Future.succeededFuture();
    }
    return dispatcher.delete(
        queues.once(tenantId),
        new Condition.Revisions(new long[] {claimedRevision}),
        options.name().key(leaseId),
        plane.deadline());
  }

  private void complete(Place own) {
    if (!over) {
      finish();
      promise.complete(own);
    }
  }

  private void finish() {
    over = true;
    isWaiting = false;
    queues.forget(this);
  }
}
