package io.quorate.gateway.data;

import com.google.protobuf.MessageLite;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.auth.Principal;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Method;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.grpc.server.GrpcServer;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Binds gRPC methods on one event loop: the caller is verified before a message is taken, and what
 * a method throws fails its call.
 */
public final class GrpcMethods implements Handler<HttpServerRequest> {
  private final DataPlane plane;
  private final GrpcServer server;

  /** While the server dispatches a call to its method: Vert.x does not pass it on. */
  private @Nullable HttpServerResponse dispatched;

  public GrpcMethods(DataPlane plane, GrpcServer server) {
    this.plane = plane;
    this.server = server;
  }

  public GrpcServer server() {
    return server;
  }

  @Override
  public void handle(HttpServerRequest request) {
    dispatched = request.response();
    try {
      server.handle(request);
    } finally {
      dispatched = null;
    }
  }

  /** What a unary method does with a message. */
  @FunctionalInterface
  public interface Unary<Q, R> {
    Future<R> run(Principal caller, Q request, long deadlineNanos);
  }

  public <Q, R extends MessageLite> void unary(
      Method<Q, R> method, Permission permission, Unary<Q, R> unary) {
    streaming(
        method,
        permission,
        (call, request) ->
            unary
                .run(call.caller(), request, call.deadlineNanos())
                .onComplete(
                    response -> end(call, permission == Permission.DATA_READ, response),
                    call.reply()::fail));
  }

  /** A write that was applied is not called overloaded: that would mean that it was not. */
  private <R extends MessageLite> void end(GrpcCall<?, R> call, boolean isRead, R response) {
    int tenantId = call.caller().tenantId();
    int bytes = response.getSerializedSize();
    if (isRead && !plane.hasRoom(tenantId, bytes)) {
      call.reply().fail(DataPlane.noRoom());
    } else {
      plane.sending(tenantId, bytes, call.reply().endUnary(response));
    }
  }

  /** Binds a method that replies by itself, such as a stream. */
  public <Q, R> void streaming(
      Method<Q, R> method, Permission permission, BiConsumer<GrpcCall<Q, R>, Q> streaming) {
    server.callHandler(
        method.server(),
        request -> {
          GrpcReply<Q, R> reply = new GrpcReply<>(request, dispatched);
          try {
            Principal caller = plane.require(request, permission);
            long deadline = plane.nanoTime() + GrpcCall.timeoutNanos(request, plane.timeoutMs());
            GrpcCall<Q, R> call = new GrpcCall<>(plane, request, reply, caller, deadline);
            reply.onMessage(message -> streaming.accept(call, message));
          } catch (QuorateException e) {
            reply.fail(e);
          }
        });
  }
}
