package io.quorate.storage.data.command;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.TxnPart;
import io.quorate.internal.v1.TxnRequestKey;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.OperationCodec;
import io.quorate.proto.op.WriteContext;
import java.util.BitSet;

/**
 * One group's part of a transaction over several groups, decoded.
 *
 * @param operation a {@link Operation.TransactShards}, idempotent if the whole transaction is
 * @param shards those of the transaction's shards that the group must own
 * @param context that of the whole transaction
 */
public record GroupPart(Operation operation, BitSet shards, WriteContext context) {
  public GroupPart {
    if (!(operation.plain() instanceof Operation.TransactShards several)
        || shards.isEmpty()
        || shards.length() > several.shardCount()) {
      throw new IllegalArgumentException(
          "not a part of a transaction: " + operation.kind() + " in shards " + shards);
    }
  }

  /**
   * Decodes a part.
   *
   * @throws io.quorate.proto.bytes.MalformedException if its operation is not well-formed
   */
  public static GroupPart read(TxnPart part) {
    Command.Data write = Command.Data.read(new ByteReader(part.getOperation().toByteArray()));
    return new GroupPart(
        write.operation(),
        BitSet.valueOf(part.getShards().asReadOnlyByteBuffer()),
        write.context());
  }

  public TxnPart encode() {
    return TxnPart.newBuilder()
        .setOperation(ByteString.copyFrom(OperationCodec.encode(context, operation)))
        .setShards(ByteString.copyFrom(shards.toByteArray()))
        .build();
  }

  public Operation.TransactShards plain() {
    return (Operation.TransactShards) operation.plain();
  }

  /** The request id and fingerprint of an idempotent operation. */
  public static TxnRequestKey keyOf(Operation.Idempotent request) {
    return TxnRequestKey.newBuilder()
        .setIdHigh(request.requestId().high())
        .setIdLow(request.requestId().low())
        .setFingerprint(request.fingerprint())
        .build();
  }
}
