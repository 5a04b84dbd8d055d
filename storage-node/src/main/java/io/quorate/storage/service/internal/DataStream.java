package io.quorate.storage.service.internal;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.CallFrames;
import io.quorate.proto.frame.DataFrame;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.vertx.VertxGrpc;
import io.quorate.storage.platform.memory.MemoryAccount;
import io.quorate.storage.platform.memory.MemoryBudget;
import io.quorate.storage.platform.memory.MemoryUse;
import io.quorate.storage.platform.stream.FrameWriter;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Server side of one {@code Data/Exchange} stream: reads a gateway's frames and batches the
 * replies, in any order. Backpressure from the gateway buffers replies. Beyond the stream's share
 * of the memory budget, large replies to reads are replaced by {@code overloaded}.
 *
 * <p>It ends for one of three reasons: the gateway disconnects; an error occurs, and the gateway
 * must treat the outcome of its pending calls as unknown; or this node shuts down, sends the id of
 * the last accepted call and all replies up to it, and the gateway may resend the rest elsewhere.
 *
 * <p>Frames are read on the stream's event loop; replies come from any thread. Buffering is bounded
 * by the gateway's frames in flight, and by bytes.
 */
final class DataStream {
  private static final Logger LOG = LoggerFactory.getLogger(DataStream.class);

  /** Smaller replies are never shed: an error would take nearly as much memory. */
  private static final int SHED_BYTES = 4 << 10;

  private static final int WRITE_QUEUE_BYTES = 4 << 20;

  /** A gateway has a few frames per group in flight; one with more is broken. */
  private static final int MAX_UNANSWERED = 16_384;

  /** Each watch is a long poll that holds a call open. */
  private static final int MAX_WATCHES = 200_000;

  private final Context context = Vertx.currentContext();
  private final GrpcServerRequest<Buffer, Buffer> request;
  private final Frames frames;
  private final FrameWriter writer;
  private final MemoryAccount memory;
  private final ReplyFormat format;
  private final AtomicBoolean closed = new AtomicBoolean();

  private final AtomicInteger unanswered = new AtomicInteger();

  /** Pending watches. A closing stream does not wait for them: the gateway retries elsewhere. */
  private final AtomicInteger watches = new AtomicInteger();

  private volatile boolean leaving;

  /** The id of the last accepted call. On the event loop only. */
  private long lastCall;

  /** The handlers for each kind of frame. */
  record Frames(FrameHandler write, FrameHandler read, FrameHandler watch) {}

  /** Handles a request frame and replies once, from any thread. Never throws. */
  interface FrameHandler {
    void handle(ByteReader frame, ReplyFormat format, Consumer<ByteWriter> answer);
  }

  private DataStream(
      GrpcServerRequest<Buffer, Buffer> request, Frames frames, MemoryBudget budget) {
    this.memory = budget.account(MemoryUse.RESPONSES);
    this.request = request;
    this.frames = frames;
    this.format = ReplyFormat.of(request.headers()::contains);
    this.writer =
        new FrameWriter(
            context,
            request.response(),
            budget.limitBytes(),
            e -> abort("writing failed: " + e.getMessage()));
    writer.onDequeued(memory::release);
  }

  static void accept(
      GrpcServerRequest<Buffer, Buffer> request, Frames frames, MemoryBudget budget) {
    request.response().setWriteQueueMaxSize(WRITE_QUEUE_BYTES);
    DataStream stream = new DataStream(request, frames, budget);
    request.handler(stream::receive);
    request.exceptionHandler(e -> stream.gone());
    request.errorHandler(e -> stream.gone());
    request.endHandler(end -> stream.leave());
    request.connection().shutdownHandler(shutdown -> stream.leave());
    // The gateway waits for this first message before it sends any frame.
    request.response().write(Buffer.buffer());
  }

  private void receive(Buffer batch) {
    if (closed.get()) {
      return;
    }
    try {
      CallFrames.<MalformedException>read(batch, this::call);
    } catch (MalformedException e) {
      abort("a broken message: " + e.getMessage());
    }
  }

  private void call(int kind, long call, byte[] bytes, int offset, int length) {
    if (leaving) {
      return; // The LAST frame tells the gateway that this call was not processed.
    }
    if (call <= lastCall) {
      throw new MalformedException("call " + call + " comes after call " + lastCall);
    }
    DataFrame type = DataFrame.byNumber(kind);
    FrameHandler handler =
        switch (type) {
          case WRITE -> frames.write();
          case READ -> frames.read();
          case WATCH -> frames.watch();
          case REPLY, LAST -> throw new MalformedException("a gateway sends no such frame");
        };
    AtomicInteger open = type == DataFrame.WATCH ? watches : unanswered;
    int most = type == DataFrame.WATCH ? MAX_WATCHES : MAX_UNANSWERED;
    if (open.get() >= most) {
      throw new MalformedException("more than " + most + " calls are unanswered");
    }
    lastCall = call;
    open.incrementAndGet();
    AtomicBoolean answered = new AtomicBoolean();
    handler.handle(
        new ByteReader(bytes, offset, length),
        format,
        reply -> {
          // Called twice only if the handler fails after it has replied.
          if (answered.compareAndSet(false, true)) {
            answer(call, open, type == DataFrame.WRITE ? reply : admitted(reply));
          }
        });
  }

  /** The reply to a read, or an error if the stream has no memory for it. */
  private ByteWriter admitted(ByteWriter reply) {
    if (reply.size() <= SHED_BYTES || memory.admits(reply.size(), false)) {
      return reply;
    }
    ByteWriter error = new ByteWriter(128);
    ReadFrames.writeReply(
        new Reply.Failed<>(
            ErrorCode.OVERLOADED, "the node's response buffers are full; retry later"),
        error);
    return error;
  }

  private boolean offer(byte[] frame) {
    memory.reserve(frame.length);
    return writer.offer(frame);
  }

  private void closeWriter() {
    writer.close();
    memory.close();
  }

  /** Sends a reply, from any thread. */
  @SuppressWarnings("ReferenceEquality") // It asks which of the counters this is.
  private void answer(long call, AtomicInteger open, ByteWriter reply) {
    if (!offer(DataFrame.REPLY.frame(call, reply)) && !closed.get()) {
      abort("its reply queue is full");
    }
    // Opposite order to leave(), so that one of the two sees that no call is pending.
    if (open.decrementAndGet() == 0 && open == unanswered && leaving) {
      context.runOnContext(_ -> end());
    }
  }

  /** Starts a graceful close, initiated by this node or by the gateway. */
  private void leave() {
    if (leaving || closed.get()) {
      return;
    }
    leaving = true;
    offer(DataFrame.LAST.frame(lastCall));
    if (unanswered.get() == 0) {
      end();
    }
  }

  private void end() {
    writer.whenEmpty(() -> {
      if (closed.compareAndSet(false, true)) {
        closeWriter();
        var _ = request.response().end();
      }
    });
  }

  private void gone() {
    closed.set(true);
    closeWriter();
  }

  /** Resets the stream: the gateway's pending calls get an unknown outcome. From any thread. */
  private void abort(String reason) {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    LOG.warn("closed a gateway's stream: {}", reason);
    closeWriter();
    context.runOnContext(_ -> VertxGrpc.reset(request));
  }
}
