package io.quorate.gateway.batch;

import io.quorate.gateway.trace.TracedRequest;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An operation that waits for its result. Only the first result counts: a reply that arrives after
 * the deadline was reported is dropped.
 *
 * @param <O> the operation's type
 * @param <R> its answer's
 */
final class PendingOperation<O, R> {
  private static final Logger log = LoggerFactory.getLogger(PendingOperation.class);

  final int tenantId;
  final int bytes;

  /** About what its answer will have. */
  final int answerBytes;

  /** When it came. */
  final long sinceNanos;

  /** Since when it waits for a batch: later if it had to wait for its turn, or a batch failed. */
  long queuedNanos;

  /** What it belongs to, if that is traced. */
  final @Nullable TracedRequest traced;

  /** Moves while it waits for its tenant's other writes. */
  long deadlineNanos;

  /** When {@link TenantLoad} let a large write into the window. */
  OptionalLong admittedNanos = OptionalLong.empty();

  /** Replaced by the same operation under a newer epoch when it is rerouted. */
  O operation;

  /** A write that was sent and got no reply: however it ends now, it may have been applied. */
  boolean maybeApplied;

  private final TenantLoad load;
  private final BooleanSupplier isWanted;
  private final Promise<R> promise = Promise.promise();
  private boolean done;

  PendingOperation(
      O operation,
      int tenantId,
      int bytes,
      int answerBytes,
      long sinceNanos,
      long deadlineNanos,
      @Nullable TracedRequest traced,
      TenantLoad load,
      BooleanSupplier isWanted) {
    this.operation = operation;
    this.tenantId = tenantId;
    this.bytes = bytes;
    this.answerBytes = answerBytes;
    this.sinceNanos = sinceNanos;
    this.deadlineNanos = deadlineNanos;
    this.traced = traced;
    this.load = load;
    this.isWanted = isWanted;
  }

  Future<R> future() {
    return promise.future();
  }

  boolean done() {
    return done;
  }

  /** Asked before it is sent; what there is no use for any more ends here. */
  boolean requireWanted() {
    if (isWanted.getAsBoolean()) {
      return true;
    }
    fail(
        ErrorCode.OVERLOADED,
        "the response buffer is full because clients read too slowly; retry later");
    return false;
  }

  boolean overdue(long nowNanos) {
    return nowNanos - deadlineNanos >= 0;
  }

  void complete(R result) {
    if (!done) {
      done = true;
      load.leave(this);
      deliver(() -> promise.complete(result));
    }
  }

  void fail(ErrorCode code, String detail) {
    if (!done) {
      done = true;
      load.leave(this);
      boolean isUnknown = maybeApplied && code.fate() == ErrorCode.Fate.NOT_APPLIED;
      ErrorCode told = isUnknown ? ErrorCode.OUTCOME_UNKNOWN : code;
      deliver(() -> promise.fail(told.error(detail)));
    }
  }

  /** A bug in what one caller does with its answer must not keep the answers of the others. */
  private void deliver(Runnable delivery) {
    try {
      if (traced == null) {
        delivery.run();
      } else {
        traced.context().dispatch(delivery);
      }
    } catch (RuntimeException e) {
      log.error("completion handler of an operation failed", e);
    }
  }
}
