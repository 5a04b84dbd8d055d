package io.quorate.storage.data.raft.transport;

import com.google.protobuf.Message;
import io.quorate.internal.v1.RaftHello;
import io.quorate.storage.platform.stream.FrameWriter;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.grpc.client.GrpcClientRequest;
import java.io.IOException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An outbound stream to a peer, after the handshake: sends requests and receives their replies.
 *
 * <p>Calls come from any thread; everything else happens on the stream's event loop. Each call
 * completes once: by its reply, its deadline, or the closing of the stream.
 */
final class ClientStream {
  private static final Logger LOG = LoggerFactory.getLogger(ClientStream.class);

  private static final long MAX_QUEUED_BYTES = 64L << 20;
  private static final int MAX_PENDING_CALLS = 65_536;

  /** A call awaiting its reply. The thread that removes it from {@code pending} completes it. */
  private record PendingCall(ReplyHandler handler, long deadlineNanos) {}

  private final String peer;
  private final RaftHello hello;
  private final Context context;
  private final GrpcClientRequest<Buffer, Buffer> request;
  private final HttpConnection connection;
  private final PacketLoss loss;
  private final FrameWriter writer;
  private final Consumer<String> onClosed;
  private final ConcurrentMap<Long, PendingCall> pending = new ConcurrentHashMap<>();
  private final AtomicLong nextCall = new AtomicLong();
  private final AtomicBoolean closed = new AtomicBoolean();

  ClientStream(
      RaftHello hello,
      Context context,
      GrpcClientRequest<Buffer, Buffer> request,
      Consumer<String> onClosed) {
    this.peer = hello.getNodeId();
    this.hello = hello;
    this.context = context;
    this.request = request;
    this.connection = request.connection();
    this.loss = PacketLoss.of(connection);
    this.onClosed = onClosed;
    this.writer =
        new FrameWriter(context, request, MAX_QUEUED_BYTES, e -> close("writing failed: " + e));
  }

  /** The hello of the process at the other end. */
  RaftHello hello() {
    return hello;
  }

  PacketLoss loss() {
    return loss;
  }

  /** Runs an action if the peer replies to a ping that is sent from now on. */
  void ifAlive(Runnable action) {
    context.runOnContext(
        _ -> connection.ping(Buffer.buffer(new byte[8])).onSuccess(pong -> action.run()));
  }

  /** True even when the send queue is full, which rejects non-urgent calls by itself. */
  boolean isOpen() {
    return !closed.get();
  }

  /** See {@link RaftTransport#call}. */
  void call(int kind, Message request, boolean urgent, ReplyHandler handler, long timeoutMs)
      throws IOException {
    if (pending.size() >= MAX_PENDING_CALLS) {
      throw new IOException("too many calls wait for node " + peer);
    }
    Long call = nextCall.incrementAndGet();
    byte[] frame = RaftFrames.encode(kind, call, request);
    PendingCall waiting = new PendingCall(handler, System.nanoTime() + timeoutMs * 1_000_000L);
    pending.put(call, waiting);
    boolean offered = urgent ? writer.offerUrgent(frame) : writer.offer(frame);
    if (!offered || closed.get()) {
      // If close() has already failed the call, throwing too would complete it twice.
      if (pending.remove(call, waiting)) {
        throw new IOException("the stream to node " + peer + " is closed or full");
      }
    }
  }

  /** Handles a batch of frames from the peer. Runs on the event loop. */
  void receive(Buffer batch) {
    try {
      RaftFrames.decode(batch, this::reply);
    } catch (IOException e) {
      close("malformed frame: " + e.getMessage());
    }
  }

  private void reply(int kind, long call, FramePayload payload) throws IOException {
    PendingCall waiting = pending.remove(call);
    if (waiting != null) { // Else it timed out before.
      waiting.handler.replied(kind, payload);
    }
  }

  /**
   * Fails overdue calls, and returns the nanoseconds until the earliest deadline. Called by a
   * timer.
   */
  long tick(long nowNanos) {
    long leftNanos = Long.MAX_VALUE;
    for (var entry : pending.entrySet()) {
      PendingCall waiting = entry.getValue();
      leftNanos = Math.min(leftNanos, waiting.deadlineNanos - nowNanos);
      if (nowNanos - waiting.deadlineNanos >= 0
          && !waiting.handler.isProgressing()
          && pending.remove(entry.getKey(), waiting)) {
        waiting.handler.failed(new TimeoutException("no reply of node " + peer + " in time"));
      }
    }
    return leftNanos;
  }

  /** Closes the stream and fails pending calls. Thread-safe and idempotent. */
  void close(String reason) {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    writer.close();
    context.runOnContext(_ -> {
      try {
        request.cancel();
      } catch (IllegalStateException e) {
        LOG.debug("stream to node {} was over already", peer, e);
      }
      connection.close();
    });
    IOException error = new IOException("the stream to node " + peer + " closed: " + reason);
    for (Long call : pending.keySet()) {
      PendingCall waiting = pending.remove(call);
      if (waiting != null) {
        waiting.handler.failed(error);
      }
    }
    onClosed.accept(reason);
  }
}
