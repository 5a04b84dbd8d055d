package io.quorate.gateway.bulk;

import io.quorate.gateway.bulk.BulkBody.Block;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.problem.Problems;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Operation.Ingest.Mode;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends the blocks of one bulk write to their groups. A block that its group rejects permanently,
 * such as one above a quota, is reported in the result. Any other failure fails the whole request,
 * so that clients retry it by their usual rules. On its event loop only.
 */
final class BulkExecution {
  /** With many shards, one request has more blocks than its tenant may have in flight. */
  static final int MAX_BLOCKS_IN_FLIGHT = 128;

  /**
   * The result of a bulk write.
   *
   * @param skipped the number of records whose keys existed, in the mode {@link Mode#IF_ABSENT}
   * @param rejected the indexes of the records that were rejected with each code
   */
  record Totals(int written, int skipped, Map<ErrorCode, BitSet> rejected) {}

  private final DataPlane plane;
  private final RequestKey requestKey;
  private final Mode mode;
  private final List<Block> blocks;
  private final Promise<Totals> promise = Promise.promise();
  private final Map<ErrorCode, BitSet> rejected = new EnumMap<>(ErrorCode.class);
  private int sent;
  private int inFlight;
  private int written;
  private int skipped;

  /** Once it is set, no further block is sent. An unknown outcome replaces any other failure. */
  private @Nullable QuorateException failure;

  private BulkExecution(DataPlane plane, RequestKey requestKey, Mode mode, List<Block> blocks) {
    this.plane = plane;
    this.requestKey = requestKey;
    this.mode = mode;
    this.blocks = blocks;
  }

  /** Writes the blocks; the future completes when none is in flight any more. */
  static Future<Totals> run(DataPlane plane, RequestKey requestKey, Mode mode, List<Block> blocks) {
    BulkExecution execution = new BulkExecution(plane, requestKey, mode, blocks);
    execution.proceed();
    return execution.promise.future();
  }

  private void proceed() {
    while (failure == null && sent < blocks.size() && inFlight < MAX_BLOCKS_IN_FLIGHT) {
      int part = sent++;
      Block block = blocks.get(part);
      inFlight++;
      plane
          .dispatcher()
          .ingest(requestKey.part(part), block.shard(), mode, block.rows(), plane.deadline())
          .onComplete(result -> completed(block, result));
    }
    if (inFlight > 0) {
      return;
    }
    // A block that fails at once has already led here, from within the loop above.
    if (failure == null) {
      promise.tryComplete(new Totals(written, skipped, rejected));
    } else {
      promise.tryFail(written == 0 ? failure : partlyWritten(failure));
    }
  }

  private void completed(Block block, AsyncResult<Outcome> result) {
    inFlight--;
    if (result.failed()) {
      fail(Problems.errorOf(result.cause()));
    } else if (result.result() instanceof Outcome.Ingested ingested) {
      written += ingested.written();
      skipped += ingested.skipped();
    } else if (result.result() instanceof Outcome.Refused refused) {
      refused(block, Refusals.of(refused));
    } else {
      fail(ErrorCode.INTERNAL.error("a group replied to a block with " + result.result().kind()));
    }
    proceed();
  }

  private void refused(Block block, QuorateException error) {
    if (error.code().retryable() || error.code().fate() == ErrorCode.Fate.UNKNOWN) {
      fail(error);
      return;
    }
    BitSet records = rejected.computeIfAbsent(error.code(), code -> new BitSet());
    for (int index : block.records()) {
      records.set(index);
    }
  }

  private void fail(QuorateException error) {
    if (failure == null || error.code().fate() == ErrorCode.Fate.UNKNOWN) {
      failure = error;
    }
  }

  /** Any other code would promise that nothing was applied. */
  private static QuorateException partlyWritten(QuorateException cause) {
    return ErrorCode.OUTCOME_UNKNOWN.error(
        "some records were written, and others failed with %s (%s); send the same request again"
            .formatted(cause.code().code(), cause.detail()));
  }
}
