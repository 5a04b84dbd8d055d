package io.quorate.storage.data.raft.transport;

import com.google.protobuf.Message;
import io.quorate.internal.v1.RaftHello;
import io.quorate.proto.vertx.VertxGrpc;
import io.quorate.storage.platform.stream.FrameWriter;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.server.GrpcServerRequest;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An inbound stream from a peer: receives its requests and sends the replies.
 *
 * <p>Frames are read on the stream's event loop; replies come from any thread. Backpressure: with
 * too many requests in flight, reading pauses and the peer's own queue fills.
 */
public final class ServerStream {
  private static final Logger LOG = LoggerFactory.getLogger(ServerStream.class);

  private static final long MAX_QUEUED_BYTES = 64L << 20;
  private static final int MAX_UNANSWERED = 32_768;

  private final String peer;
  private final String processId;
  private final Context context;
  private final GrpcServerRequest<Buffer, Buffer> request;
  private final RequestHandler handler;
  private final PacketLoss loss;
  private final FrameWriter writer;
  private final Consumer<ServerStream> onClosed;
  private final AtomicInteger unanswered = new AtomicInteger();
  private final AtomicBoolean paused = new AtomicBoolean();
  private final AtomicBoolean closed = new AtomicBoolean();

  ServerStream(
      RaftHello hello,
      Context context,
      GrpcServerRequest<Buffer, Buffer> request,
      PeerListener listener,
      Consumer<ServerStream> onClosed) {
    this.peer = hello.getNodeId();
    this.processId = hello.getProcessId();
    this.context = context;
    this.request = request;
    this.loss = PacketLoss.of(request.connection());
    this.onClosed = onClosed;
    this.writer =
        new FrameWriter(
            context, request.response(), MAX_QUEUED_BYTES, e -> close("writing failed: " + e));
    this.handler = listener.accepted(this);
  }

  /** The node at the other end. */
  public String peer() {
    return peer;
  }

  PacketLoss loss() {
    return loss;
  }

  String processId() {
    return processId;
  }

  /** Handles a batch of frames from the peer. Runs on the event loop. */
  void receive(Buffer batch) {
    if (closed.get()) {
      return;
    }
    try {
      RaftFrames.decode(batch, this::call);
    } catch (IOException e) {
      close("malformed frame: " + e.getMessage());
    }
    if (unanswered.get() > MAX_UNANSWERED && paused.compareAndSet(false, true)) {
      request.pause();
      resumeWhenAnswered();
    }
  }

  private void call(int kind, long call, FramePayload payload) throws IOException {
    unanswered.incrementAndGet();
    handler.request(call, kind, payload);
  }

  /** Replies to a request. From any thread. */
  public void reply(long call, int kind, Message message) {
    unanswered.decrementAndGet();
    if (!writer.offer(RaftFrames.encode(kind, call, message)) && !closed.get()) {
      close("its replies pile up");
    }
    if (paused.get()) {
      resumeWhenAnswered();
    }
  }

  private void resumeWhenAnswered() {
    if (unanswered.get() < MAX_UNANSWERED / 2 && paused.compareAndSet(true, false)) {
      context.runOnContext(_ -> request.resume());
    }
  }

  /** Closes the stream. Thread-safe and idempotent. */
  public void close(String reason) {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    LOG.info("stream of node {} closed: {}", peer, reason);
    writer.close();
    handler.closed();
    onClosed.accept(this);
    context.runOnContext(_ -> VertxGrpc.reset(request));
  }
}
