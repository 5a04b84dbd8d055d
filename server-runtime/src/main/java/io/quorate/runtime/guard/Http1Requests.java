package io.quorate.runtime.guard;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.vertx.core.http.HttpServerRequest;
import org.jspecify.annotations.Nullable;

/**
 * The requests of an HTTP/1 connection. It serves one at a time, so it is charged only until one is
 * authenticated. This handler follows the decoder, and costs a request a few field writes.
 */
final class Http1Requests extends ChannelInboundHandlerAdapter implements TrackedRequests {
  /** A header line of four bytes takes about a hundred when it is parsed. */
  private static final int PARSED_FACTOR = 24;

  /** Twice the decoder's limit of headers. */
  private static final int MAX_PARSED_BYTES = 32 << 10;

  private enum Phase {
    IDLE,
    HEAD,
    BODY,
    STREAMING
  }

  private final AnonymousBudget budget;
  private Phase phase;
  private long sinceMs;
  private int undispatched;
  private int lastRead;

  /** The bytes that may belong to a body or to later requests. */
  private long received;

  private long heldHead;
  private Runnable whenReleased = () -> {};
  private @Nullable ResponseEnd current;

  /** Creates the tracker, before the first request head or directly after it. */
  Http1Requests(AnonymousBudget budget, boolean isAfterHead) {
    this.budget = budget;
    this.phase = isAfterHead ? Phase.BODY : Phase.HEAD;
    this.undispatched = isAfterHead ? 1 : 0;
    this.sinceMs = budget.nowMs();
  }

  /** The most memory that these bytes of HTTP/1 can take. */
  static long parsedBytes(long bytes) {
    return bytes + PARSED_FACTOR * Math.min(bytes, MAX_PARSED_BYTES);
  }

  private void enter(Phase next) {
    phase = next;
    sinceMs = budget.nowMs();
  }

  @Override
  public void received(int bytes) {
    lastRead = bytes;
    received += bytes;
    if (phase == Phase.IDLE) {
      enter(Phase.HEAD);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object part) {
    if (part instanceof HttpRequest) {
      undispatched++;
      enter(Phase.BODY);
    }
    if (part instanceof LastHttpContent) {
      enter(Phase.IDLE);
    }
    context.fireChannelRead(part);
  }

  @Override
  public void dispatching() {
    release();
    if (--undispatched == 0) {
      received = lastRead;
    }
  }

  @Override
  public void hold(HttpServerRequest request) {
    heldHead = GuardedConnection.heldBytes(request);
    if (phase == Phase.STREAMING) {
      enter(Phase.BODY);
    }
  }

  @Override
  public void authenticated(HttpServerRequest request, Runnable task) {
    release();
    whenReleased = task;
  }

  @Override
  public void reportClose(HttpServerRequest request, ResponseEnd end) {
    current = end;
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    // Vert.x first marks the response as closed, so that no route starts to serve it afterwards.
    context.fireChannelInactive();
    if (current != null) {
      current.closed();
    }
  }

  @Override
  public void allowStreaming(HttpServerRequest request) {
    if (phase == Phase.BODY && undispatched == 0 && heldHead == 0) {
      enter(Phase.STREAMING);
    }
  }

  @Override
  public long heldBytes(boolean isAnonymous) {
    return isAnonymous ? heldHead + parsedBytes(received) : 0;
  }

  @Override
  public boolean expire() {
    return (phase == Phase.HEAD && budget.isHeadOverdue(sinceMs))
        || (phase == Phase.BODY && budget.isBodyOverdue(sinceMs));
  }

  @Override
  public void closed() {
    release();
  }

  private void release() {
    heldHead = 0;
    whenReleased.run();
    whenReleased = () -> {};
  }
}
