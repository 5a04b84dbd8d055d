package io.quorate.cli.bench.grpc;

import io.netty.buffer.ByteBuf;
import io.quorate.cli.bench.load.CallSlot;
import io.quorate.cli.bench.workload.LoadOperation;
import io.quorate.cli.bench.workload.OperationKind;
import org.jspecify.annotations.Nullable;

/** A gRPC service under load. An instance belongs to one link. */
public interface GrpcTarget {
  /** The method's path, such as {@code /quorate.v1.Kv/Put}; constant for each kind. */
  String path(OperationKind kind);

  /** The value of the metadata {@code authorization}; empty for none. */
  String authorization();

  /** Writes the request message, without gRPC's five-byte prefix. */
  void encode(LoadOperation operation, ByteBuf out);

  /** Classifies a response: null for success, else a stable error code. */
  @Nullable String judge(CallSlot call, GrpcSummary answer);
}
