package io.quorate.gateway.batch;

import io.quorate.gateway.metrics.BatchKind;
import io.quorate.gateway.metrics.QueueKind;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.FrameTag;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.fair.WorkEstimates;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The behavior that differs between batches of writes, gets and scans. */
interface BatchType<O, R> {
  /**
   * How batches of a type are sent.
   *
   * @param writes whether the operations can change data
   * @param anyReplica whether any replica may respond, and not only the leader
   * @param isLarge whether responses are so large that others must not queue behind them
   * @param maxInFlight most batches in flight to one group over a fast link
   */
  record Traits(
      boolean writes, boolean anyReplica, boolean isLarge, int maxOperations, int maxInFlight) {
    /**
     * Whether operations are sent unbatched, as scans are. After STALE_EPOCH the caller retries
     * these with a new route.
     */
    boolean isAlone() {
      return maxOperations == 1;
    }

    /** The most full batches in flight. Only those of small gets cost little memory and work. */
    int maxFullInFlight(int pipelineDepth) {
      return writes || isLarge || isAlone() ? maxInFlight : maxInFlight * pipelineDepth;
    }

    Method<Buffer, Buffer> method() {
      return writes ? Methods.DATA_WRITE : Methods.DATA_READ;
    }

    BatchKind batchKind() {
      return writes ? BatchKind.WRITE : BatchKind.READ;
    }

    QueueKind queueKind() {
      return writes ? QueueKind.WRITE_BATCH : QueueKind.READ_BATCH;
    }
  }

  Traits traits();

  /** Estimated size of an operation in a batch. */
  int bytesOf(O operation);

  long estimate(WorkEstimates estimates, O operation);

  /** Records the work that a node has reported. */
  void correct(WorkEstimates estimates, O operation, long work);

  Buffer encode(
      String groupId,
      List<PendingOperation<O, R>> operations,
      RoutingTable table,
      @Nullable FrameTag tag);

  /**
   * Reads the response to a batch.
   *
   * @throws io.quorate.proto.bytes.MalformedException if the frame is not a valid reply
   */
  Reply<R> decode(Buffer frame);

  /** Bytes of keys and values in a result; negative if it does not predict later response sizes. */
  int responseBytes(R result);

  /** The error with which the group rejected one operation; null if it did not reject it. */
  @Nullable ErrorCode refusal(R result);

  /** The result of an operation that needs a lost shard of its tenant; null if it needs none. */
  @Nullable R refusalOfLostShard(TenantRecord tenant, O operation);

  /**
   * Whether an operation may be resent when its batch was lost. A write without a request id may
   * not: it may have been applied, and applying it twice can undo another client's write.
   */
  boolean repeatable(O operation);

  /** The same operation with a request id that makes it repeatable, if it can have one. */
  default O withOwnId(O operation) {
    return operation;
  }

  /** The operation before {@link #withOwnId}; null if that has not changed it. */
  default @Nullable O withoutOwnId(O operation) {
    return null;
  }

  /** The shard of a batched operation; not for types that are sent unbatched. */
  int shardOf(O operation);

  /** The same operation under a newer epoch. */
  O withEpoch(O operation, long epoch);
}
