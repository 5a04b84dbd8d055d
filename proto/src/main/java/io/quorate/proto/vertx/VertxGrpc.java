package io.quorate.proto.vertx;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.impl.HttpServerRequestImpl;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.impl.GrpcClientImpl;
import io.vertx.grpc.common.GrpcError;
import io.vertx.grpc.common.GrpcReadStream;
import io.vertx.grpc.common.impl.Utils;

/** What the public interfaces of Vert.x gRPC lack. */
public final class VertxGrpc {
  private VertxGrpc() {}

  /** Creates a client that uses, and finally closes, a given HTTP client. */
  public static GrpcClient client(Vertx vertx, long maxMessageBytes, HttpClient http) {
    return new GrpcClientImpl(
        vertx, new GrpcClientOptions().setMaxMessageSize(maxMessageBytes), http, true) {};
  }

  /** Encodes text as gRPC requires for the message of a status. */
  public static String percentEncode(String text) {
    return Utils.utf8PercentEncode(text);
  }

  /**
   * Resets the stream of a call that this server serves. Vert.x's own cancellation sends a status,
   * which waits behind the messages that a stalled caller has not read.
   */
  public static void reset(GrpcReadStream<?> call) {
    Object stream =
        PrivateField.read("io.vertx.grpc.server.impl.GrpcServerRequestImpl", "inbound", call);
    var response =
        (HttpServerResponse)
            PrivateField.read(
                "io.vertx.grpc.server.impl.HttpGrpcOutboundStream", "httpResponse", stream);
    if (!response.closed()) {
      var _ = response.reset(GrpcError.CANCELLED.http2ResetCode);
    }
  }

  /**
   * Cancels a call when its connection closes, as if the caller had reset it. Vert.x does not
   * notify a call whose request is complete, and then throws a NullPointerException at its
   * response.
   */
  public static void cancelOnDisconnect(HttpServerRequest request) {
    if (request instanceof HttpServerRequestImpl stream) {
      request
          .response()
          .closeHandler(closed -> {
            if (!stream.response().ended()) {
              stream.handleReset(GrpcError.CANCELLED.http2ResetCode);
            }
          });
    }
  }
}
