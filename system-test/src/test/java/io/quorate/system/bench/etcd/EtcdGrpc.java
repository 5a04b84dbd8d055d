package io.quorate.system.bench.etcd;

import io.netty.buffer.ByteBuf;
import io.quorate.cli.bench.grpc.GrpcSummary;
import io.quorate.cli.bench.grpc.GrpcTarget;
import io.quorate.cli.bench.grpc.ProtoFields;
import io.quorate.cli.bench.load.CallSlot;
import io.quorate.cli.bench.workload.KeySpace;
import io.quorate.cli.bench.workload.LoadOperation;
import io.quorate.cli.bench.workload.OperationKind;
import io.quorate.cli.bench.workload.ValuePool;
import io.quorate.cli.bench.workload.Workload;
import org.jspecify.annotations.Nullable;

/**
 * {@code etcdserverpb.KV}: Put and Range, with the field numbers of etcd's rpc.proto. For one link.
 */
public final class EtcdGrpc implements GrpcTarget {
  private static final int KEY = 1;
  private static final int PUT_VALUE = 2;
  private static final int RANGE_END = 2;
  private static final int RANGE_LIMIT = 3;

  private final ValuePool values;
  private final KeySpace keys;

  public EtcdGrpc(Workload workload, ValuePool values) {
    this.values = values;
    this.keys = workload.keySpace();
  }

  @Override
  public String path(OperationKind kind) {
    return kind.writes() ? "/etcdserverpb.KV/Put" : "/etcdserverpb.KV/Range";
  }

  @Override
  public String authorization() {
    return "";
  }

  @Override
  public void encode(LoadOperation operation, ByteBuf out) {
    switch (operation.kind()) {
      case PUT, INSERT -> {
        bytes(KEY, keys.key(operation.key()), out);
        ProtoFields.bytes(PUT_VALUE, values.size(), out);
        values.write(operation.valueAt(), out);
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
