package io.quorate.gateway.batch;

import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.CallFrames;
import io.quorate.proto.frame.FrameTag;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WriteFrames;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.OperationCodec;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RequestId;
import io.quorate.runtime.fair.WorkEstimates;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Batches of writes: one frame in flight per group. A write without a request id is resent only if
 * it was certainly not applied.
 */
final class WriteBatches implements BatchType<Operation, Outcome> {
  private static final int OVERHEAD_BYTES = 64;

  /** No other request can have an id of the gateway's, so none needs a real fingerprint. */
  private static final long OWN_FINGERPRINT = 0;

  private static final Traits TRAITS =
      new Traits(true, false, false, Limits.MAX_FRAME_OPERATIONS, 1);

  @Override
  public Traits traits() {
    return TRAITS;
  }

  @Override
  public int bytesOf(Operation operation) {
    return switch (operation.kind()) {
      case PUT -> {
        Operation.Put put = (Operation.Put) operation;
        yield OVERHEAD_BYTES + put.key().length + put.value().length;
      }
      case DELETE -> OVERHEAD_BYTES + ((Operation.Delete) operation).key().length;
      case DELETE_RANGE -> OVERHEAD_BYTES + Limits.MAX_KEY_BYTES;
      case TRANSACT, TRANSACT_SHARDS ->
          OVERHEAD_BYTES + ((Operation.OfTxn) operation).txn().bytes();
      case INGEST -> OVERHEAD_BYTES + ((Operation.Ingest) operation).block().encodedBytes();
      case GRANT_LEASE, KEEP_LEASE, REVOKE_LEASE -> OVERHEAD_BYTES;
      case REVISE -> OVERHEAD_BYTES + ((Operation.Revise) operation).names().length;
      case IDEMPOTENT -> bytesOf(((Operation.Idempotent) operation).operation());
    };
  }

  @Override
  public long estimate(WorkEstimates estimates, Operation operation) {
    return estimates.of(operation);
  }

  @Override
  public void correct(WorkEstimates estimates, Operation operation, long work) {
    estimates.correct(operation, work);
  }

  @Override
  public Buffer encode(
      String groupId,
      List<PendingOperation<Operation, Outcome>> operations,
      RoutingTable table,
      @Nullable FrameTag tag) {
    int bytes = OVERHEAD_BYTES + groupId.length();
    for (PendingOperation<Operation, Outcome> pending : operations) {
      bytes += pending.bytes;
    }
    ByteWriter out = new ByteWriter(bytes);
    WriteFrames.beginRequest(groupId, operations.size(), tag == null ? out : tag.write(out));
    for (PendingOperation<Operation, Outcome> pending : operations) {
      out.sized(
          pending.bytes,
          operation -> OperationCodec.write(pending.operation, pending.context.write(operation)));
    }
    return CallFrames.message(out);
  }

  @Override
  public Reply<Outcome> decode(Buffer frame) {
    return WriteFrames.readReply(frame.getBytes());
  }

  @Override
  public int responseBytes(Outcome outcome) {
    return -1;
  }

  @Override
  public @Nullable ErrorCode refusal(Outcome outcome) {
    if (outcome instanceof Outcome.StepRefused refused) {
      return refused.code();
    }
    return outcome instanceof Outcome.Refused refused ? refused.code() : null;
  }

  @Override
  public @Nullable Outcome refusalOfLostShard(TenantRecord tenant, Operation operation) {
    return LostShards.areNeeded(tenant, operation)
        ? new Outcome.Refused(ErrorCode.SHARD_LOST)
        : null;
  }

  /** The group deduplicates a write with a request id and returns the original result. */
  @Override
  public boolean repeatable(Operation operation) {
    return operation instanceof Operation.Idempotent;
  }

  /** The group would have to store what a transaction reads, and limits that. */
  @Override
  public Operation withOwnId(Operation operation) {
    if (repeatable(operation) || (operation instanceof Operation.OfTxn of && of.txn().reads())) {
      return operation;
    }
    UUID id = UUID.randomUUID();
    RequestId unique = new RequestId(id.getMostSignificantBits(), id.getLeastSignificantBits());
    return new Operation.Idempotent(unique, OWN_FINGERPRINT, operation);
  }

  @Override
  public @Nullable Operation withoutOwnId(Operation operation) {
    return operation instanceof Operation.Idempotent write && write.fingerprint() == OWN_FINGERPRINT
        ? write.operation()
        : null;
  }

  @Override
  public int shardOf(Operation operation) {
    return operation.shard();
  }

  @Override
  public Operation withEpoch(Operation operation, long epoch) {
    return operation.withEpoch(epoch);
  }
}
