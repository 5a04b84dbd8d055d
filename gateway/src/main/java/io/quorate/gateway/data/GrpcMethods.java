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
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Binds gRPC methods on one event loop. The caller is authorized before a message is read, and an
 * exception from a method fails its call.
 */
public final class GrpcMethods implements Handler<HttpServerRequest> {
  private final DataPlane plane;
  private final GrpcServer server;

  /** The HTTP response of the call being dispatched, which Vert.x does not pass to the method. */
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

  /** Handler of a unary method. */
  @FunctionalInterface
  public interface Unary<Q, R> {
    Future<R> run(Principal caller, Q request, long deadlineNanos);
  }

  public <Q, R extends MessageLite> void unary(
      Method<Q, R> method, Permission permission, Unary<Q, R> unary) {
    unaryCall(
        method,
        permission,
        (call, request) -> unary.run(call.caller(), request, call.deadlineNanos()));
  }

  /** Binds a unary method that needs more of its call than the caller and the deadline. */
  public <Q, R extends MessageLite> void unaryCall(
      Method<Q, R> method, Permission permission, BiFunction<GrpcCall<Q, R>, Q, Future<R>> unary) {
    streaming(
        method,
        permission,
        (call, request) ->
            unary
                .apply(call, request)
                .onComplete(
                    response -> end(call, permission == Permission.DATA_READ, response),
                    call.reply()::fail));
  }

  /** Sends the response. Only reads are shed: OVERLOADED would mean a write was not applied. */
  private <R extends MessageLite> void end(GrpcCall<?, R> call, boolean isRead, R response) {
    int tenantId = call.caller().tenantId();
    int bytes = response.getSerializedSize();
    if (isRead && !plane.hasRoom(tenantId, bytes)) {
      call.reply().fail(DataPlane.noRoom());
    } else {
      plane.sending(tenantId, bytes, call.reply().endUnary(response));
    }
  }

  /** Binds a method that sends its own response, such as a stream. */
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
