package io.quorate.gateway.etcd;

import static io.vertx.core.http.Http2Settings.HEADER_TABLE_SIZE;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

/**
 * Bounds the table of compressed headers (HPACK) of Go's gRPC client, which Kubernetes uses. That
 * client adds each request's timeout to the table, so a table of the default size would soon take
 * as much memory as the rest of the connection.
 *
 * <p>A token needs the large table, and some other clients ignore the setting, which then breaks
 * their connection.
 */
final class HeaderTables {
  private static final int SMALL_BYTES = 512;

  private HeaderTables() {}

  /** Acts on the first call of a connection. */
  static void shrinkFor(HttpServerRequest call) {
    if (call.streamId() == 1
        && !call.headers().contains("token")
        && !call.headers().contains(HttpHeaders.AUTHORIZATION)
        && String.valueOf(call.getHeader(HttpHeaders.USER_AGENT)).contains("grpc-go/")
        && !isProxied(call)) {
      // Vert.x's own method would add a setting that servers must not send.
      ChannelHandlerContext http2 = NettyChannels.handlerContext(call.connection());
      var _ =
          ((Http2ConnectionHandler) http2.handler())
              .encoder()
              .writeSettings(
                  http2, new Http2Settings().headerTableSize(SMALL_BYTES), http2.newPromise());
    }
  }

  /**
   * A proxy forwards its client's user agent. nginx names no client, but turns its own table off.
   */
  private static boolean isProxied(HttpServerRequest call) {
    return call.headers().contains("x-forwarded-for")
        || call.connection().remoteSettings().getLongOrDefault(HEADER_TABLE_SIZE) == 0;
  }
}
