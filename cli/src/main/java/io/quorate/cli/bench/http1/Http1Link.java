package io.quorate.cli.bench.http1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.quorate.cli.bench.load.CallSlot;
import io.quorate.cli.bench.wire.Server;
import io.quorate.cli.bench.wire.SocketLink;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** An HTTP/1.1 connection with one request in flight. Runs on one event loop. */
final class Http1Link extends SocketLink {
  private static final int BUFFER_BYTES = 2 << 10;

  private final HttpTarget target;
  private ResponseSummarizer reader = new ResponseSummarizer();
  private @Nullable CallSlot current;

  Http1Link(EventLoop loop, Server server, Owner owner, HttpTarget target) {
    super(loop, server, owner, 1);
    this.target = target;
  }

  @Override
  protected void connected() {
    reader = new ResponseSummarizer();
    opened();
  }

  @Override
  public void send(CallSlot call) {
    current = call;
    Channel channel = channel();
    ByteBuf request = channel.alloc().directBuffer(BUFFER_BYTES);
    target.encode(call.operation(), request);
    var _ = channel.write(request, channel.voidPromise());
  }

  @Override
  protected void addCodec(ChannelPipeline pipeline) {
    pipeline.addLast(new HttpResponseDecoder());
  }

  @Override
  protected void received(Object part) throws IOException {
    HttpSummary answer = reader.read((HttpObject) part);
    if (answer == null) {
      return;
    }
    CallSlot call = current;
    if (call == null) {
      throw new IOException("a response without a request");
    }
    current = null;
    if (reader.isClosing()) {
      // Drop the connection first, so that the owner starts no new request on it.
      drop("connection_lost");
    }
    owner.ended(call, target.judge(call.operation(), answer));
  }

  @Override
  protected void lost(String error) {
    CallSlot call = current;
    current = null;
    if (call != null) {
      owner.ended(call, error);
    }
  }

  @Override
  public void abandon(CallSlot call, String error) {
    if (call == current) {
      drop(error);
    }
  }
}
