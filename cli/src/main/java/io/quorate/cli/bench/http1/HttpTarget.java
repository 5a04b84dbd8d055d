package io.quorate.cli.bench.http1;

import io.netty.buffer.ByteBuf;
import io.quorate.cli.bench.workload.LoadOperation;
import org.jspecify.annotations.Nullable;

/** A server's HTTP interface under load. An instance belongs to one link. */
public interface HttpTarget {
  /** Writes a whole request. */
  void encode(LoadOperation operation, ByteBuf out);

  /** Classifies a response: null for success, else a stable error code. */
  @Nullable String judge(LoadOperation operation, HttpSummary answer);
}
