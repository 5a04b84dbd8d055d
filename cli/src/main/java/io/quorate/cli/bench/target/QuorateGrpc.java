package io.quorate.cli.bench.target;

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
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code quorate.v1.Kv} of a gateway or a storage node; the field numbers are kv.proto's. */
public final class QuorateGrpc implements GrpcTarget {
  private static final int KEY = 1;
  private static final int VALUE = 2;
  private static final int REQUEST_ID = 4;
  private static final int PREFIX = 1;
  private static final int LIMIT = 4;

  private final Supplier<String> authorization;
  private final ValuePool values;
  private final @Nullable RequestIds ids;
  private final KeySpace keys;
  private final long leastScanBytes;

  /** Creates the target of one link. */
  public QuorateGrpc(Workload workload, ValuePool values, Supplier<String> authorization) {
    this.authorization = authorization;
    this.values = values;
    this.ids = workload.withRequestIds() ? new RequestIds() : null;
    this.keys = workload.keySpace();
    this.leastScanBytes = (long) keys.bucketKeys() * keys.key(0).length;
  }

  @Override
  public String path(OperationKind kind) {
    return switch (kind) {
      case PUT, INSERT -> "/quorate.v1.Kv/Put";
      case GET -> "/quorate.v1.Kv/Get";
      case SCAN -> "/quorate.v1.Kv/Scan";
    };
  }

  @Override
  public String authorization() {
    return authorization.get();
  }

  @Override
  public void encode(LoadOperation operation, ByteBuf out) {
    switch (operation.kind()) {
      case PUT, INSERT -> {
        bytes(KEY, keys.key(operation.key()), out);
        ProtoFields.bytes(VALUE, values.size(), out);
        values.write(operation.valueAt(), out);
        if (ids != null) {
          bytes(REQUEST_ID, ids.next().getBytes(StandardCharsets.US_ASCII), out);
        }
      }
      case GET -> bytes(KEY, keys.key(operation.key()), out);
      case SCAN -> {
        bytes(PREFIX, keys.bucket(operation.key()), out);
        ProtoFields.number(LIMIT, keys.bucketKeys(), out);
      }
    }
  }

  private static void bytes(int field, byte[] content, ByteBuf out) {
    ProtoFields.bytes(field, content.length, out);
    out.writeBytes(content);
  }

  @Override
  public @Nullable String judge(CallSlot call, GrpcSummary answer) {
    if (answer.status() == 0) {
      boolean isScan = call.operation().kind() == OperationKind.SCAN;
      return isScan && answer.messageBytes() < leastScanBytes ? "rows_missing" : null;
    }
    CharSequence leader = answer.trailer("quorate-leader");
    call.redirectTo(leader == null || leader.length() == 0 ? null : leader.toString());
    CharSequence code = answer.trailer("quorate-code");
    return code == null ? answer.statusCode() : code.toString();
  }
}
