package io.quorate.storage.cluster.rpc;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.vertx.VertxGrpc;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.concurrent.TimeUnit;

/**
 * Lifecycle of one gRPC call at this server, unary or streaming. The call ends exactly once: with
 * its response, a failure, its deadline, or when the caller disconnects.
 *
 * <p>All fields belong to the call's event loop.
 *
 * @param <Q> the request's type
 * @param <R> the response's type
 */
public abstract class ServedCall<Q, R> {
  /** A response that waits for its client counts as sent after this long. */
  private static final long STALLED_SECONDS = 75;

  protected final Context context = Vertx.currentContext();
  protected final GrpcServerRequest<Q, R> grpc;

  /** Cancelled when the call ends; -1 for none. */
  protected long timer = -1;

  private boolean received;
  private boolean ended;
  private Runnable whenDone = () -> {};

  protected ServedCall(GrpcServerRequest<Q, R> grpc) {
    this.grpc = grpc;
  }

  /** Handles the request; an exception fails the call. */
  protected abstract void start(Q request);

  /** Continues a stream after backpressure: its write queue has drained. */
  protected void proceed() {}

  /** Sets a task for when the call has ended and its unary response, if any, has been sent. */
  public final void whenDone(Runnable task) {
    whenDone = task;
  }

  /** Ends a unary call with its response, unless the call has already ended. */
  final void respond(R response) {
    Runnable afterSending = whenDone;
    whenDone = () -> {};
    if (!end()) {
      return;
    }
    boolean isStalled = grpc.response().writeQueueFull();
    Future<Void> sent = grpc.response().end(response);
    // Vert.x may never complete a write that is still queued when its stream closes.
    (isStalled ? sent.timeout(STALLED_SECONDS, TimeUnit.SECONDS) : sent)
        .onComplete(_ -> afterSending.run());
  }

  /** Starts to read the request of a unary call. */
  final void openUnary() {
    VertxGrpc.whenEnded(grpc, this::end);
    grpc.errorHandler(error -> end());
    VertxGrpc.whenReset(grpc.response(), this::end);
    grpc.exceptionHandler(error -> end());
    grpc.handler(this::receive);
  }

  /** Starts to read the request of a call with a stream of responses. */
  public void openStream() {
    grpc.response().exceptionHandler(error -> end());
    grpc.response().drainHandler(drained -> attempt(this::proceed));
    openUnary();
  }

  /** Fails the call when the caller's deadline passes, if it has one. */
  protected final void failAtDeadline(ErrorCode code, String detail) {
    if (grpc.timeout() > 0) {
      timer = context.owner().setTimer(grpc.timeout(), id -> fail(GrpcFailure.of(code, detail)));
    }
  }

  /** A call has one request; further messages are ignored, as gRPC servers do. */
  protected void receive(Q message) {
    if (received || ended) {
      return;
    }
    received = true;
    try {
      start(message);
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  /** Runs a step unless the call has ended; an exception fails the call. */
  public final void attempt(Runnable step) {
    if (!ended) {
      try {
        step.run();
      } catch (RuntimeException e) {
        fail(e);
      }
    }
  }

  protected final boolean hasRequest() {
    return received;
  }

  protected final boolean hasEnded() {
    return ended;
  }

  public final void fail(Throwable error) {
    fail(GrpcFailure.of(error, grpc.fullMethodName()));
  }

  public void fail(GrpcFailure failure) {
    if (end()) {
      failure.end(grpc.response());
    }
  }

  /** Marks the call as ended; returns false if it had already ended. */
  public boolean end() {
    boolean isFirst = !ended;
    ended = true;
    if (isFirst && timer >= 0) {
      context.owner().cancelTimer(timer);
    }
    if (isFirst) {
      whenDone.run();
    }
    return isFirst;
  }
}
