package io.quorate.gateway.kv;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.fair.OperationSlots;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.problem.Problems;
import io.quorate.model.access.Principal;
import io.quorate.model.kv.KeyMessages;
import io.quorate.model.kv.KeyOperation;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadResult;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs one batch request. Writes are sent at once, in order. Gets are sent a few at a time, since
 * each may return a value of the largest size and the response is buffered until it is complete.
 */
public final class BatchExecution {
  /** Limit on value bytes per response; further gets are rejected and can be retried. */
  private static final long MAX_RESPONSE_BYTES = 16L << 20;

  private static final int MAX_GETS_IN_FLIGHT = 64;

  private final Dispatcher dispatcher;
  private final BufferBudget.Share buffers;
  private final RequestKey requestKey;
  private final List<KeyOperation> operations;
  private final long deadlineNanos;
  private final Promise<List<Object>> promise = Promise.promise();
  private final @Nullable Object[] results;
  private int missing;
  private int nextGet;
  private int getsInFlight;

  /** Largest value read so far; the maximum value size until the first get returns. */
  private int largestValue = Limits.MAX_VALUE_BYTES;

  private boolean hasRead;
  private long responseBytes;
  private long reservedBytes;

  BatchExecution(
      Dispatcher dispatcher,
      BufferBudget.Share buffers,
      RequestKey requestKey,
      List<KeyOperation> operations,
      long deadlineNanos) {
    this.dispatcher = dispatcher;
    this.buffers = buffers;
    this.requestKey = requestKey;
    this.operations = operations;
    this.deadlineNanos = deadlineNanos;
    this.results = new Object[operations.size()];
    this.missing = operations.size();
  }

  /** Runs operations for a caller, after checking its permissions and charging its rate limit. */
  static Future<List<Object>> run(
      DataPlane plane,
      Principal caller,
      RequestKey requestKey,
      List<KeyOperation> operations,
      OperationSlots.Permit permit,
      long deadlineNanos) {
    permit.keep(mostInFlight(operations));
    operations.forEach(operation -> operation.requireRights(caller));
    plane.rateLimit().more(caller.tenantId(), operations.size() - 1);
    BufferBudget.Share buffers = plane.answers().of(caller.tenantId());
    BatchExecution batch =
        new BatchExecution(plane.dispatcher(), buffers, requestKey, operations, deadlineNanos);
    return plane
        .leases()
        .requireAll(caller, KeyOperation.leaseIds(operations), deadlineNanos)
        .compose(may -> batch.start())
        .compose(results ->
            plane.toSerialize(caller.tenantId(), results.size(), batch.responseBytes, results));
  }

  private static int mostInFlight(List<KeyOperation> operations) {
    int gets = 0;
    for (KeyOperation operation : operations) {
      gets += operation instanceof KeyOperation.Get ? 1 : 0;
    }
    return operations.size() - gets + Math.min(gets, MAX_GETS_IN_FLIGHT);
  }

  /**
   * Runs operations.
   *
   * @return one result per operation, in order: an {@link Outcome}, a {@link ReadResult}, or the
   *     QuorateException of an operation that failed individually
   */
  Future<List<Object>> start() {
    if (operations.isEmpty()) {
      return Future.succeededFuture(List.of());
    }
    write();
    readMore();
    return promise.future();
  }

  private void write() {
    Map<ByteBuffer, Future<Outcome>> lastByKey = new HashMap<>();
    for (int i = 0; i < operations.size(); i++) {
      if (operations.get(i) instanceof KeyOperation.Write write) {
        int index = i;
        WriteOrigin origin = requestKey.part(index);
        lastByKey
            .compute(
                ByteBuffer.wrap(write.key()),
                (key, last) ->
                    dispatcher.write(
                        last == null ? origin : origin.after(last), write, deadlineNanos))
            .onComplete(ended -> done(index, resultOf(ended)));
      }
    }
  }

  private void readMore() {
    while (nextGet < operations.size() && mayGet()) {
      int index = nextGet++;
      if (!(operations.get(index) instanceof KeyOperation.Get get)) {
        continue;
      }
      if (responseBytes >= MAX_RESPONSE_BYTES) {
        done(index, KeyMessages.full());
        continue;
      }
      getsInFlight++;
      dispatcher
          .get(requestKey.tenantId(), get.key(), 0, get.withoutValue(), false, deadlineNanos)
          .onComplete(ended -> got(index, ended));
    }
  }

  /** Whether another get fits the response if all in flight return the largest value so far. */
  private boolean mayGet() {
    return getsInFlight == 0
        || (getsInFlight < MAX_GETS_IN_FLIGHT
            && responseBytes + (long) getsInFlight * largestValue < MAX_RESPONSE_BYTES);
  }

  private void got(int index, AsyncResult<ReadResult> ended) {
    getsInFlight--;
    int bytes = ended.result() instanceof ReadResult.Found found ? found.entry().value().length : 0;
    largestValue = hasRead ? Math.max(largestValue, bytes) : bytes;
    hasRead = true;
    if (bytes > 0 && responseBytes >= MAX_RESPONSE_BYTES) {
      done(index, KeyMessages.full());
    } else {
      done(index, reserve(bytes) ? resultOf(ended) : DataPlane.noRoom());
    }
    readMore();
  }

  /** Reserves response buffer space once the response exceeds the small-response threshold. */
  private boolean reserve(int valueBytes) {
    long bytes = responseBytes + valueBytes;
    if (bytes > DataPlane.SMALL_RESPONSE_BYTES) {
      if (!buffers.reserve(bytes - reservedBytes)) {
        return false;
      }
      reservedBytes = bytes;
    }
    responseBytes = bytes;
    return true;
  }

  private static Object resultOf(AsyncResult<?> ended) {
    return ended.succeeded() ? ended.result() : Problems.errorOf(ended.cause());
  }

  private void done(int index, Object result) {
    if (results[index] != null) {
      throw new IllegalStateException("operation " + index + " has two results");
    }
    results[index] = result;
    if (--missing == 0) {
      // The response is charged from here on.
      buffers.release(reservedBytes);
      promise.complete(Arrays.asList(results));
    }
  }
}
