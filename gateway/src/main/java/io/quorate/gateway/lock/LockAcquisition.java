package io.quorate.gateway.lock;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.watch.NextChange;
import io.quorate.model.kv.KeyOperation;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.queue.Candidate;
import io.quorate.proto.queue.Queue.Standing;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.jspecify.annotations.Nullable;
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
 * connection died unnoticed. So each call rewrites the key, which keeps its queue position, and
 * deletes it only if no later call has written it.
 *
 * <p>A call that had to wait for a lock writes its {@link PlaceNote} again when it is first, to
 * record since when it holds the lock. The response does not wait for that write.
 *
 * <p>On its event loop only.
 */
final class LockAcquisition {
  private static final int NOTE_ATTEMPTS = 3;

  private static final Logger log = LoggerFactory.getLogger(LockAcquisition.class);

  private static final long ACCESS_NANOS = 3_000_000_000L;

  private final AcquireOptions options;
  private final Queues queues;
  private final DataPlane plane;
  private final Dispatcher dispatcher;
  private final int tenantId;
  private final Runnable access;
  private final long waitUntilNanos;
  private final Promise<Candidate> promise = Promise.promise();

  /** The value of its key, if the queue is that of a lock. */
  private PlaceNote note;

  /** The write that records the end of its wait. */
  private Future<?> noting = Future.succeededFuture();

  /** 0 until one is granted. */
  private long leaseId;

  /** The revision of the last write to its key that this call made; 0 before. */
  private long claimedRevision;

  /**
   * Whether the lease may have held the lock before this call; if so, cleanup must not release it.
   */
  private boolean mayHold;

  /** Null unless it is watching its predecessor. */
  private @Nullable NextChange waiting;

  private boolean hasWaited;

  private long accessCheckedAtNanos;

  /** When the implicitly granted lease is renewed next. */
  private long renewAtNanos;

  private int failures;
  private boolean over;

  /**
   * Creates a call without starting it.
   *
   * @param access throws when the caller is no longer authorized
   */
  LockAcquisition(AcquireOptions options, Queues queues, Runnable access) {
    this.options = options;
    this.queues = queues;
    this.plane = queues.plane();
    this.dispatcher = queues.dispatcher();
    this.tenantId = options.tenantId();
    this.access = access;
    this.note = new PlaceNote(options.address(), false, 0);
    this.leaseId = options.leaseId();
    this.mayHold = !options.isOwnLease() || isNamed();
    this.accessCheckedAtNanos = plane.nanoTime();
    this.waitUntilNanos = accessCheckedAtNanos + options.waitMs() * 1_000_000;
  }

  /** Completes with the caller's queue entry once that is first. */
  Future<Candidate> future() {
    return promise.future();
  }

  AcquireOptions options() {
    return options;
  }

  /** Whether the call has an idempotency key, so that a retry gets the same implicit lease. */
  private boolean isNamed() {
    return options.requestKey().key() != null;
  }

  void start() {
    if ((options.keep() && !options.isLock())
        || (options.isOwnLease() && (isNamed() || options.waitMs() > 0))) {
      takeLease();
    } else {
      lookFirst();
    }
  }

  /**
   * Reads the queue to see whether the lease already holds the lock. A try-lock on a held lock
   * fails here without enqueueing, so it does not delay other waiters.
   */
  private void lookFirst() {
    queues
        .read(tenantId, options.name())
        .onComplete(
            snapshot -> {
              Candidate holder = snapshot.queue().holder();
              Standing standing = snapshot.queue().standing(leaseId);
              mayHold = standing instanceof Standing.Holds;
              note = PlaceNote.next(options.address(), snapshot.queue(), leaseId);
              if (options.waitMs() > 0
                  || options.keep()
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
        .write(
            queues.once(options.requestKey()),
            new KeyOperation.Put(
                options.name().key(leaseId),
                options.isLock() ? note.bytes() : options.value(),
                Condition.ALWAYS,
                Lifetime.ofLease(leaseId)),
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

        follow(waits.before(), snapshot.revision());
      }
    }
  }

  /** Completes the acquisition; after a wait, first renews an implicit lease to its full TTL. */
  private void turn(Candidate own) {
    if (!options.isOwnLease() || !hasWaited) {
      complete(own);
      return;
    }
    keepAlive().onComplete(alive -> complete(own), this::giveUp);
  }

  /** Fails the call because its key is deleted: the lease has ended, or the entry was released. */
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

  /** Waits until the predecessor's key is deleted; no other entry affects its turn. */
  private void follow(Candidate before, long revision) {
    NextChange wait = queues.awaitDeletion(tenantId, before.key(), revision, this::checkOwnPlace);
    waiting = wait;
    wait.revision()
        .onComplete(deletion -> {
          if (!wait.equals(waiting)) {
            return;
          }
          waiting = null;
          if (deletion.succeeded() && deletion.result() != 0) {
            failures = 0;
            look();
          } else {
            // The queue shows what was missed, or its read fails for the same reason.
            later(this::look);
          }
        });
  }

  /** Checks that its own key still exists, since the watch covers only the predecessor. */
  private void checkOwnPlace() {
    dispatcher
        .get(tenantId, options.name().key(leaseId), 0, true, false, plane.deadline())
        .onSuccess(result -> {
          if (result instanceof ReadResult.Absent && stopWaiting()) {
            lost();
          }
        });
  }

  private boolean stopWaiting() {
    NextChange wait = waiting;
    waiting = null;
    if (wait != null) {
      wait.fail(ErrorCode.UNAVAILABLE.error("the call has stopped waiting"));
    }
    return wait != null;
  }

  /** Retries after a retryable failure until the wait times out. */
  private void failed(Throwable failure) {
    if (isTimeUp() || !Problems.codeOf(failure).retryable()) {
      giveUp(failure);
    } else {
      later(this::look);
    }
  }

  private void later(Runnable step) {
    dispatcher.timer().schedule(dispatcher.retries().delayMs(tenantId, failures++), step);
  }

  /** Called periodically, instead of per-call timers that would outlive the call. */
  void tick(long nowNanos) {
    if (isTimeUp() && stopWaiting()) {
      look(); // It may have just become first.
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
        .onFailure(failure -> {
          if (Problems.codeOf(failure) == ErrorCode.LEASE_NOT_FOUND) {
            giveUp(failure);
          }
        });
  }

  /** Cleans up after a caller that disconnected or did not receive the response. */
  void gone() {
    boolean isUnanswered = !over || promise.future().succeeded();
    finish();
    if (isUnanswered) {
      noting.onComplete(noted -> abandon());
    }
  }

  /** Fails the call because the gateway is shutting down. */
  void close() {
    giveUp(ErrorCode.UNAVAILABLE.error("this gateway is shutting down; retry at another one"));
  }

  /** Ends without the lock: first leaves the queue, then fails the call. */
  private void giveUp(Throwable why) {
    if (over) {
      return;
    }
    finish();
    leave(true)
        .onComplete(
            left -> promise.fail(why),
            // An implicit lease expires with its key. Under the caller's lease the key may remain,
            // so the cleanup failure is reported.
            failure -> promise.fail(options.isOwnLease() ? why : failure));
  }

  private void abandon() {
    leave(false)
        .onFailure(failure -> log.debug("leaving a queue failed error={}", failure.getMessage()));
  }

  /**
   * Undoes this call's writes: revokes its implicit lease, or deletes its key.
   *
   * @param isAnswered false if the caller has disconnected; a lease that its retry may be using by
   *     now is then left to expire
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
    return dispatcher.write(
        queues.once(options.requestKey()),
        new KeyOperation.Delete(
            options.name().key(leaseId), new Condition.Revisions(new long[] {claimedRevision})),
        plane.deadline());
  }

  private void complete(Candidate own) {
    if (!over) {
      finish();
      if (options.isLock() && (hasWaited || note.isWaiting())) {
        noting = noteHolding(queues.once(options.requestKey()), NOTE_ATTEMPTS);
      }
      promise.complete(own);
    }
  }

  /**
   * Rewrites its key, unless the lock was released or a later call has taken the place over. It
   * repeats a write whose outcome is unknown, because leaving needs the key's revision.
   */
  private Future<Outcome> noteHolding(WriteOrigin origin, int attempts) {
    return dispatcher
        .write(
            origin,
            new KeyOperation.Put(
                options.name().key(leaseId),
                new PlaceNote(options.address(), false, 0).bytes(),
                new Condition.Revisions(new long[] {claimedRevision}),
                Lifetime.ofLease(leaseId)),
            plane.deadline())
        .onComplete(
            outcome -> {
              if (outcome instanceof Outcome.Written written) {
                claimedRevision = written.modRevision();
              }
            },
            failure ->
                log.debug("recording the time of a lock failed error={}", failure.getMessage()))
        .recover(failure ->
            attempts > 1 && Problems.codeOf(failure) == ErrorCode.OUTCOME_UNKNOWN
                ? noteHolding(origin, attempts - 1)
                : Future.failedFuture(failure));
  }

  private void finish() {
    over = true;
    stopWaiting();
    queues.forget(this);
  }
}
