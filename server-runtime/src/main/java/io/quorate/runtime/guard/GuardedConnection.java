package io.quorate.runtime.guard;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.quorate.proto.vertx.NettyChannels;
import io.quorate.proto.vertx.StreamQueues;
import io.quorate.proto.vertx.VertxContexts;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a {@link PortGuard}. It is the first handler of its channel. On its event loop
 * only.
 */
public final class GuardedConnection extends ChannelInboundHandlerAdapter {
  static final AttributeKey<GuardedConnection> KEY = AttributeKey.valueOf("quorate.guard");

  /** The memory of a request, besides its head. */
  private static final int REQUEST_BYTES = 2 << 10;

  /**
   * A handshake that takes longer on an event loop with time for its timers waits for its client,
   * and must not hold up the others.
   */
  private static final int HANDSHAKE_TURN_MS = 5;

  private static final int HEADER_BYTES = 48;
  private static final int MAX_DEFERRED_BYTES = 32 << 10;

  /** More than any route takes. */
  private static final int MAX_UPGRADE_BYTES = 16 << 20;

  /**
   * The handler that is in the pipeline while a plaintext connection may still upgrade to HTTP/2.
   */
  static final String UPGRADE = "h2c";

  private final Channel channel;
  private final AnonymousBudget budget;
  private final Deque<ByteBuf> deferred = new ArrayDeque<>(0);
  private TrackedRequests requests;

  /** The request whose handler is running, until it is authenticated. */
  private @Nullable HttpServerRequest dispatched;

  private @Nullable Runnable whenAdmitted;
  private boolean isAnonymous = true;
  private boolean isClosed;
  private int lastRead;
  private long chargedBytes;
  private long closingBytes;

  private GuardedConnection(Channel channel, AnonymousBudget budget, Runnable whenAdmitted) {
    this.whenAdmitted = whenAdmitted;
    this.channel = channel;
    this.budget = budget;
    this.requests = new Handshake(budget, () -> channel.pipeline().get(SslHandler.class) != null);
  }

  /**
   * Guards a channel as soon as it has an event loop.
   *
   * @param whenAdmitted runs when another connection may begin its handshake
   */
  static void install(
      Channel accepted, Function<EventLoop, AnonymousBudget> budgets, Runnable whenAdmitted) {
    accepted
        .pipeline()
        .addFirst(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                GuardedConnection guard =
                    new GuardedConnection(
                        channel, budgets.apply(channel.eventLoop()), whenAdmitted);
                channel.attr(KEY).set(guard);
                channel.pipeline().addFirst(guard);
                guard.budget.add(guard);
                var _ = channel.closeFuture().addListener(closed -> guard.closing());
              }
            });
  }

  public static GuardedConnection of(HttpConnection connection) {
    return NettyChannels.of(connection).attr(KEY).get();
  }

  /** The size of a request's URI and headers in memory. */
  public static long headBytes(HttpServerRequest request) {
    long bytes = request.uri() == null ? 0 : request.uri().length();
    if (request.version() == HttpVersion.HTTP_2) {
      // Vert.x takes the pseudo-headers out of the headers.
      bytes +=
          request.method().name().length()
              + String.valueOf(request.scheme()).length()
              + (request.authority() == null ? 0 : request.authority().host().length());
    }
    for (Map.Entry<String, String> header : request.headers()) {
      bytes += HEADER_BYTES + header.getKey().length() + header.getValue().length();
    }
    return bytes;
  }

  /** A head is kept as bytes and as text. */
  static long heldBytes(HttpServerRequest request) {
    return REQUEST_BYTES + 2 * headBytes(request);
  }

  /**
   * Tracks requests in the protocol of Vert.x's handler. Returns whether the connection is still
   * open.
   */
  boolean established(ChannelHandlerContext handler) {
    admitNext();
    if (isClosed) {
      return false;
    }
    if (handler.handler() instanceof Http2ConnectionHandler http2) {
      DroppedHeaders.install(http2);
      Http2Requests streams = new Http2Requests(budget, handler);
      http2.connection().addListener(streams);
      requests = streams;
    } else {
      Http1Requests sequence = new Http1Requests(budget, channel.pipeline().get(UPGRADE) != null);
      channel
          .pipeline()
          .addAfter(channel.pipeline().context(HttpRequestDecoder.class).name(), null, sequence);
      requests = sequence;
    }
    requests.received(lastRead);
    return true;
  }

  void dispatch(HttpServerRequest request, Handler<HttpServerRequest> handler) {
    StreamQueues.shrink(request);
    requests.dispatching();
    dispatched = request;
    try {
      if (!isClosed) {
        handler.handle(request);
      }
    } finally {
      if (dispatched != null) {
        dispatched = null;
        requests.hold(request);
        settle();
      }
    }
  }

  /** Takes the request whose handler is running out of the budget, because its caller is known. */
  public void authenticated() {
    authenticated(requireNonNull(dispatched), () -> {});
  }

  /**
   * Takes a request out of the budget, because its caller is known. The connection is not evicted
   * from now on.
   *
   * @param whenReleased runs once, when the connection no longer holds the request
   */
  public void authenticated(HttpServerRequest request, Runnable whenReleased) {
    if (dispatched != null && dispatched.streamId() == request.streamId()) {
      dispatched = null;
    }
    if (isClosed) {
      whenReleased.run();
      return;
    }
    identified();
    requests.authenticated(request, whenReleased);
  }

  /** Notes that the client is known, for example by its certificate, so that it is not evicted. */
  public void identified() {
    if (isAnonymous && !isClosed) {
      isAnonymous = false;
      budget.authenticated(this);
    }
  }

  /** Whether the connection has had no authenticated request, and is not identified otherwise. */
  public boolean isAnonymous() {
    return isAnonymous;
  }

  /**
   * Runs a task once, when a response has ended or its client has left. It takes the response's end
   * handler, which Vert.x calls only in the first case. Call it from the request's handler.
   */
  public void whenOver(HttpServerRequest request, Runnable task) {
    ResponseEnd end = new ResponseEnd(VertxContexts.of(request), task);
    request.response().endHandler(end);
    requests.reportClose(request, end);
  }

  /** Lets an authenticated request send messages for any time. */
  public void allowStreaming(HttpServerRequest request) {
    requests.allowStreaming(request);
  }

  /**
   * Whether pausing a request stops its client. The body of an upgrade to HTTP/2 has no flow
   * control.
   */
  public boolean hasBackpressure() {
    return !(requests instanceof Http2Requests streams && streams.upgradeBytes() > 0);
  }

  /** Drops what a client has not read of a response, which Vert.x can't once that has ended. */
  public void breakOff(HttpServerRequest request) {
    if (requests instanceof Http2Requests streams) {
      streams.reset(Math.toIntExact(request.streamId()));
    } else {
      close();
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    if (channel.pipeline().get(SslHandler.class) == null) {
      admitNext();
    } else {
      var _ =
          context.executor().schedule(this::admitNext, HANDSHAKE_TURN_MS, TimeUnit.MILLISECONDS);
    }
    context.fireChannelActive();
  }

  private void admitNext() {
    Runnable next = whenAdmitted;
    whenAdmitted = null;
    if (next != null) {
      next.run();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (deferred.isEmpty() && !(isAnonymous && budget.isCongested())) {
      parse(context, bytes);
      return;
    }
    // The event loop reads all ready sockets before it runs the tasks that free closed connections.
    deferred.add(bytes);
    if (isAnonymous
        && deferred.stream().mapToLong(ByteBuf::readableBytes).sum() > MAX_DEFERRED_BYTES) {
      close();
    } else if (deferred.size() == 1) {
      context.executor().execute(() -> parseDeferred(context));
    }
  }

  private void parseDeferred(ChannelHandlerContext context) {
    if (!isClosed && budget.isCongested()) {
      context.executor().execute(() -> parseDeferred(context));
      return;
    }
    while (!deferred.isEmpty()) {
      parse(context, deferred.remove());
    }
    context.fireChannelReadComplete();
  }

  private void parse(ChannelHandlerContext context, ByteBuf bytes) {
    if (isClosed) {
      bytes.release();
      return;
    }
    lastRead = bytes.readableBytes();
    requests.received(lastRead);
    context.fireChannelRead(bytes);
    if (requests instanceof Http2Requests streams && streams.upgradeBytes() > MAX_UPGRADE_BYTES) {
      close();
    }
    if (isAnonymous && !isClosed) {
      budget.active(this);
    }
    settle();
  }

  /** Reports to the budget what the connection holds now. */
  private void settle() {
    long bytes = requests.heldBytes(isAnonymous);
    if (isClosed) {
      if (channel.pipeline().context(this) != null) {
        budget.closing(bytes - closingBytes);
        closingBytes = bytes;
      }
      return;
    }
    // Netty reports an unlimited backlog for a channel that is being closed.
    bytes +=
        isAnonymous && channel.bytesBeforeWritable() != Long.MAX_VALUE
            ? channel.bytesBeforeWritable()
            : 0;
    if (bytes != chargedBytes) {
      chargedBytes = bytes;
      budget.charge(this, bytes);
    }
  }

  void tick() {
    if (isClosed) {
      return;
    }
    if (requests.expire()) {
      close();
    } else {
      settle();
    }
  }

  void evict() {
    chargedBytes = 0;
    if (isAnonymous) {
      close();
    } else {
      requests.evict();
    }
  }

  /** Closes the socket at once. The other handlers would first wait for their writes. */
  private void close() {
    if (!isClosed) {
      closing();
      var _ = channel.pipeline().context(this).close();
    }
  }

  private void closing() {
    isClosed = true;
    budget.remove(this);
    admitNext();
    while (!deferred.isEmpty()) {
      deferred.remove().release();
    }
    requests.closed();
    settle();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    budget.closing(-closingBytes);
    closingBytes = 0;
  }

  String address() {
    return String.valueOf(channel.remoteAddress());
  }
}
