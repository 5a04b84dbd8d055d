package io.quorate.gateway.data;

import static io.quorate.proto.error.QuorateException.invalid;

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

  /** Flag byte and length before a message. */
  private static final int PREFIX_BYTES = 5;

  private final GrpcServerRequest<Q, R> request;
  private final GrpcServerResponse<Q, R> response;
  private final @Nullable HttpServerResponse http;
  private boolean hasMessage;
  private int ignored;
  private boolean over;

  /** Completes when the caller's connection has taken what was sent last. */
  private Future<Void> sent = Future.succeededFuture();

  private Runnable whenGone = () -> {};

  /** Of a stream. */
  public GrpcReply(GrpcServerRequest<Q, R> request) {
    this(request, null);
  }

  /**
   * Of any call.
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
    // Without this, Vert.x would end the call behind our back.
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
      // Who reads nothing is not told either.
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
   * Takes the one message of a call; an exception out of this fails the call. A few more are
   * ignored, as gRPC servers do: the call was let in at the price of one.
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

  /** Runs something when the caller goes before the call is answered; at once if it has already. */
  public void whenGone(Runnable task) {
    whenGone = task;
    if (over) {
      task.run();
    }
  }

  /** Whether the caller is to read first; what is written is bounded before. */
  public boolean isFull() {
    return !over && response.writeQueueFull();
  }

  public void bound(int writeQueueBytes) {
    response.setWriteQueueMaxSize(writeQueueBytes);
  }

  /** Runs something once, when the caller has read. */
  public void whenDrained(Runnable task) {
    Exchange.whenDrained(response, task);
  }

  /** Whether the call was answered, cancelled or cut off. */
  public boolean over() {
    return over;
  }

  /** Completes when the caller's connection has taken the message, or has gone. */
  public Future<Void> end(R message) {
    if (over) {
      return Future.succeededFuture();
    }
    over = true;
    return response.end(message);
  }

  /**
   * The same for the only message of a call, in three HTTP/2 frames. Vert.x would add an empty
   * frame and two headers and copy the message again, which is a tenth of what a small get costs.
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

  /** Sends a message of a stream; the result tells when the caller's connection has taken it. */
  public Future<Void> send(R message) {
    sent = response.write(message);
    return sent;
  }

  /** The same with one that is encoded. */
  public Future<Void> send(GrpcMessage message) {
    sent = response.writeMessage(message);
    return sent;
  }

  /**
   * Sends a message of a stream unless the call is over. Completes when the one before has gone: so
   * two wait at most for a caller who does not read.
   */
  public Future<Void> write(R message) {
    Future<Void> before = sent;
    if (!over) {
      send(message);
    }
    return before;
  }

  /**
   * Ends a stream with an error. Its caller is told when it has read what was sent before: the end
   * would else stand behind that, out of reach of {@link #cut}.
   */
  public void failStream(Throwable failure) {
    sent.onSuccess(read -> fail(failure));
  }

  /** Drops what a stream's caller has not read, if it was not told of the end. */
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
