package io.quorate.gateway.data;

import com.google.protobuf.Message;
import io.quorate.gateway.fair.LoopScheduler;
import io.quorate.gateway.grpc.CallRequests;
import io.quorate.gateway.grpc.CallResponse;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.http.Exchange;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.grpc.common.CodecException;
import io.vertx.grpc.common.GrpcError;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The response side of one call of Quorate's gRPC API. On its event loop only. */
public final class GrpcReply<R extends Message> extends CallResponse<R> {
  private static final Logger log = LoggerFactory.getLogger(GrpcReply.class);
  private static final int MOST_IGNORED = 8;

  private final QuorateWire messages;
  private final BufferBudget.Share room;
  private final LoopScheduler loop;
  private int taken;

  /** Completes when the last message has been written to the connection. */
  private Future<Void> sent = Future.succeededFuture();

  private Runnable whenGone = () -> {};

  GrpcReply(Exchange exchange, QuorateWire wire, BufferBudget.Share room, LoopScheduler loop) {
    super(exchange, wire);
    this.messages = wire;
    this.room = room;
    this.loop = loop;
  }

  /** Handles the call's request messages; see {@link CallRequests}. */
  public <Q extends Message> void onMessages(
      Q prototype, Function<Q, Future<?>> handler, Runnable whenEnded) {
    new CallRequests<>(this, room, loop, prototype, handler, whenEnded).start();
  }

  /**
   * Handles the call's single request message. A few extra messages are ignored, as gRPC servers
   * do; more cancel the call, since admission charged for only one.
   */
  public <Q extends Message> void onMessage(Q prototype, Consumer<Q> handler) {
    onMessages(
        prototype,
        message -> {
          if (++taken == 1) {
            messages.skipContents();
            handler.accept(message);
          } else if (taken > 1 + MOST_IGNORED) {
            cut();
          }
          return Future.succeededFuture();
        },
        () -> {
          if (taken == 0) {
            fail(QuorateException.invalid("the call has no message"));
          }
        });
  }

  /** Runs a task if the client disconnects before the response; at once if the call is over. */
  public void whenGone(Runnable task) {
    whenGone = task;
    if (isOver()) {
      task.run();
    }
  }

  public void bound(int writeQueueBytes) {
    response.setWriteQueueMaxSize(writeQueueBytes);
  }

  /** Runs a task once, when the write queue has drained. */
  public void whenDrained(Runnable task) {
    Exchange.whenDrained(response, task);
  }

  /**
   * Sends a stream message. Completes when the previous message has been written, so at most two
   * are buffered for a client that does not read.
   */
  public Future<Void> sendAhead(R message) {
    Future<Void> before = sent;
    send(message);
    return before;
  }

  /**
   * Fails a stream once its earlier messages have been written. Ending it sooner would queue the
   * status behind them, where {@link #cut} could no longer abort the stream.
   */
  public void failStream(Throwable failure) {
    sent.onSuccess(read -> fail(failure));
  }

  /** Cancels the stream and drops its unsent messages, unless it has already ended. */
  public void cut() {
    if (!isOver()) {
      response.reset(GrpcError.CANCELLED.http2ResetCode);
      abandon();
    }
  }

  @Override
  protected void wrote(Future<Void> written, int bytes) {
    sent = written;
  }

  @Override
  protected void abandoned() {
    whenGone.run();
  }

  @Override
  protected void sendError(Throwable failure) {
    if (!(failure instanceof QuorateException)) {
      log.error("a gRPC call failed", failure);
    }
    wire.fail(response, failure);
  }

  @Override
  protected void rejectMessage(RuntimeException why) {
    // A client that is not reading would never receive the error.
    if (why instanceof CodecException || !sent.isComplete()) {
      cut();
    } else if (!isOver()) {
      fail(why);
      whenGone.run();
    }
  }

  @Override
  protected void rejectForFullBudget() {
    if (response.headWritten()) {
      Exchange.abort(response);
    } else {
      exchange.refuseCall(
          ErrorCode.OVERLOADED.error(
              "this gateway's buffer for request bodies is full; retry later"));
    }
    abandon();
  }
}
