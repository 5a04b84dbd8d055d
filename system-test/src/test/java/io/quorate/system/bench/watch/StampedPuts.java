package io.quorate.system.bench.watch;

import io.netty.buffer.ByteBuf;
import io.quorate.cli.bench.grpc.GrpcSummary;
import io.quorate.cli.bench.grpc.GrpcTarget;
import io.quorate.cli.bench.grpc.ProtoFields;
import io.quorate.cli.bench.load.CallSlot;
import io.quorate.cli.bench.workload.KeySpace;
import io.quorate.cli.bench.workload.LoadOperation;
import io.quorate.cli.bench.workload.OperationKind;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Puts whose values tell their number and when they were sent. Quorate's and etcd's put have the
 * same first fields.
 */
final class StampedPuts implements GrpcTarget {
  private static final int KEY = 1;
  private static final int VALUE = 2;

  private final String path;
  private final Supplier<String> authorization;
  private final KeySpace keys;
  private final int valueBytes;
  private final AtomicInteger next;

  /**
   * For one link.
   *
   * @param next the number of the next value, of all links
   */
  StampedPuts(String path, Supplier<String> authorization, Writes writes, AtomicInteger next) {
    this.path = path;
    this.authorization = authorization;
    this.keys = writes.workload().keySpace();
    this.valueBytes = writes.workload().valueBytes();
    this.next = next;
  }

  @Override
  public String path(OperationKind kind) {
    return path;
  }

  @Override
  public String authorization() {
    return authorization.get();
  }

  @Override
  public void encode(LoadOperation operation, ByteBuf out) {
    byte[] key = keys.key(operation.key());
    ProtoFields.bytes(KEY, key.length, out);
    out.writeBytes(key);
    ProtoFields.bytes(VALUE, valueBytes, out);
    Stamp.write(System.nanoTime(), next.getAndIncrement(), valueBytes, out);
  }

  @Override
  public @Nullable String judge(CallSlot call, GrpcSummary answer) {
    return answer.status() == 0 ? null : answer.statusCode();
  }
}
