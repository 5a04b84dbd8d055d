package io.quorate.cli.bench.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.quorate.cli.bench.load.Link;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A TCP or TLS connection of the load generator. Writes are buffered until the next flush. A lost
 * connection fails its operations and is retried with exponential backoff. Runs on one event loop.
 */
public abstract class SocketLink implements Link {
  private static final int CONNECT_TIMEOUT_MS = 5_000;
  private static final long FIRST_PAUSE_MS = 50;
  private static final long MAX_PAUSE_MS = 2_000;

  protected final Owner owner;
  private final int capacity;
  private final EventLoop loop;
  protected final Server server;
  private final @Nullable SslContext tls;
  private @Nullable Channel channel;
  private boolean open;
  private boolean closed;
  private long pauseMs = FIRST_PAUSE_MS;

  protected SocketLink(EventLoop loop, Server server, Owner owner, int capacity) {
    this.loop = loop;
    this.server = server;
    this.owner = owner;
    this.capacity = capacity;
    this.tls = server.tls() ? server.sslContext() : null;
  }

  /** Called on a new connection, before anything is sent; {@link #opened} must follow. */
  protected void connected() {}

  /** Adds the decoder of inbound bytes to the pipeline. */
  protected abstract void addCodec(ChannelPipeline pipeline);

  /** Handles a message from the decoder, if the decoder emits any. */
  protected void received(Object message) throws IOException {}

  /** Called when the connection is lost: fails all operations with the error, and resets state. */
  protected abstract void lost(String error);

  /** Starts connecting. */
  public final void connect() {
    Bootstrap bootstrap =
        new Bootstrap()
            .group(loop)
            .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel made) {
                    if (tls != null) {
                      made.pipeline()
                          .addLast(tls.newHandler(made.alloc(), server.host(), server.port()));
                    }
                    addCodec(made.pipeline());
                    made.pipeline().addLast(new Inbound());
                  }
                });
    ChannelFuture _ =
        bootstrap
            .connect(server.host(), server.port())
            .addListener(result -> {
              if (!result.isSuccess()) {
                unreachable(result.cause());
              }
            });
  }

  private void unreachable(Throwable why) {
    String message = why.getMessage();
    owner.unreachable(
        this,
        new IOException(
            "can't connect to " + server + (message == null ? "" : ": " + message), why));
    connectLater();
  }

  private void connectLater() {
    if (!closed) {
      var _ = loop.schedule(this::connect, pauseMs, TimeUnit.MILLISECONDS);
      pauseMs = Math.min(MAX_PAUSE_MS, 2 * pauseMs);
    }
  }

  /** Marks the link as ready for operations. */
  protected final void opened() {
    open = true;
    pauseMs = FIRST_PAUSE_MS;
    owner.ready(this);
  }

  /** Drains the link: no new operation starts, and those in flight continue. */
  protected final void leave() {
    open = false;
  }

  @Override
  public final int capacity() {
    return capacity;
  }

  @Override
  public final boolean isOpen() {
    return open;
  }

  /** The current connection. */
  protected final Channel channel() {
    return Objects.requireNonNull(channel, "not connected");
  }

  @Override
  public void flush() {
    if (channel != null) {
      channel.flush();
    }
  }

  /** Whether an event belongs to the current connection; events of earlier ones are ignored. */
  @SuppressWarnings("ReferenceEquality") // Each connection has its own channel.
  protected final boolean isCurrent(ChannelHandlerContext context) {
    return context.channel() == channel;
  }

  /** Closes the connection as if it were lost, and reconnects. */
  protected final void drop(String error) {
    Channel current = channel;
    if (current == null) {
      return;
    }
    channel = null;
    open = false;
    var _ = current.close();
    if (!closed) {
      lost(error);
    }
    connectLater();
  }

  @Override
  public final void close() {
    loop.execute(() -> {
      closed = true;
      drop("closed");
    });
  }

  private final class Inbound extends ChannelInboundHandlerAdapter {
    @Override
    public void channelActive(ChannelHandlerContext context) {
      if (tls == null) {
        begin(context);
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslHandshakeCompletionEvent handshake) {
        if (handshake.isSuccess()) {
          begin(context);
        } else {
          unreachable(handshake.cause());
        }
      }
    }

    private void begin(ChannelHandlerContext context) {
      channel = context.channel();
      connected();
      flush();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      try {
        if (isCurrent(context)) {
          received(message);
        }
      } catch (IOException e) {
        drop("malformed_answer");
      } finally {
        ReferenceCountUtil.release(message);
      }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
      owner.idle();
      if (isCurrent(context)) {
        flush();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      if (isCurrent(context)) {
        drop("connection_lost");
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      // An I/O error; channelInactive follows and fails the operations in flight.
      var _ = context.close();
    }
  }
}
