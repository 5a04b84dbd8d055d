package io.quorate.runtime.discovery;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.dns.DefaultDnsQuery;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsSection;
import io.netty.handler.codec.dns.TcpDnsQueryEncoder;
import io.netty.handler.codec.dns.TcpDnsResponseDecoder;
import io.quorate.proto.config.HostPort;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One DNS query over TCP, which the resolvers of Vert.x and Netty use only after a UDP answer that
 * is marked as truncated. Runs on an event loop.
 *
 * @param decoder reads the data of one record
 */
record TcpDnsQuery<T>(String name, DnsRecordType type, Function<ByteBuf, T> decoder) {
  private static final int CONNECT_TIMEOUT_MS = 2_000;
  private static final int RESPONSE_TIMEOUT_MS = 5_000;

  /** Returns the records of the type; none if the server responds with an error. */
  Future<List<T>> send(Vertx vertx, HostPort server) {
    NetClient client =
        vertx.createNetClient(new NetClientOptions().setConnectTimeout(CONNECT_TIMEOUT_MS));
    return client.connect(server.socketAddress()).compose(this::exchange).eventually(client::close);
  }

  private Future<List<T>> exchange(NetSocket socket) {
    EmbeddedChannel codec =
        new EmbeddedChannel(new TcpDnsQueryEncoder(), new TcpDnsResponseDecoder());
    Promise<List<T>> records = Promise.promise();
    socket.exceptionHandler(records::tryFail);
    socket.closeHandler(closed -> records.tryFail("the server has closed the connection"));
    socket.handler(bytes -> {
      try {
        if (codec.writeInbound(Unpooled.wrappedBuffer(bytes.getBytes()))) {
          records.tryComplete(decode(codec.readInbound()));
        }
      } catch (RuntimeException malformed) {
        records.tryFail(malformed);
      }
    });
    return socket
        .write(encode(codec))
        .compose(written -> records.future())
        .timeout(RESPONSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
        .onComplete(ended -> codec.finishAndReleaseAll());
  }

  private Buffer encode(EmbeddedChannel codec) {
    codec.writeOutbound(
        new DefaultDnsQuery(1)
            .setRecursionDesired(true)
            .setRecord(DnsSection.QUESTION, new DefaultDnsQuestion(name, type)));
    ByteBuf query = codec.readOutbound();
    Buffer bytes = Buffer.buffer(ByteBufUtil.getBytes(query));
    query.release();
    return bytes;
  }

  private List<T> decode(DnsResponse response) {
    try {
      List<T> records = new ArrayList<>();
      for (int i = 0; i < response.count(DnsSection.ANSWER); i++) {
        if (response.recordAt(DnsSection.ANSWER, i) instanceof DnsRawRecord record
            && record.type().equals(type)) {
          records.add(decoder.apply(record.content()));
        }
      }
      return records;
    } finally {
      response.release();
    }
  }
}
