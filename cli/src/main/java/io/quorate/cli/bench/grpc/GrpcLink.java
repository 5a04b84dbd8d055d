package io.quorate.cli.bench.grpc;

import static io.quorate.runtime.grpc.GrpcRequests.PREFIX_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;
import io.quorate.cli.bench.load.CallSlot;
import io.quorate.cli.bench.wire.Server;
import io.quorate.cli.bench.wire.SocketLink;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A bounded number of concurrent unary and streaming gRPC calls on one HTTP/2 connection. It uses
 * Netty's connection handler directly, since a channel for each stream would cost more than the
 * call. Runs on one event loop.
 */
final class GrpcLink extends SocketLink {
  /** Fits the largest response, so that streams rarely need window updates. */
  private static final int WINDOW_BYTES = 16 << 20;

  private static final int LAST_STREAM_ID = Integer.MAX_VALUE - 2;

  private final GrpcTarget target;
  private final IntObjectHashMap<StreamCall> exchanges = new IntObjectHashMap<>();

  /** The context of the HTTP/2 handler. Null until the server has sent its settings. */
  private @Nullable ChannelHandlerContext codec;

  /** Request headers by path. HPACK encodes a field in one byte once the server has seen it. */
  private final Map<String, Http2Headers> heads = new HashMap<>();

  private String authorization = "";

  /** The state of one call, which ends when its stream is closed. */
  private static final class StreamCall {
    final CallSlot call;
    final Http2Stream stream;
    long messageBytes;

    /** The initial value remains if the handler closes the stream for a protocol error. */
    @Nullable String error = "malformed_answer";

    StreamCall(CallSlot call, Http2Stream stream) {
      this.call = call;
      this.stream = stream;
    }
  }

  GrpcLink(EventLoop loop, Server server, Owner owner, GrpcTarget target, int capacity) {
    super(loop, server, owner, capacity);
    this.target = target;
  }

  @Override
  protected void addCodec(ChannelPipeline pipeline) {
    Listener listener = new Listener();
    Http2ConnectionHandler handler =
        new Http2ConnectionHandlerBuilder()
            .server(false)
            .initialSettings(new Http2Settings().pushEnabled(false).initialWindowSize(WINDOW_BYTES))
            .validateHeaders(false)
            .decoupleCloseAndGoAway(true)
            .frameListener(listener)
            .build();
    handler.connection().addListener(listener);
    pipeline.addLast(handler);
  }

  @Override
  public void send(CallSlot call) {
    ChannelHandlerContext context = context();
    Http2ConnectionEncoder encoder = handler().encoder();
    int streamId = encoder.connection().local().incrementAndGetNextStreamId();
    Http2Headers head = cachedHead(target.path(call.operation().kind()));
    // A write fails only with its stream or its connection, and either of those ends the call.
    var _ = encoder.writeHeaders(context, streamId, head, 0, false, context.newPromise());
    exchanges.put(streamId, new StreamCall(call, encoder.connection().stream(streamId)));
    ByteBuf body = context.alloc().ioBuffer().writeZero(PREFIX_BYTES);
    target.encode(call.operation(), body);
    body.setInt(1, body.readableBytes() - PREFIX_BYTES);
    var _ = encoder.writeData(context, streamId, body, 0, true, context.newPromise());
    if (streamId >= LAST_STREAM_ID) {
      leave();
    }
  }

  private Http2Headers cachedHead(String path) {
    String current = target.authorization();
    if (!current.equals(authorization)) {
      heads.clear();
      authorization = current;
    }
    return heads.computeIfAbsent(path, this::head);
  }

  private Http2Headers head(String path) {
    Http2Headers head =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme(server.scheme())
            .authority(server.authority())
            .path(path)
            .add("te", "trailers")
            .add("content-type", "application/grpc");
    return authorization.isEmpty()
        ? head
        : head.add("authorization", AsciiString.of(authorization));
  }

  /** Sends the buffered frames, and replaces a connection that has been drained. */
  @Override
  public void flush() {
    super.flush();
    if (codec != null && !isOpen() && exchanges.isEmpty()) {
      drop("connection_lost");
    }
  }

  /** Records the outcome of a call whose response has ended. The handler then closes its stream. */
  private void answered(StreamCall exchange, @Nullable Http2Headers trailers) {
    exchange.error = target.judge(exchange.call, new GrpcSummary(trailers, exchange.messageBytes));
    if (exchange.stream.state().localSideOpen()) {
      cancel(exchange.stream);
    }
  }

  /** Resets a stream and closes it at once, which discards the unsent part of its request. */
  private void cancel(Http2Stream stream) {
    ChannelHandlerContext context = context();
    long code = Http2Error.CANCEL.code();
    var _ = handler().resetStream(context, stream.id(), code, context.newPromise());
    stream.close();
  }

  private ChannelHandlerContext context() {
    return Objects.requireNonNull(codec, "not open");
  }

  private Http2ConnectionHandler handler() {
    return (Http2ConnectionHandler) context().handler();
  }

  @Override
  protected void lost(String error) {
    if (codec == null) {
      String message = server + " closed the connection before the HTTP/2 handshake";
      owner.unreachable(this, new IOException(message));
    }
    codec = null;
    List<StreamCall> all = List.copyOf(exchanges.values());
    exchanges.clear();
    all.forEach(exchange -> owner.ended(exchange.call, error));
  }

  @Override
  public void abandon(CallSlot call, String error) {
    for (StreamCall exchange : List.copyOf(exchanges.values())) {
      if (exchange.call == call) {
        exchange.error = error;
        cancel(exchange.stream);
        flush();
      }
    }
  }

  /** Handles the frames from the server, and the end of streams. */
  private final class Listener extends Http2EventAdapter {
    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings)
        throws Http2Exception {
      Http2ConnectionHandler handler = (Http2ConnectionHandler) context.handler();
      // The link's capacity bounds the streams. If the server lowers its limit, it resets the rest.
      handler.connection().local().maxActiveStreams(Integer.MAX_VALUE);
      if (codec != null) {
        return;
      }
      Long streams = settings.maxConcurrentStreams();
      if (streams != null && streams < capacity()) {
        String limit = "%s takes %s calls at a time on a connection, not %s";
        owner.unreachable(
            GrpcLink.this, new IOException(limit.formatted(server, streams, capacity())));
        return;
      }
      Http2Stream connection = handler.connection().connectionStream();
      handler.decoder().flowController().incrementWindowSize(connection, WINDOW_BYTES);
      codec = context;
      opened();
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean last) {
      int bytes = data.readableBytes();
      StreamCall exchange = exchanges.get(streamId);
      if (exchange != null) {
        exchange.messageBytes += bytes;
        if (last) {
          answered(exchange, null);
        }
      }
      return bytes + padding;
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
      StreamCall exchange = exchanges.get(streamId);
      if (exchange != null && last) {
        answered(exchange, headers);
      }
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext context, int streamId, long errorCode) {
      StreamCall exchange = exchanges.get(streamId);
      if (exchange != null) {
        exchange.error = "stream_reset_" + errorCode;
      }
    }

    @Override
    public void onGoAwayRead(
        ChannelHandlerContext context, int lastStreamId, long errorCode, ByteBuf debug) {
      leave();
      for (StreamCall exchange : exchanges.values()) {
        if (exchange.stream.id() > lastStreamId) {
          exchange.error = "goaway_" + errorCode;
        }
      }
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
      StreamCall exchange = exchanges.remove(stream.id());
      if (exchange != null && isCurrent(context())) {
        owner.ended(exchange.call, exchange.error);
      }
    }
  }
}
