package io.quorate.cli.bench.grpc;

import io.netty.handler.codec.http2.Http2Headers;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * How a call ended.
 *
 * @param trailers null when the server sent none
 * @param messageBytes of all messages, with five bytes before each
 */
public record GrpcSummary(@Nullable Http2Headers trailers, long messageBytes) {
  /** The number of its gRPC status; -1 when the server gave none. */
  public int status() {
    return trailers == null ? -1 : trailers.getInt("grpc-status", -1);
  }

  public @Nullable CharSequence trailer(String name) {
    return trailers == null ? null : trailers.get(name);
  }

  /** Such as {@code grpc_unavailable}. */
  public String statusCode() {
    GrpcStatus known = GrpcStatus.valueOf(status());
    return "grpc_" + (known == null ? "status_" + status() : known.name().toLowerCase(Locale.ROOT));
  }
}
