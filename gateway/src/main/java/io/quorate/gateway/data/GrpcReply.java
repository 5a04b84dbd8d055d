package io.quorate.gateway.data;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.proto.rpc.GrpcRequests.PREFIX_BYTES;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.netty.buffer.Unpooled;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.problem.Problems;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.PreconditionFailedException;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.GrpcRequests;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.grpc.common.GrpcMessage;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.InvalidMessageException;
import io.vertx.grpc.common.MessageSizeOverflowException;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.GrpcServerResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The response to one gRPC call, with backpressure for streams. Writing to a call that its client
 * has cancelled does nothing, where Vert.x would throw. Errors carry our code in the trailer {@code
 * quorate-code}.
 */
public final class GrpcReply<Q, R> {
  private static final Logger log = LoggerFactory.getLogger(GrpcReply.class);
  private static final int MOST_IGNORED = 8;
  private static final CharSequence OK = HttpHeaders.createOptimized("0");

  private final GrpcServerRequest<Q, R> request;
  private final GrpcServerResponse<Q, R> response;
  private final @Nullable HttpServerResponse http;
  private boolean hasMessage;
  private int ignored;
  private boolean over;

  /** Completes when the last message has been written to the connection. */
  private Future<Void> sent = Future.succeededFuture();

  private Runnable whenGone = () -> {};

  /** Creates the reply to a streaming call. */
  public GrpcReply(GrpcServerRequest<Q, R> request) {
    this(request, null);
  }

  /**
   * Creates the reply to a unary or streaming call.
   *
   * @param http the call's HTTP response, for {@link #endUnary}
   */
  GrpcReply(GrpcServerRequest<Q, R> request, @Nullable HttpServerResponse http) {
    this.request = request;
    this.http = http;
    this.response = request.response();
    request.errorHandler(error -> gone());
    request.exceptionHandler(failure -> gone());
    response.exceptionHandler(failure -> gone());
    // Without this handler, Vert.x would end the call itself.
    request.invalidMessageHandler(this::refuse);
  }

  private void gone() {
    if (!over) {
      over = true;
      whenGone.run();
    }
  }

  private void refuse(InvalidMessageException message) {
    if (!sent.isComplete()) {
      // A client that is not reading would never receive the error.
      cut();
    } else if (!over) {
      fail(
          message instanceof MessageSizeOverflowException
              ? ErrorCode.PAYLOAD_TOO_LARGE.error("a message is too large")
              : invalid("invalid message: it does not match the method's protobuf type"));
      whenGone.run();
    }
  }

  /**
   * Handles the call's single request message; an exception from the handler fails the call. A few
   * extra messages are ignored, as gRPC servers do; more cancel the call, since admission charged
   * for only one.
   */
  public void onMessage(Consumer<Q> taker) {
    request.endHandler(
        end -> {
          if (!hasMessage) {
            fail(invalid("the call has no message"));
          }
        });
    request.handler(
        message -> {
          request.messageHandler(more -> ignore());
          hasMessage = true;
          if (over) {
            return;
          }
          try {
            taker.accept(message);
          } catch (RuntimeException e) {
            fail(e);
          }
        });
  }

  private void ignore() {
    ignored++;
    if (ignored > MOST_IGNORED) {
      response.cancel();
    }
  }

  /** Runs a task if the client disconnects before the response; at once if the call is over. */
  public void whenGone(Runnable task) {
    whenGone = task;
    if (over) {
      task.run();
    }
  }

  /** Whether the write queue is full; the caller must bound the size of each write itself. */
  public boolean isFull() {
    return !over && response.writeQueueFull();
  }

  public void bound(int writeQueueBytes) {
    response.setWriteQueueMaxSize(writeQueueBytes);
  }

  /** Runs a task once, when the write queue has drained. */
  public void whenDrained(Runnable task) {
    Exchange.whenDrained(response, task);
  }

  /** Whether the call was completed, cancelled or aborted. */
  public boolean over() {
    return over;
  }

  /** Sends the last message; completes when it is written or the client has disconnected. */
  public Future<Void> end(R message) {
    if (over) {
      return Future.succeededFuture();
    }
    over = true;
    return response.end(message);
  }

  /**
   * Sends a unary response in three HTTP/2 frames. Vert.x would add an empty frame and two headers
   * and copy the message again, which is a tenth of the cost of a small get.
   */
  Future<Void> endUnary(MessageLite message) {
    if (over) {
      return Future.succeededFuture();
    }
    over = true;
    int length = message.getSerializedSize();
    byte[] frame = ByteBuffer.allocate(PREFIX_BYTES + length).putInt(1, length).array();
    try {
      message.writeTo(CodedOutputStream.newInstance(frame, PREFIX_BYTES, length));
    } catch (IOException e) {
      throw new UncheckedIOException("a message is longer than its size", e);
    }
    return Objects.requireNonNull(http)
        .putHeader(HttpHeaders.CONTENT_TYPE, GrpcRequests.CONTENT_TYPE)
        .putTrailer(GrpcRequests.STATUS, OK)
        .end(BufferInternal.buffer(Unpooled.wrappedBuffer(frame)));
  }

  /** Ends a stream whose messages were sent. */
  public void end() {
    if (!over) {
      over = true;
      response.end();
    }
  }

  /** Sends a stream message; completes when it has been written to the connection. */
  public Future<Void> send(R message) {
    sent = response.write(message);
    return sent;
  }

  /** Sends a stream message that is already encoded. */
  public Future<Void> send(GrpcMessage message) {
    sent = response.writeMessage(message);
    return sent;
  }

  /**
   * Sends a stream message unless the call is over. Completes when the previous message has been
   * written, so at most two are buffered for a client that does not read.
   */
  public Future<Void> write(R message) {
    Future<Void> before = sent;
    if (!over) {
      send(message);
    }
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
    if (!over) {
      response.cancel();
    }
  }

  public void fail(Throwable failure) {
    if (over) {
      return;
    }
    over = true;
    QuorateException error = Problems.errorOf(failure);
    if (error != failure) {
      log.error("a gRPC call failed", failure);
    }
    response.status(GrpcStatus.valueOf(error.code().grpcStatus()));
    response.statusMessage(error.detail());
    response.trailers().set("quorate-code", error.code().code());
    if (error instanceof PreconditionFailedException refusal) {
      response.trailers().set("quorate-current-revision", Long.toString(refusal.currentRevision()));
    }
    response.end();
  }
}
