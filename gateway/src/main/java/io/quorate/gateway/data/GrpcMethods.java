package io.quorate.gateway.data;

import com.google.protobuf.Message;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.http.Exchange;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.grpc.GrpcTrailers;
import io.quorate.proto.grpc.Method;
import io.quorate.runtime.grpc.GrpcRequests;
import io.quorate.runtime.grpc.ServerReflection;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.grpc.common.GrpcMessage;
import io.vertx.grpc.common.GrpcStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Binds gRPC methods on one event loop. The caller is authorized before a message is read, and an
 * exception from a method fails its call.
 */
public final class GrpcMethods {
  private static final Set<String> PROTOBUF = Set.of("application/grpc", "application/grpc+proto");
  private static final String JSON = "application/grpc+json";

  private static final int ANONYMOUS_BUFFER_BYTES = 1 << 20;

  private final DataPlane plane;
  private final BufferBudget requests;
  private final Map<String, Binding<?>> byPath = new HashMap<>();
  private final Map<String, BiConsumer<Exchange, QuorateWire>> anonymousByPath = new HashMap<>();

  /** Callers without a token must not use up the tenants' budget. */
  private final BufferBudget anonymousRequests = new BufferBudget(ANONYMOUS_BUFFER_BYTES);

  /** A method, with the task that starts one of its calls. */
  private record Binding<R extends Message>(
      Permission permission, boolean isUnary, Consumer<GrpcCall<R>> open) {}

  /**
   * Creates an API without methods.
   *
   * @param requests the buffer budget of request bodies
   */
  public GrpcMethods(DataPlane plane, BufferBudget requests) {
    this.plane = plane;
    this.requests = requests;
  }

  /** Serves a request whose media type begins as gRPC's. */
  public void handle(Exchange exchange) {
    HttpServerRequest request = exchange.request();
    String type = request.getHeader(HttpHeaders.CONTENT_TYPE);
    Binding<?> binding = byPath.get(request.path());
    BiConsumer<Exchange, QuorateWire> anonymous = anonymousByPath.get(request.path());
    if (request.version() != HttpVersion.HTTP_2
        || !(PROTOBUF.contains(type) || JSON.equals(type))) {
      exchange.response().setStatusCode(415).end();
    } else if (anonymous != null) {
      anonymous.accept(
          exchange, new QuorateWire(JSON.equals(type), false, ServerReflection.MAX_REQUEST_BYTES));
    } else if (binding == null) {
      exchange
          .response()
          .putHeader(HttpHeaders.CONTENT_TYPE, GrpcRequests.CONTENT_TYPE)
          .putHeader(GrpcRequests.STATUS, GrpcStatus.UNIMPLEMENTED.toString())
          .putHeader(GrpcTrailers.MESSAGE, "Method not found: " + request.path().substring(1))
          .end();
    } else {
      serve(
          exchange,
          binding,
          new QuorateWire(JSON.equals(type), binding.isUnary(), QuorateWire.MAX_MESSAGE_BYTES));
    }
  }

  private <R extends Message> void serve(Exchange exchange, Binding<R> binding, QuorateWire wire) {
    GrpcReply<R> reply =
        new GrpcReply<>(exchange, wire, requests.of(exchange.tenantId()), plane.loop());
    try {
      Principal caller = plane.requireOfCall(exchange, binding.permission());
      plane.loop().saw(caller.tenantId());
      long deadline =
          plane.nanoTime() + GrpcCall.timeoutMs(exchange, plane.timeoutMs()) * 1_000_000;
      binding.open().accept(new GrpcCall<>(plane, exchange, reply, caller, deadline));
    } catch (RuntimeException e) {
      reply.fail(e);
    }
  }

  /** Binds a method that needs no token. It reads its own requests, which must be small. */
  public <R extends Message> void anonymous(Method<?, R> method, Consumer<GrpcReply<R>> open) {
    anonymousByPath.put(
        "/" + method.fullName(),
        (exchange, wire) ->
            open.accept(
                new GrpcReply<>(
                    exchange, wire, anonymousRequests.of(exchange.tenantId()), plane.loop())));
  }

  /** Whether the method at a path needs no token. */
  public boolean isAnonymous(String path) {
    return anonymousByPath.containsKey(path);
  }

  /** Handler of a unary method. */
  @FunctionalInterface
  public interface Unary<Q, R> {
    Future<R> run(Principal caller, Q request, long deadlineNanos);
  }

  public <Q extends Message, R extends Message> void unary(
      Method<Q, R> method, Permission permission, Unary<Q, R> unary) {
    unaryCall(
        method,
        permission,
        (call, request) -> unary.run(call.caller(), request, call.deadlineNanos()));
  }

  /** Binds a unary method that needs more of its call than the caller and the deadline. */
  public <Q extends Message, R extends Message> void unaryCall(
      Method<Q, R> method, Permission permission, BiFunction<GrpcCall<R>, Q, Future<R>> unary) {
    BiConsumer<GrpcCall<R>, Q> handler =
        (call, request) ->
            unary
                .apply(call, request)
                .onComplete(
                    response -> end(call, permission == Permission.DATA_READ, response),
                    call.reply()::fail);
    bind(method, permission, true, handler);
  }

  /** Sends the response. Only reads are shed: OVERLOADED would mean a write was not applied. */
  private <R extends Message> void end(GrpcCall<R> call, boolean isRead, R response) {
    int tenantId = call.caller().tenantId();
    int bytes = response.getSerializedSize();
    if (isRead && !plane.hasRoom(tenantId, bytes)) {
      call.reply().fail(DataPlane.noRoom());
    } else {
      plane.sending(tenantId, bytes, call.reply().end(response));
    }
  }

  /** Binds a method that has one request and sends its own response, such as a stream. */
  public <Q extends Message, R extends Message> void streaming(
      Method<Q, R> method, Permission permission, BiConsumer<GrpcCall<R>, Q> streaming) {
    bind(method, permission, false, streaming);
  }

  private <Q extends Message, R extends Message> void bind(
      Method<Q, R> method,
      Permission permission,
      boolean isUnary,
      BiConsumer<GrpcCall<R>, Q> handler) {
    Q prototype =
        method.server().decoder().decode(GrpcMessage.message("identity", Buffer.buffer()));
    Consumer<GrpcCall<R>> open =
        call -> call.reply().onMessage(prototype, request -> handler.accept(call, request));
    byPath.put("/" + method.fullName(), new Binding<>(permission, isUnary, open));
  }

  /** Binds a method that reads its own requests, by {@link GrpcReply#onMessages}. */
  public <R extends Message> void bidirectional(
      Method<?, R> method, Permission permission, Consumer<GrpcCall<R>> open) {
    byPath.put("/" + method.fullName(), new Binding<>(permission, false, open));
  }
}
