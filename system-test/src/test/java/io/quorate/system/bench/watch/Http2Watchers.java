package io.quorate.system.bench.watch;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameReader;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Watches as streams that are spread over a few HTTP/2 connections. Windows are so large that no
 * stream has to widen its own before a run ends.
 */
final class Http2Watchers extends WatcherPool {
  private static final int WINDOW_BYTES = 1 << 30;

  private final URI url;
  private final WatchCall call;
  private final byte[] head;
  private final StampScanner scanner;
  private final Bootstrap bootstrap;
  private final List<Connection> connections = new ArrayList<>();

  Http2Watchers(
      EventLoop loop, URI url, WatchCall call, int count, int connections, Arrivals arrivals) {
    super(count);
    this.url = url;
    this.call = call;
    this.head = call.head(url.getAuthority());
    this.scanner = new StampScanner(count, arrivals);
    this.bootstrap = Sockets.on(loop);
    for (int i = 0; i < connections; i++) {
      this.connections.add(new Connection());
    }
  }

  @Override
  void start() {
    for (Connection connection : connections) {
      Sockets.connect(bootstrap, url, connection, this::keep, this::failed);
    }
    super.start();
  }

  @Override
  void open(int watcher) {
    connections.get(watcher % connections.size()).open(watcher);
  }

  private static final class Stream {
    final int watcher;
    boolean hasBegun;

    Stream(int watcher) {
      this.watcher = watcher;
    }
  }

  private final class Connection extends ByteToMessageDecoder {
    private final Http2FrameReader reader = new DefaultHttp2FrameReader();
    private final Listener listener = new Listener(this);
    private final Queue<Integer> waiting = new ArrayDeque<>();

    /** Stream 1 is the first, 3 the second, and so on. */
    private final List<Stream> streams = new ArrayList<>();

    private @Nullable ChannelHandlerContext context;
    private boolean settled;
    private int unacknowledgedBytes;

    @Override
    public void channelActive(ChannelHandlerContext active) {
      context = active;
      ByteBuf out = active.alloc().buffer();
      Http2Frames.preface(WINDOW_BYTES, out);
      var _ = active.writeAndFlush(out);
    }

    void open(int watcher) {
      ChannelHandlerContext channel = context;
      if (!settled || channel == null) {
        waiting.add(watcher);
        return;
      }
      streams.add(new Stream(watcher));
      int streamId = 2 * streams.size() - 1;
      ByteBuf out = channel.alloc().buffer();
      int headersAt = Http2Frames.begin(out);
      out.writeBytes(head);
      Http2Frames.endHeaders(headersAt, streamId, out);
      int dataAt = Http2Frames.begin(out);
      call.body().write(watcher, out);
      if (call.endsRequest()) {
        Http2Frames.endData(dataAt, streamId, out);
      } else {
        Http2Frames.keepData(dataAt, streamId, out);
      }
      var _ = channel.writeAndFlush(out);
    }

    private void settle() {
      write(Http2Frames::settingsAck);
      if (!settled) {
        settled = true;
        while (!waiting.isEmpty()) {
          open(waiting.remove());
        }
      }
    }

    private void write(java.util.function.Consumer<ByteBuf> frame) {
      ChannelHandlerContext channel = context;
      if (channel != null) {
        ByteBuf out = channel.alloc().buffer(64);
        frame.accept(out);
        var _ = channel.writeAndFlush(out);
      }
    }

    private void data(int streamId, ByteBuf data, int bytes) {
      Stream stream = streams.get(streamId / 2);
      if (!stream.hasBegun) {
        stream.hasBegun = true;
        opened();
      }
      scanner.scan(stream.watcher, data, data.readerIndex(), data.writerIndex(), System.nanoTime());
      unacknowledgedBytes += bytes;
      if (unacknowledgedBytes > WINDOW_BYTES / 2) {
        int read = unacknowledgedBytes;
        unacknowledgedBytes = 0;
        write(out -> Http2Frames.windowUpdate(0, read, out));
      }
    }

    @Override
    protected void decode(ChannelHandlerContext channel, ByteBuf in, List<Object> out)
        throws Http2Exception {
      reader.readFrame(channel, in, listener);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext channel) {
      reader.close();
      failed("a connection with watches has ended");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
      failed("a connection with watches was broken off: " + cause);
      var _ = channel.close();
    }
  }

  /** What the server sends. */
  private final class Listener extends Http2FrameAdapter {
    private final Connection connection;

    Listener(Connection connection) {
      this.connection = connection;
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) {
      connection.settle();
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean last) {
      int bytes = data.readableBytes() + padding;
      connection.data(streamId, data, bytes);
      return bytes;
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext context,
        int streamId,
        Http2Headers headers,
        int padding,
        boolean last) {
      if (last) {
        failed("a watch has ended: " + headers);
      }
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext context,
        int streamId,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean last) {
      onHeadersRead(context, streamId, headers, padding, last);
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext context, int streamId, long errorCode) {
      failed("a watch was reset: " + errorCode);
    }

    @Override
    public void onPingRead(ChannelHandlerContext context, long data) {
      connection.write(out -> Http2Frames.pingAck(data, out));
    }

    @Override
    public void onGoAwayRead(
        ChannelHandlerContext context, int lastStreamId, long errorCode, ByteBuf debug) {
      failed("the server goes away: " + errorCode);
    }
  }
}
