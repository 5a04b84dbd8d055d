package io.quorate.gateway.upstream;

import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.CallFrames;
import io.quorate.proto.frame.DataFrame;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One open {@code Data/Exchange} stream to a node, and the calls on it. Backpressure: it is not
 * {@link #ready} while its write queue is full.
 *
 * <p>No call is sent before {@link #greeted}, and a call was certainly not processed if the node
 * has named an earlier one as its last. Otherwise a call without a reply has an unknown outcome.
 *
 * <p>On its event loop only.
 */
final class UpstreamDataStream {
  private static final Logger log = LoggerFactory.getLogger(UpstreamDataStream.class);

  private static final int WRITE_QUEUE_BYTES = 4 << 20;

  private final String nodeId;
  private final Consumer<Runnable> soon;
  private final GrpcClientRequest<Buffer, Buffer> request;
  private final BiConsumer<UpstreamDataStream, String> onClosed;
  private final Map<Long, Call> calls = new HashMap<>();
  private List<byte[]> unsent = new ArrayList<>();
  private long lastCall;
  private boolean greeted;
  private boolean closed;

  private record Call(Promise<Buffer> promise, long deadlineNanos) {}

  /**
   * Creates the stream without opening it.
   *
   * @param soon runs a task after the current event loop task
   * @param onClosed notified once, with the reason, when no more calls can be made
   */
  UpstreamDataStream(
      String nodeId,
      Consumer<Runnable> soon,
      GrpcClientRequest<Buffer, Buffer> request,
      BiConsumer<UpstreamDataStream, String> onClosed) {
    this.nodeId = nodeId;
    this.soon = soon;
    this.request = request;
    this.onClosed = onClosed;
  }

  /** Starts the handshake. An immediate failure closes the stream before this returns. */
  void open() {
    request.setWriteQueueMaxSize(WRITE_QUEUE_BYTES);
    request.exceptionHandler(this::failed);
    request.response().onComplete(this::answered, this::failed);
    request.write(Buffer.buffer());
  }

  /** Whether a call can be made now. */
  boolean ready() {
    return greeted && !closed && !request.writeQueueFull();
  }

  /** Whether the node has completed the handshake. */
  boolean greeted() {
    return greeted;
  }

  /** Whether either side has announced that it closes the connection. */
  boolean isGoingAway() {
    Http2ConnectionHandler http2 = NettyChannels.http2(request.connection());
    return http2 != null
        && (http2.connection().goAwayReceived() || http2.connection().goAwaySent());
  }

  /** Whether no call is in flight. */
  boolean idle() {
    return calls.isEmpty();
  }

  Future<Buffer> call(DataFrame kind, Buffer payload, long deadlineNanos) {
    long id = ++lastCall;
    byte[] frame = CallFrames.withRoomFor(payload.length(), kind.number(), id);
    payload.getBytes(0, payload.length(), frame, CallFrames.HEADER_BYTES);
    Promise<Buffer> promise = Promise.promise();
    calls.put(id, new Call(promise, deadlineNanos));
    // Frames that several batchers send at the same time are coalesced into one message.
    if (unsent.isEmpty()) {
      soon.accept(this::flush);
    }
    unsent.add(frame);
    return promise.future();
  }

  private void flush() {
    List<byte[]> frames = unsent;
    unsent = new ArrayList<>();
    if (!closed && !frames.isEmpty()) {
      request.write(CallFrames.batch(frames));
    }
  }

  private void answered(GrpcClientResponse<Buffer, Buffer> response) {
    response.handler(this::receive);
    response.exceptionHandler(this::failed);
    response.errorHandler(error -> lost("stream reset: " + error));
    response.endHandler(_ -> cancel("ended with " + response.status()));
  }

  private void receive(Buffer batch) {
    greeted = true;
    try {
      CallFrames.<MalformedException>read(batch, this::frame);
    } catch (MalformedException e) {
      cancel("a broken message: " + e.getMessage());
    }
  }

  private void frame(int kind, long id, byte[] bytes, int offset, int length) {
    switch (DataFrame.byNumber(kind)) {
      case REPLY -> {
        Call call = calls.remove(id);
        if (call != null) { // Else the call has already failed.
          call.promise().complete(CallFrames.message(bytes, offset, length));
        }
      }
      case LAST -> lastTaken(id);
      case WRITE, READ, WATCH -> throw new MalformedException("a node sends no such frame");
    }
  }

  private void lastTaken(long last) {
    close("the node takes no more calls");
    failIf(
        (id, call) -> id > last, ErrorCode.UNAVAILABLE, "node " + nodeId + " takes no more calls");
  }

  /** Fails the calls whose deadline has passed; late replies to them are dropped. */
  void sweep(long nowNanos) {
    failIf(
        (id, call) -> nowNanos - call.deadlineNanos() >= 0,
        ErrorCode.OUTCOME_UNKNOWN,
        "node " + nodeId + " did not respond in time");
  }

  /** Sends the pending calls, and accepts no more. */
  void drain(String reason) {
    flush();
    close(reason);
  }

  /** Stops accepting calls; those in flight may still get replies. */
  private void close(String reason) {
    if (!closed) {
      closed = true;
      onClosed.accept(this, reason);
    }
  }

  /** Cancels the stream from our side. */
  void cancel(String reason) {
    lost(reason);
    try {
      request.cancel();
    } catch (IllegalStateException e) {
      log.debug("stream to node {} was over already", nodeId, e);
    }
  }

  private void failed(Throwable failure) {
    lost(String.valueOf(failure.getMessage()));
  }

  private void lost(String reason) {
    close(reason);
    failIf(
        (id, call) -> true,
        ErrorCode.OUTCOME_UNKNOWN,
        "the connection to node " + nodeId + " was lost");
  }

  private void failIf(BiPredicate<Long, Call> choice, ErrorCode code, String detail) {
    // Fail in call order, so that retries keep that order.
    List<Map.Entry<Long, Call>> failed =
        calls.entrySet().stream()
            .filter(call -> choice.test(call.getKey(), call.getValue()))
            .sorted(Map.Entry.comparingByKey())
            .toList();
    failed.forEach(call -> calls.remove(call.getKey()));
    failed.forEach(call -> call.getValue().promise().fail(code.error(detail)));
  }
}
