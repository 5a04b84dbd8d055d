package io.quorate.proto.vertx;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.impl.HttpServerRequestImpl;
import io.vertx.core.net.Address;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.impl.GrpcClientImpl;
import io.vertx.grpc.client.impl.GrpcClientRequestImpl;
import io.vertx.grpc.client.impl.Http2GrpcClientInvoker;
import io.vertx.grpc.common.GrpcError;
import io.vertx.grpc.common.GrpcReadStream;
import io.vertx.grpc.common.GrpcWriteStream;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.impl.GrpcWriteStreamBase;
import io.vertx.grpc.common.impl.Utils;

/** What the public interfaces of Vert.x gRPC lack. */
public final class VertxGrpc {
  private static final PrivateField INVOKER =
      new PrivateField(GrpcClientRequestImpl.class.getName(), "invoker");
  private static final PrivateField HTTP_REQUEST =
      new PrivateField(Http2GrpcClientInvoker.class.getName(), "httpRequest");

  private VertxGrpc() {}

  /** Creates a client that uses, and finally closes, a given HTTP client. */
  public static GrpcClient client(Vertx vertx, long maxMessageBytes, HttpClient http) {
    return new GrpcClientImpl(
        vertx, new GrpcClientOptions().setMaxMessageSize(maxMessageBytes), http, true) {
      @Override
      public <Q, R> Future<GrpcClientRequest<Q, R>> request(
          Address server, ServiceMethod<R, Q> method) {
        return super.request(server, method).map(VertxGrpc::freeIfNeverSent);
      }
    };
  }

  /**
   * A call that is cancelled before its first message would keep one of its connection's streams.
   */
  private static <Q, R> GrpcClientRequest<Q, R> freeIfNeverSent(GrpcClientRequest<Q, R> call) {
    call.response()
        .onFailure(_ -> {
          if (!((GrpcClientRequestImpl<?, ?>) call).isHeadersWritten()) {
            var unsent = (HttpClientRequest) HTTP_REQUEST.of(INVOKER.of(call));
            // The call has already failed, and Vert.x would log the reset.
            var _ = unsent.exceptionHandler(_ -> {}).reset(GrpcError.CANCELLED.http2ResetCode);
          }
        });
    return call;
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
    HttpServerResponse response = Served.response(call);
    if (!response.closed()) {
      var _ = response.reset(GrpcError.CANCELLED.http2ResetCode);
    }
  }

  /**
   * Runs a task when a served call's status is written. Vert.x itself ends a call whose message is
   * malformed or too large, and tells none of its handlers.
   */
  public static void whenEnded(GrpcReadStream<?> call, Runnable task) {
    Served.response(call).endHandler(_ -> task.run());
  }

  /** Without such a task, Vert.x throws at a reset whose code gRPC does not define. */
  public static void whenReset(GrpcWriteStream<?> response, Runnable task) {
    ((GrpcWriteStreamBase<?, ?>) response).errorHandler(_ -> task.run());
  }

  /**
   * Cancels a call when its connection closes, as if the caller had reset it. Vert.x reports that
   * only as a failure, and would still let the call respond.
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

  /** A class of its own, because clients lack the server's library. */
  private static final class Served {
    static final PrivateField STREAM =
        new PrivateField("io.vertx.grpc.server.impl.GrpcServerRequestImpl", "inbound");
    static final PrivateField RESPONSE =
        new PrivateField("io.vertx.grpc.server.impl.HttpGrpcOutboundStream", "httpResponse");

    static HttpServerResponse response(GrpcReadStream<?> call) {
      return (HttpServerResponse) RESPONSE.of(STREAM.of(call));
    }
  }
}
