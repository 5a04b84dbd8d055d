package io.quorate.cli.bench.grpc;

import static io.quorate.proto.rpc.GrpcRequests.PREFIX_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameReader;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;
import io.quorate.cli.bench.load.CallSlot;
import io.quorate.cli.bench.wire.Server;
import io.quorate.cli.bench.wire.SocketLink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A bounded number of concurrent unary and streaming gRPC calls on one HTTP/2 connection. It writes
 * frames itself and reads them with Netty's parser, since Netty's per-stream objects would cost
 * more than the call. Runs on one event loop.
 */
final class GrpcLink extends SocketLink {
  /** Fits the largest response, so that streams need no window updates. */
  private static final int WINDOW_BYTES = 16 << 20;

  private static final int LAST_STREAM_ID = Integer.MAX_VALUE - 2;

  private final int capacity;
  private final GrpcTarget target;
  private final Listener listener = new Listener();
  private final IntObjectHashMap<StreamCall> exchanges = new IntObjectHashMap<>();
  private Http2FrameReader reader = new DefaultHttp2FrameReader(false);
  private SendWindows windows = new SendWindows();

  /** Null until the server has sent its settings. */
  private @Nullable Http2HeadersEncoder encoder;

  /** Request headers by path. HPACK encodes a field in one byte once the server has seen it. */
  private final Map<String, Http2Headers> heads = new HashMap<>();

  private String authorization = "";
  private int nextStreamId = 1;
  private int unacknowledgedBytes;
  private boolean leaving;

  GrpcLink(EventLoop loop, Server server, Owner owner, GrpcTarget target, int capacity) {
    super(loop, server, owner);
    this.target = target;
    this.capacity = capacity;
  }

  @Override
  public int capacity() {
    return capacity;
  }

  @Override
  protected void connected() {
    reader = new DefaultHttp2FrameReader(false);
    windows = new SendWindows();
    encoder = null;
    nextStreamId = 1;
    unacknowledgedBytes = 0;
    leaving = false;
    Http2Frames.preface(WINDOW_BYTES, out());
  }

  @Override
  public void send(CallSlot call) {
    StreamCall exchange = new StreamCall(call, nextStreamId, windows.initial());
    nextStreamId += 2;
    exchanges.put(exchange.streamId, exchange);
    ByteBuf out = out();
    int headersAt = Http2Frames.begin(out);
    encodeHead(exchange.streamId, target.path(call.operation().kind()), out);
    Http2Frames.endHeaders(headersAt, exchange.streamId, out);
    int dataAt = Http2Frames.begin(out);
    out.writeZero(PREFIX_BYTES);
    int messageAt = out.writerIndex();
    target.encode(call.operation(), out);
    out.setInt(messageAt - 4, out.writerIndex() - messageAt);
    int bytes = out.writerIndex() - messageAt + PREFIX_BYTES;
    if (windows.takesWhole(exchange, bytes)) {
      Http2Frames.endData(dataAt, exchange.streamId, out);
    } else {
      exchange.unsent = out.copy(messageAt - PREFIX_BYTES, bytes);
      out.writerIndex(dataAt);
      windows.send(exchange, out);
    }
    if (nextStreamId >= LAST_STREAM_ID) {
      leaveWhenDone();
    }
  }

  private void encodeHead(int streamId, String path, ByteBuf out) {
    String current = target.authorization();
    if (!current.equals(authorization)) {
      heads.clear();
      authorization = current;
    }
    Http2Headers head = heads.computeIfAbsent(path, this::head);
    try {
      Objects.requireNonNull(encoder, "not open").encodeHeaders(streamId, head, out);
    } catch (Http2Exception e) {
      throw new IllegalStateException("headers that can't be encoded", e);
    }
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

  @Override
  protected void addCodec(ChannelPipeline pipeline) {
    pipeline.addLast(
        new ByteToMessageDecoder() {
          @Override
          protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused)
              throws Http2Exception {
            if (isCurrent(context)) {
              read(context, in);
            } else {
              in.skipBytes(in.readableBytes());
            }
          }
        });
  }

  private void read(ChannelHandlerContext context, ByteBuf in) throws Http2Exception {
    reader.readFrame(context, in, listener);
    if (unacknowledgedBytes > WINDOW_BYTES / 2) {
      Http2Frames.windowUpdate(0, unacknowledgedBytes, out());
      unacknowledgedBytes = 0;
    }
    if (leaving && exchanges.isEmpty()) {
      drop("connection_lost");
    }
  }

  private void leaveWhenDone() {
    leaving = true;
    leave();
  }

  private void answered(StreamCall exchange) {
    GrpcSummary answer = new GrpcSummary(exchange.trailers, exchange.messageBytes);
    finish(exchange, target.judge(exchange.call, answer));
  }

  private void finish(StreamCall exchange, @Nullable String error) {
    exchanges.remove(exchange.streamId);
    exchange.releaseUnsent();
    owner.ended(exchange.call, error);
  }

  @Override
  protected void lost(String error) {
    reader.close();
    if (encoder == null) {
      String message = server + " closed the connection before the HTTP/2 handshake";
      owner.unreachable(this, new IOException(message));
    }
    List<StreamCall> all = new ArrayList<>(exchanges.values());
    exchanges.clear();
    all.forEach(exchange -> finish(exchange, error));
  }

  @Override
  public void abandon(CallSlot call, String error) {
    for (StreamCall exchange : List.copyOf(exchanges.values())) {
      if (exchange.call == call) {
        Http2Frames.cancel(exchange.streamId, out());
        flush();
        finish(exchange, error);
      }
    }
  }

  /** Handles the frames from the server. */
  private final class Listener extends Http2FrameAdapter {
    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings)
        throws Http2Exception {
      Http2Frames.settingsAck(out());
      Integer window = settings.initialWindowSize();
      if (window != null) {
        windows.initialIs(window, exchanges.values(), out());
      }
      if (encoder != null) {
        return;
      }
      Long streams = settings.maxConcurrentStreams();
      if (streams != null && streams < capacity) {
        String limit = "%s takes %s calls at a time on a connection, not %s";
        owner.unreachable(
            GrpcLink.this, new IOException(limit.formatted(server, streams, capacity)));
        return;
      }
      DefaultHttp2HeadersEncoder made = new DefaultHttp2HeadersEncoder();
      Long tableBytes = settings.headerTableSize();
      if (tableBytes != null) {
        made.maxHeaderTableSize(Math.min(4_096, tableBytes));
      }
      encoder = made;
      opened();
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean last) {
      int bytes = data.readableBytes();
      unacknowledgedBytes += bytes + padding;
      StreamCall exchange = exchanges.get(streamId);
      if (exchange != null) {
        exchange.messageBytes += bytes;
        if (last) {
          answered(exchange);
        }
      }
      return bytes + padding;
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext context,
        int streamId,
        Http2Headers headers,
        int padding,
        boolean last) {
      StreamCall exchange = exchanges.get(streamId);
      if (exchange != null) {
        exchange.trailers = headers;
        if (last) {
          answered(exchange);
        }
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
      StreamCall exchange = exchanges.get(streamId);
      if (exchange != null) {
        finish(exchange, "stream_reset_" + errorCode);
      }
    }

    @Override
    public void onPingRead(ChannelHandlerContext context, long data) {
      Http2Frames.pingAck(data, out());
    }

    @Override
    public void onGoAwayRead(
        ChannelHandlerContext context, int lastStreamId, long errorCode, ByteBuf debug) {
      leaveWhenDone();
      for (StreamCall exchange : List.copyOf(exchanges.values())) {
        if (exchange.streamId > lastStreamId) {
          finish(exchange, "goaway_" + errorCode);
        }
      }
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext context, int streamId, int increment) {
      if (streamId == 0) {
        windows.connectionGrew(increment, out());
      } else {
        StreamCall exchange = exchanges.get(streamId);
        if (exchange != null) {
          windows.streamGrew(exchange, increment, out());
        }
      }
    }
  }
}
