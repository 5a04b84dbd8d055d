package io.quorate.gateway.batch;

import io.quorate.gateway.metrics.BatchKind;
import io.quorate.gateway.metrics.QueueKind;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.rpc.Method;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What differs between batches of writes, gets and scans. */
interface BatchType<O, R> {
  /**
   * How batches of a type are sent.
   *
   * @param writes whether what was sent can have changed anything
   * @param anyReplica whether any replica may answer, and not only the leader
   * @param isLarge whether responses are so large that those to others must not wait behind them
   * @param maxInFlight batches to one group at most; one keeps writes to a key in order
   */
  record Traits(
      boolean writes, boolean anyReplica, boolean isLarge, int maxOperations, int maxInFlight) {
    /** Scans and the like: the caller retries them with a new route after STALE_EPOCH. */
    boolean isAlone() {
      return maxOperations == 1;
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

  /** About what an operation takes in a batch. */
  int bytesOf(O operation);

  Buffer encode(String groupId, List<PendingOperation<O, R>> operations);

  /**
   * Reads the response to a batch.
   *
   * @throws io.quorate.proto.bytes.MalformedException when it is no reply
   */
  Reply<R> decode(Buffer frame);

  /** What a result has of keys and values; negative for one that tells nothing of the next. */
  int answerBytes(R result);

  /** The error that the group answered to one operation; null when it did what was asked. */
  @Nullable ErrorCode refusal(R result);

  /**
   * Whether an operation may be sent again when its batch was lost. Not a write without a request
   * id: it may have been applied, and applying it twice can undo what another client wrote between.
   */
  boolean repeatable(O operation);

  /** The shard of an operation that does not go alone. */
  int shardOf(O operation);

  /** The same operation under a newer epoch. */
  O withEpoch(O operation, long epoch);
}
