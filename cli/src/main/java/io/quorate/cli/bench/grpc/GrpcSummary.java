package io.quorate.cli.bench.grpc;

import io.netty.handler.codec.http2.Http2Headers;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a gRPC call.
 *
 * @param trailers null when the server sent none
 * @param messageBytes the size of all response messages, including their five-byte prefixes
 */
public record GrpcSummary(@Nullable Http2Headers trailers, long messageBytes) {
  /** The numeric gRPC status; -1 if the server sent none. */
  public int status() {
    return trailers == null ? -1 : trailers.getInt("grpc-status", -1);
  }

  public @Nullable CharSequence trailer(String name) {
    return trailers == null ? null : trailers.get(name);
  }

  /** The status as an error code, such as {@code grpc_unavailable}. */
  public String statusCode() {
    GrpcStatus known = GrpcStatus.valueOf(status());
    return "grpc_" + (known == null ? "status_" + status() : known.name().toLowerCase(Locale.ROOT));
  }
}
