package io.quorate.gateway.batch;

import io.quorate.gateway.trace.TracedRequest;
import io.quorate.model.routing.GroupRoute;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.WriteContext;
import io.quorate.proto.vertx.VertxContexts;
import io.quorate.runtime.fair.FairQueue;
import io.quorate.runtime.fair.Work;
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
 * @param <R> the result's type
 */
final class PendingOperation<O, R> {
  private static final Logger log = LoggerFactory.getLogger(PendingOperation.class);

  final int tenantId;
  final int bytes;

  /** Estimated size of its response. */
  final int responseBytes;

  /** Its estimated {@link Work}. */
  final long work;

  /** Set while {@link GroupSharing} counts it. */
  @Nullable Runnable onLeavingCommonFrames;

  /** When it was submitted. */
  final long sinceNanos;

  /** When it entered the batch queue: after any admission delay, and again on each retry. */
  long queuedNanos;

  /** The request that it belongs to, if that is traced. */
  final @Nullable TracedRequest traced;

  /** Extended by the time spent queued behind its tenant's large writes. */
  long deadlineNanos;

  /** When {@link TenantLoad} admitted a large write to the write window. */
  OptionalLong admittedNanos = OptionalLong.empty();

  /** Replaced by the same operation under a newer epoch when it is rerouted. */
  O operation;

  /** Of a write, what its group records about it. */
  WriteContext context = WriteContext.NONE;

  /** The result of a write that this one must not overtake. */
  @Nullable Future<?> predecessor;

  /** As {@link WriteOrigin#tenantEpoch}. */
  long tenantEpoch;

  /** Set for a write that was sent without a reply: it may be applied even if a retry fails. */
  boolean maybeApplied;

  /** False once a group has rejected a request id that the gateway had added. */
  boolean mayHaveOwnId = true;

  /** Whether it is a transaction that needs a two-phase commit, by its last route. */
  boolean spansGroups;

  private final TenantLoad load;
  private final BooleanSupplier isWanted;
  private final Promise<R> promise = Promise.promise();
  private boolean done;

  PendingOperation(
      O operation,
      int tenantId,
      int bytes,
      int responseBytes,
      long estimate,
      long sinceNanos,
      long deadlineNanos,
      @Nullable TracedRequest traced,
      TenantLoad load,
      BooleanSupplier isWanted) {
    this.operation = operation;
    this.tenantId = tenantId;
    this.bytes = bytes;
    this.responseBytes = responseBytes;
    // Nodes of earlier releases report no work, so only sizes are known of them.
    this.work = Math.max(estimate, (long) Work.OPERATION + bytes + responseBytes);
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

  /** Checked before sending: fails the operation if its response is no longer wanted. */
  boolean requireWanted() {
    if (isWanted.getAsBoolean()) {
      return true;
    }
    fail(
        ErrorCode.OVERLOADED,
        "the response buffer is full because clients read too slowly; retry later");
    return false;
  }

  /**
   * Returns the group of a shard, unless the operation is bound to other routes. A transaction over
   * several groups goes to its tenant's home group.
   */
  GroupRoute groupOf(TenantRoute tenant, int shard) {
    if (tenantEpoch != 0 && tenantEpoch != tenant.epoch()) {
      throw ErrorCode.STALE_EPOCH.error("the tenant's shards have moved; retry");
    }
    spansGroups = operation instanceof Operation write && tenant.spansGroups(write);
    return tenant.groupOf(spansGroups ? TenantRoute.HOME_SHARD : shard);
  }

  boolean isBehindLargeWrites() {
    return load.hasLargeWrites(tenantId);
  }

  boolean isRenewal() {
    return operation instanceof Operation write && write.plain() instanceof Operation.KeepLease;
  }

  /** Its line in a fair queue. */
  int line() {
    return isRenewal() ? FairQueue.renewalsOf(tenantId) : tenantId;
  }

  void leaveCommonFrames() {
    if (onLeavingCommonFrames != null) {
      onLeavingCommonFrames.run();
      onLeavingCommonFrames = null;
    }
  }

  boolean overdue(long nowNanos) {
    return nowNanos - deadlineNanos >= 0;
  }

  void complete(R result) {
    if (!done) {
      done = true;
      leaveCommonFrames();
      load.leave(this);
      deliver(() -> promise.complete(result));
    }
  }

  void fail(ErrorCode code, String detail) {
    if (!done) {
      done = true;
      leaveCommonFrames();
      load.leave(this);
      boolean isUnknown = maybeApplied && code.fate() == ErrorCode.Fate.NOT_APPLIED;
      ErrorCode reported = isUnknown ? ErrorCode.OUTCOME_UNKNOWN : code;
      deliver(() -> promise.fail(reported.error(detail)));
    }
  }

  /** Runs a completion handler; a bug in one must not block the other operations' results. */
  private void deliver(Runnable delivery) {
    try {
      if (traced == null) {
        delivery.run();
      } else {
        VertxContexts.dispatch(traced.context(), delivery);
      }
    } catch (RuntimeException e) {
      log.error("completion handler of an operation failed", e);
    }
  }
}
