package io.quorate.system.bench.etcd;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.cli.bench.grpc.GrpcSummary;
import io.quorate.cli.bench.grpc.GrpcTarget;
import io.quorate.cli.bench.grpc.ProtoFields;
import io.quorate.cli.bench.load.CallSlot;
import io.quorate.cli.bench.workload.KeySpace;
import io.quorate.cli.bench.workload.LoadOperation;
import io.quorate.cli.bench.workload.OperationKind;
import io.quorate.cli.bench.workload.ValuePool;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnCompare;
import io.quorate.etcd.v3.TxnRequest;
import org.jspecify.annotations.Nullable;

/**
 * {@code etcdserverpb.KV}: Put, Txn and Range, with the field numbers of etcd's rpc.proto. For one
 * link.
 */
public final class EtcdGrpc implements GrpcTarget {
  private static final int KEY = 1;
  private static final int PUT_VALUE = 2;
  private static final int RANGE_END = 2;
  private static final int RANGE_LIMIT = 3;

  private final ValuePool values;
  private final KeySpace keys;
  private final boolean putsByTxn;

  public EtcdGrpc(Workload workload, ValuePool values) {
    this(workload, values, false);
  }

  /**
   * With {@code putsByTxn}, a put compares the key's mod revision first, as Kubernetes' updates do.
   */
  public EtcdGrpc(Workload workload, ValuePool values, boolean putsByTxn) {
    this.putsByTxn = putsByTxn;
    this.values = values;
    this.keys = workload.keySpace();
  }

  @Override
  public String path(OperationKind kind) {
    String write = putsByTxn ? "/etcdserverpb.KV/Txn" : "/etcdserverpb.KV/Put";
    return kind.writes() ? write : "/etcdserverpb.KV/Range";
  }

  @Override
  public String authorization() {
    return "";
  }

  @Override
  public void encode(LoadOperation operation, ByteBuf out) {
    switch (operation.kind()) {
      case PUT, INSERT -> {
        if (putsByTxn) {
          txn(operation, out);
        } else {
          put(operation, out);
        }
      }
      case GET -> bytes(KEY, keys.key(operation.key()), out);
      case SCAN -> {
        byte[] bucket = keys.bucket(operation.key());
        bytes(KEY, bucket, out);
        bucket[bucket.length - 1]++;
        bytes(RANGE_END, bucket, out);
        ProtoFields.number(RANGE_LIMIT, keys.bucketKeys(), out);
      }
    }
  }

  private void put(LoadOperation operation, ByteBuf out) {
    bytes(KEY, keys.key(operation.key()), out);
    ProtoFields.bytes(PUT_VALUE, values.size(), out);
    values.write(operation.valueAt(), out);
  }

  /**
   * The generator does not track revisions, so the comparison is one that holds for any stored key.
   */
  private void txn(LoadOperation operation, ByteBuf out) {
    ByteString key = ByteString.copyFrom(keys.key(operation.key()));
    ByteBuf value = Unpooled.buffer(values.size());
    values.write(operation.valueAt(), value);
    out.writeBytes(
        TxnRequest.newBuilder()
            .addCompare(
                TxnCompare.newBuilder()
                    .setKey(key)
                    .setTarget(TxnCompare.Target.MOD)
                    .setResult(TxnCompare.Result.GREATER)
                    .setModRevision(0))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestPut(
                        PutRequest.newBuilder()
                            .setKey(key)
                            .setValue(ByteString.copyFrom(value.nioBuffer()))))
            .addFailure(
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
            .build()
            .toByteArray());
  }

  private static void bytes(int field, byte[] content, ByteBuf out) {
    ProtoFields.bytes(field, content.length, out);
    out.writeBytes(content);
  }

  /** What is not there is no error to etcd; the answer is too short for a value then. */
  @Override
  public @Nullable String judge(CallSlot call, GrpcSummary answer) {
    if (answer.status() != 0) {
      return answer.statusCode();
    }
    long least =
        switch (call.operation().kind()) {
          case PUT, INSERT -> 0;
          case GET -> values.size();
          case SCAN -> (long) keys.bucketKeys() * values.size();
        };
    return answer.messageBytes() < least ? "not_found" : null;
  }
}
