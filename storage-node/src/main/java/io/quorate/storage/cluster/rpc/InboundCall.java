package io.quorate.storage.cluster.rpc;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.vertx.VertxContexts;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * One unary call in flight. The group's reply, the caller's deadline and a disconnect race: the
 * first ends the call, on its event loop. {@link #reply} and {@link #fail} may be called from any
 * thread.
 *
 * @param <Q> the request's type
 * @param <R> the response's type
 */
public final class InboundCall<Q, R> extends ServedCall<Q, R> {
  private final Body<Q, R> body;

  private InboundCall(GrpcServerRequest<Q, R> grpc, Body<Q, R> body) {
    super(grpc);
    this.body = body;
  }

  /** The handler of a unary method. */
  public interface Body<Q, R> {
    /** Handles the request; an exception fails the call. */
    void handle(InboundCall<Q, R> call, Q request);
  }

  public static <Q, R> void serve(
      GrpcServer server, Method<Q, R> method, ErrorCode onDeadline, Body<Q, R> body) {
    server.callHandler(method.server(), grpc -> accept(grpc, onDeadline, body));
  }

  /** Serves a method that responds at once, on the event loop. */
  public static <Q, R> void serveInline(
      GrpcServer server, Method<Q, R> method, Function<Q, R> work) {
    serve(
        server,
        method,
        ErrorCode.DEADLINE_EXCEEDED,
        (call, request) -> call.reply(work.apply(request)));
  }

  /** The handler of a blocking method. */
  public interface Work<Q, R> {
    R apply(Q request) throws Exception;
  }

  /** Serves a method on worker threads. */
  public static <Q, R> void serveBlocking(GrpcServer server, Method<Q, R> method, Work<Q, R> work) {
    serve(
        server,
        method,
        ErrorCode.DEADLINE_EXCEEDED,
        (call, request) ->
            call.context
                .executeBlocking(() -> work.apply(request), false)
                .onComplete(call::reply, call::fail));
  }

  /** Serves a method whose response comes later, from any thread. */
  public static <Q, R> void serveAsync(
      GrpcServer server,
      Method<Q, R> method,
      ErrorCode onDeadline,
      Function<Q, CompletionStage<R>> work) {
    serve(
        server,
        method,
        onDeadline,
        (call, request) ->
            work.apply(request)
                .whenComplete((response, error) -> {
                  if (error == null) {
                    call.reply(response);
                  } else {
                    call.fail(GrpcFailure.unwrap(error));
                  }
                }));
  }

  /** Accepts a call whose headers were checked, and whose request message was not read yet. */
  public static <Q, R> void accept(
      GrpcServerRequest<Q, R> grpc, ErrorCode onDeadline, Body<Q, R> body) {
    InboundCall<Q, R> call = new InboundCall<>(grpc, body);
    call.failAtDeadline(onDeadline, "the caller's deadline passed");
    call.openUnary();
    grpc.endHandler(end -> call.requestEnded());
  }

  @Override
  protected void start(Q request) {
    body.handle(this, request);
  }

  private void requestEnded() {
    if (!hasRequest()) {
      fail(GrpcFailure.of(ErrorCode.INVALID_ARGUMENT, "the call has no message"));
    }
  }

  public SocketAddress remoteAddress() {
    return grpc.connection().remoteAddress();
  }

  public boolean hasHeader(String name) {
    return grpc.headers().contains(name);
  }

  public void reply(R response) {
    VertxContexts.emit(context, () -> respond(response));
  }

  @Override
  public void fail(GrpcFailure failure) {
    VertxContexts.emit(context, () -> super.fail(failure));
  }
}
