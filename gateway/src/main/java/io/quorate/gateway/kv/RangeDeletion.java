package io.quorate.gateway.kv;

import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.problem.Problems;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.LongFunction;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a range shard by shard, in small log entries, so that other writes proceed between them.
 * After a failure, it waits for the steps in flight. One for each request, on its event loop only.
 */
final class RangeDeletion {
  /** Shards deleted concurrently, which amounts to a few steps per group. */
  private static final int PARALLEL_SHARDS = 4;

  private final DataPlane plane;
  private final Exchange exchange;
  private final LongFunction<WriteOrigin> origins;
  private final KeyRange range;
  private final ObjIntConsumer<Outcome.Deleted> onStep;
  private final Promise<Void> finished = Promise.promise();
  private long endNanos;
  private int nextShard;
  private int endShard;
  private int inFlight;
  private long deleted;
  private @Nullable QuorateException failure;

  /**
   * Prepares a deletion.
   *
   * @param origins by a number of the step, which is not negative and the same on a retry
   * @param onStep is called with each step's outcome and shard
   */
  RangeDeletion(
      DataPlane plane,
      Exchange exchange,
      LongFunction<WriteOrigin> origins,
      KeyRange range,
      ObjIntConsumer<Outcome.Deleted> onStep) {
    this.plane = plane;
    this.exchange = exchange;
    this.origins = origins;
    this.range = range;
    this.onStep = onStep;
  }

  /**
   * Deletes the range in the shards from the first up to the end, exclusive. Fails with a {@link
   * QuorateException}.
   */
  Future<Void> run(int firstShard, int end, int timeoutMs) {
    nextShard = firstShard;
    endShard = end;
    endNanos = plane.nanoTime() + timeoutMs * 1_000_000L;
    start();
    return finished.future();
  }

  /** How many rows are known to be deleted. */
  long deleted() {
    return deleted;
  }

  private void start() {
    while (nextShard < endShard && inFlight < PARALLEL_SHARDS && failure == null) {
      inFlight++;
      step(nextShard++, 0);
    }
    if (inFlight == 0) {
      var _ = failure == null ? finished.tryComplete() : finished.tryFail(failure);
    }
  }

  private void step(int shard, int number) {
    long now = plane.nanoTime();
    if (now - endNanos >= 0) {
      ended(
          ErrorCode.DEADLINE_EXCEEDED.error(
              "the deadline passed before all keys were deleted; repeat the request to delete the rest"));
      return;
    }
    plane
        .dispatcher()
        .deleteRange(
            origins.apply(((long) shard << Integer.SIZE) | number),
            shard,
            range.start(),
            range.end(),
            Limits.MAX_DELETE_STEP,
            now + plane.timeoutNanos())
        .onComplete(outcome -> stepped(shard, number, outcome), this::ended);
  }

  private void stepped(int shard, int number, Outcome outcome) {
    if (!(outcome instanceof Outcome.Deleted step)) {
      ended(Refusals.of(outcome));
      return;
    }
    deleted += step.count();
    onStep.accept(step, shard);
    if (!step.more() || failure != null) {
      ended(null);
    } else if (exchange.open()) {
      step(shard, number + 1);
    } else {
      ended(
          ErrorCode.DEADLINE_EXCEEDED.error(
              "the client disconnected before all keys were deleted"));
    }
  }

  /** Records that a shard has finished or failed. */
  private void ended(@Nullable Throwable cause) {
    inFlight--;
    if (cause != null && (failure == null || failure.code() != ErrorCode.OUTCOME_UNKNOWN)) {
      failure = Problems.errorOf(cause);
    }
    start();
  }
}
