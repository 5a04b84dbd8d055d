package io.quorate.runtime.guard;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guards ports that share a connection limit and a budget for unauthenticated callers. A request
 * counts against that budget until its handler calls {@link GuardedConnection#authenticated}.
 * Thread-safe.
 */
public final class PortGuard {
  private static final Logger log = LoggerFactory.getLogger(PortGuard.class);
  private static final String ACCEPTOR = "guard";
  private static final int IPV6_NETWORK_BYTES = 8;
  private static final long WARN_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** So many of the JDK's handshakes take a quarter of a second in a JVM that has just started. */
  private static final int HANDSHAKES_PER_LOOP = 16;

  /** At the limit, new clients must still get the chance to replace unauthenticated ones. */
  private static final int LEAST_WAITING = 256;

  /**
   * The limits of the ports.
   *
   * @param connections over all event loops
   * @param anonymousConnections of these, the ones that have sent bytes but no authenticated
   *     request yet, for each event loop
   * @param anonymousBytes what unauthenticated requests may hold, for each event loop
   * @param headTimeoutMs for the handshakes and each request head of HTTP/1
   * @param bodyTimeoutMs for the rest of a request
   */
  public record Bounds(
      int connections,
      int anonymousConnections,
      long anonymousBytes,
      long headTimeoutMs,
      long bodyTimeoutMs) {
    /** More than one HTTP/2 connection can send while its caller is looked up. */
    private static final long ANONYMOUS_BYTES = 12 << 20;

    private static final long HEAD_TIMEOUT_MS = 15_000;
    private static final int LEAST_ANONYMOUS_CONNECTIONS = 256;

    /** For a port with metrics and health probes, where nobody signs in. */
    public static final Bounds OPERATORS =
        new Bounds(256, 256, ANONYMOUS_BYTES, HEAD_TIMEOUT_MS, HEAD_TIMEOUT_MS);

    /** The usual bounds, which leave a quarter of the connections to unauthenticated callers. */
    public static Bounds of(int connections, int eventLoops, long bodyTimeoutMs) {
      return new Bounds(
          connections,
          Math.max(LEAST_ANONYMOUS_CONNECTIONS, connections / 4 / eventLoops),
          ANONYMOUS_BYTES,
          HEAD_TIMEOUT_MS,
          bodyTimeoutMs);
    }
  }

  private volatile Bounds bounds;
  private final AtomicInteger open = new AtomicInteger();
  private final Map<EventLoop, AnonymousBudget> budgets = new ConcurrentHashMap<>();

  private final AcceptQueue<Accepted> queue =
      new AcceptQueue<>(
          () -> HANDSHAKES_PER_LOOP * Math.max(1, budgets.size()),
          () -> Math.max(LEAST_WAITING, bounds.connections() - open.get()),
          System::nanoTime);
  private final AtomicLong rejected = new AtomicLong();
  private final AtomicLong nextWarningNanos = new AtomicLong(System.nanoTime());
  private final Supplier<String> remedy;

  /** Creates the guard of ports with a fixed limit. */
  public PortGuard(Bounds bounds) {
    this(bounds, () -> "reuse connections");
  }

  /**
   * Creates a guard.
   *
   * @param remedy tells operators what to do when the connections have reached their limit
   */
  public PortGuard(Bounds bounds, Supplier<String> remedy) {
    this.bounds = bounds;
    this.remedy = remedy;
  }

  /** The number of accepted connections that wait for their handshake to begin. */
  public int waiting() {
    return queue.waiting();
  }

  /** Counts the connections that were closed because they did not fit, or had waited too long. */
  public long rejected() {
    return rejected.get();
  }

  private void countRejection() {
    long count = rejected.incrementAndGet();
    long nowNanos = System.nanoTime();
    long dueNanos = nextWarningNanos.get();
    if (nowNanos - dueNanos >= 0
        && nextWarningNanos.compareAndSet(dueNanos, nowNanos + WARN_EVERY_NANOS)) {
      log.warn(
          "rejecting new connections: {} open={} limit={} rejected={}",
          open.get() + waiting() >= bounds.connections()
              ? "the limit is reached; " + remedy.get()
              : "they arrive faster than their handshakes finish",
          Math.min(open.get(), bounds.connections()),
          bounds.connections(),
          count);
    }
  }

  /** Applies other bounds. A lower limit closes no authenticated connection. */
  public void limitTo(Bounds other) {
    bounds = other;
  }

  /** The number of open connections. */
  public int connections() {
    return open.get();
  }

  /** Sets the handlers of a server, and binds its port. */
  public Future<HttpServer> listen(
      HttpServer server, Handler<HttpConnection> connections, Handler<HttpServerRequest> requests) {
    return server
        .connectionHandler(connection -> {
          if (attach(connection)) {
            connections.handle(connection);
          }
        })
        .requestHandler(
            request -> GuardedConnection.of(request.connection()).dispatch(request, requests))
        .listen()
        .compose(bound -> {
          // Netty activates a handler that another thread adds only later.
          Channel listening = NettyChannels.listening(bound);
          return Future.fromCompletionStage(
                  CompletableFuture.runAsync(() -> guardAccepted(listening), listening.eventLoop()),
                  Vertx.currentContext())
              .map(bound);
        });
  }

  /** Reports an I/O error while binding an address as a failure of the setting {@code key}. */
  public static <T> Future<T> notBound(String key, HostPort address, Throwable error) {
    return Future.failedFuture(
        error instanceof IOException
            ? ConfigException.unavailable(
                key + ": can't listen on " + address + ": " + error.getMessage(), error)
            : error);
  }

  /** Returns whether the connection is still open. */
  private boolean attach(HttpConnection connection) {
    Channel channel = NettyChannels.of(connection);
    if (!channel.hasAttr(GuardedConnection.KEY)) {
      // It was accepted in the moment before the listening channel was guarded.
      GuardedConnection.install(channel, this::budget, () -> {});
    }
    return channel
        .attr(GuardedConnection.KEY)
        .get()
        .established(NettyChannels.handlerContext(connection));
  }

  private AnonymousBudget budget(EventLoop loop) {
    return budgets.computeIfAbsent(
        loop, first -> new AnonymousBudget(() -> bounds, open, this::countRejection, first));
  }

  /**
   * The servers of all event loops share one listening channel. This runs on its own event loop.
   */
  private void guardAccepted(Channel listening) {
    if (listening.pipeline().get(ACCEPTOR) == null) {
      listening
          .pipeline()
          .addFirst(
              ACCEPTOR,
              new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext context, Object accepted) {
                  queue.add(
                      new Accepted(context, (Channel) accepted),
                      TimeUnit.MILLISECONDS.toNanos(bounds.headTimeoutMs()));
                }

                @Override
                @SuppressWarnings("ReferenceEquality") // Each acceptor has its own context.
                public void channelInactive(ChannelHandlerContext context) {
                  queue.rejectIf(waiting -> waiting.acceptor == context);
                  context.fireChannelInactive();
                }
              });
    }
  }

  /** A connection that is not yet registered with an event loop. */
  private final class Accepted implements AcceptQueue.Accepted {
    private final ChannelHandlerContext acceptor;
    private final Channel channel;
    private final AtomicBoolean isFinished = new AtomicBoolean();

    Accepted(ChannelHandlerContext acceptor, Channel channel) {
      this.acceptor = acceptor;
      this.channel = channel;
    }

    /** The port counts too, so that operators behind a crowd's load balancer don't wait for it. */
    @Override
    public Object source() {
      return channel.remoteAddress() instanceof InetSocketAddress client
          ? List.of(acceptor, network(client.getAddress().getAddress()))
          : acceptor;
    }

    /** One machine can have all addresses of an IPv6 network. */
    private static ByteBuffer network(byte[] address) {
      return ByteBuffer.wrap(address, 0, Math.min(address.length, IPV6_NETWORK_BYTES));
    }

    @Override
    public void start() {
      try {
        acceptor.executor().execute(this::register);
      } catch (RejectedExecutionException stopped) {
        reject();
      }
    }

    private void register() {
      if (acceptor.channel().isOpen()) {
        GuardedConnection.install(channel, PortGuard.this::budget, this::finish);
        acceptor.fireChannelRead(channel);
        var _ = acceptor.executor().schedule(this::checkRegistered, 1, TimeUnit.SECONDS);
      } else {
        reject();
        finish();
      }
    }

    /** Netty closes a channel that it can't register without telling any of its handlers. */
    private void checkRegistered() {
      if (!channel.isOpen()) {
        finish();
      }
    }

    private void finish() {
      if (!isFinished.getAndSet(true)) {
        queue.finished();
      }
    }

    @Override
    public void reject() {
      channel.unsafe().closeForcibly();
      if (acceptor.channel().isOpen()) {
        countRejection();
      }
    }
  }
}
