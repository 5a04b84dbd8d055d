package io.quorate.system.bench.watch;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.quorate.cli.bench.grpc.ProtoFields;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * How a watch is asked for by HTTP/2.
 *
 * @param method and all that stands in the head of each request
 * @param body writes what a watcher's request has besides
 * @param endsRequest false where more could follow, as with etcd, and its end would end the watch
 */
record WatchCall(
    String method, String path, Map<String, String> fields, Body body, boolean endsRequest) {
  private static final int QUORATE_KEY = 1;
  private static final int QUORATE_PREFIX = 2;
  private static final int ETCD_CREATE = 1;
  private static final int ETCD_KEY = 1;
  private static final int ETCD_END = 2;

  /** Of a request. */
  interface Body {
    void write(int watcher, ByteBuf out);
  }

  /** All of a prefix as server-sent events. */
  static WatchCall events(String authorization, String prefix) {
    return new WatchCall(
        "GET",
        "/v1/watch?prefix=" + prefix,
        Map.of("authorization", authorization),
        (watcher, out) -> {},
        true);
  }

  /** All of a prefix, of Quorate's {@code watch.proto}. */
  static WatchCall quoratePrefix(String authorization, IntFunction<String> prefixes) {
    return quorate(authorization, QUORATE_PREFIX, prefixes);
  }

  /** A key each. */
  static WatchCall quorateKey(String authorization, IntFunction<String> keys) {
    return quorate(authorization, QUORATE_KEY, keys);
  }

  private static WatchCall quorate(String authorization, int field, IntFunction<String> names) {
    return grpc(
        "/quorate.v1.Watch/Watch",
        Map.of("authorization", authorization),
        (watcher, out) -> text(field, names.apply(watcher), out),
        true);
  }

  /** The same of etcd's {@code rpc.proto}: a request to create a watch. */
  static WatchCall etcdPrefix(String prefix) {
    String end =
        prefix.substring(0, prefix.length() - 1) + (char) (prefix.charAt(prefix.length() - 1) + 1);
    return grpc(
        "/etcdserverpb.Watch/Watch",
        Map.of(),
        (watcher, out) -> {
          ByteBuf create = Unpooled.buffer();
          text(ETCD_KEY, prefix, create);
          text(ETCD_END, end, create);
          ProtoFields.bytes(ETCD_CREATE, create.readableBytes(), out);
          out.writeBytes(create);
        },
        false);
  }

  private static WatchCall grpc(
      String path, Map<String, String> fields, Body message, boolean endsRequest) {
    Map<String, String> all = new HashMap<>(fields);
    all.put("te", "trailers");
    all.put("content-type", "application/grpc");
    return new WatchCall(
        "POST",
        path,
        Map.copyOf(all),
        (watcher, out) -> {
          out.writeByte(0);
          int lengthAt = out.writerIndex();
          out.writeInt(0);
          message.write(watcher, out);
          out.setInt(lengthAt, out.writerIndex() - lengthAt - 4);
        },
        endsRequest);
  }

  private static void text(int field, String text, ByteBuf out) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    ProtoFields.bytes(field, bytes.length, out);
    out.writeBytes(bytes);
  }

  /** The header block, the same on every connection: it refers to none of the fields before it. */
  byte[] head(String authority) {
    Http2Headers headers =
        new DefaultHttp2Headers().method(method).scheme("http").authority(authority).path(path);
    fields.forEach(headers::set);
    ByteBuf block = Unpooled.buffer();
    try {
      new DefaultHttp2HeadersEncoder(Http2HeadersEncoder.ALWAYS_SENSITIVE)
          .encodeHeaders(1, headers, block);
    } catch (Http2Exception e) {
      throw new IllegalStateException("a head can not be encoded", e);
    }
    return ByteBufUtil.getBytes(block);
  }
}
