package io.quorate.gateway.upstream;

import static io.quorate.runtime.grpc.GrpcRequests.PREFIX_BYTES;

import io.netty.buffer.Unpooled;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.DataFrame;
import io.quorate.proto.grpc.GrpcTrailers;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.vertx.NettyBuffers;
import io.quorate.runtime.grpc.GrpcRequests;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.StreamResetException;
import io.vertx.grpc.common.CodecException;
import io.vertx.grpc.common.GrpcMessage;
import io.vertx.grpc.common.WireFormat;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One unary call on its own HTTP/2 stream. Its outcome is known only from a response or from
 * REFUSED_STREAM ("not processed", RFC 9113 §8.7). On its event loop only.
 */
record UnaryCall<Q, R>(String nodeId, Method<Q, R> method) {
  private static final CharSequence TE = HttpHeaders.createOptimized("te");
  private static final CharSequence TIMES = HttpHeaders.createOptimized(DataFrame.TIMES_HEADER);
  private static final CharSequence DETAILS = HttpHeaders.createOptimized(DataFrame.DETAILS_HEADER);
  private static final CharSequence WORK = HttpHeaders.createOptimized(DataFrame.WORK_HEADER);
  private static final CharSequence TRIP = HttpHeaders.createOptimized(DataFrame.TRIP_HEADER);
  private static final CharSequence TRAILERS = HttpHeaders.createOptimized("trailers");

  /** Propagates the deadline, so that a node stops working for a caller that has timed out. */
  private static final CharSequence TIMEOUT = HttpHeaders.createOptimized("grpc-timeout");

  private static final int REFUSED_STREAM = 7;
  private static final int CANCEL = 8;

  /** Fits a full read batch of the largest values. Nodes are trusted, but our memory is bounded. */
  private static final int MAX_ANSWER_BYTES = 96 << 20;

  /** Cancels a stream that opened too late to be used. */
  static void abandon(HttpClientRequest request) {
    request.exceptionHandler(_ -> {}); // Reset before anything was sent.
    request.reset(CANCEL);
  }

  Future<R> send(HttpClientRequest request, Q message, long deadlineNanos) {
    long timeoutMs = Math.max(1, (deadlineNanos - System.nanoTime()) / 1_000_000);
    request.putHeader(HttpHeaders.CONTENT_TYPE, GrpcRequests.CONTENT_TYPE);
    request.putHeader(TE, TRAILERS);
    request.putHeader(TIMES, "1");
    request.putHeader(DETAILS, "1");
    request.putHeader(WORK, "1");
    request.putHeader(TRIP, "1");
    request.putHeader(TIMEOUT, timeoutMs + "m");
    request.exceptionHandler(_ -> {}); // The response future reports the failure too.
    request.end(frame(message));
    return request
        .response()
        .compose(this::receive)
        .timeout(timeoutMs, TimeUnit.MILLISECONDS)
        .recover(failure -> Future.failedFuture(errorOf(failure, request)));
  }

  private Buffer frame(Q message) {
    Buffer payload = method.client().encoder().encode(message, WireFormat.PROTOBUF).payload();
    Buffer prefix = Buffer.buffer(PREFIX_BYTES).appendByte((byte) 0).appendInt(payload.length());
    return NettyBuffers.wrap(
        Unpooled.wrappedBuffer(NettyBuffers.unwrap(prefix), NettyBuffers.unwrap(payload)));
  }

  private Future<R> receive(HttpClientResponse response) {
    Promise<Buffer> whole = Promise.promise();
    Buffer[] answer = {Buffer.buffer()};
    response.exceptionHandler(whole::tryFail);
    response.handler(chunk -> {
      answer[0] = answer[0].length() == 0 ? begun(chunk) : answer[0].appendBuffer(chunk);
      if (answer[0].length() > MAX_ANSWER_BYTES) {
        whole.tryFail(unknown("sent a response that exceeds the size limit", null));
        response.request().reset(CANCEL);
      }
    });
    response.endHandler(_ -> whole.tryComplete(answer[0]));
    return whole.future().map(body -> decoded(response, body));
  }

  /** Preallocates the length that the prefix declares, to avoid recopying a large message. */
  private static Buffer begun(Buffer first) {
    long length = first.length() < PREFIX_BYTES ? 0 : PREFIX_BYTES + first.getUnsignedInt(1);
    return length <= first.length()
        ? first
        : Buffer.buffer((int) Math.min(length, MAX_ANSWER_BYTES)).appendBuffer(first);
  }

  private R decoded(HttpClientResponse response, Buffer body) {
    GrpcTrailers trailers = new GrpcTrailers(response.headers(), response.trailers());
    if (!trailers.get(GrpcRequests.STATUS).equals("0")) {
      throw NodeErrors.of(nodeId, trailers);
    }
    if (body.length() < PREFIX_BYTES
        || body.getByte(0) != 0
        || body.getInt(1) != body.length() - PREFIX_BYTES) {
      throw unknown("sent a malformed response", null);
    }
    Buffer payload = body.slice(PREFIX_BYTES, body.length());
    try {
      return method
          .client()
          .decoder()
          .decode(GrpcMessage.message("identity", WireFormat.PROTOBUF, payload));
    } catch (CodecException e) {
      throw unknown("sent a malformed response", e);
    }
  }

  private QuorateException errorOf(Throwable failure, HttpClientRequest request) {
    if (failure instanceof QuorateException known) {
      return known;
    }
    if (failure instanceof TimeoutException) {
      request.reset(CANCEL);
      return unknown("did not respond in time", failure);
    }
    if (failure instanceof StreamResetException reset && reset.getCode() == REFUSED_STREAM) {
      return ErrorCode.UNAVAILABLE.error("node " + nodeId + " takes no more calls", failure);
    }
    return unknown("lost the connection", failure);
  }

  private QuorateException unknown(String what, @Nullable Throwable cause) {
    return ErrorCode.OUTCOME_UNKNOWN.error("node " + nodeId + " " + what, cause);
  }
}
