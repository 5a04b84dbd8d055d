package io.quorate.system.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** An HTTP/2 connection that sends what no library would. For one thread. */
final class RawHttp2 implements AutoCloseable {
  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int RESET = 3;
  static final int PING = 6;
  private static final int ACKNOWLEDGED = 1;
  private static final int SETTINGS = 4;
  private static final int WINDOW_UPDATE = 8;
  private static final int CONTINUATION = 9;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final int MAX_FRAME_BYTES = 16 << 10;

  private final Socket socket;
  private int stream = -1;

  record Frame(int type, int stream, byte[] payload) {}

  RawHttp2(URI server) throws IOException {
    this(new Socket(server.getHost(), server.getPort()));
  }

  RawHttp2(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(UTF_8));
    write(SETTINGS, 0, 0, new byte[0]);
  }

  static Http2Headers post(String path, String type) {
    return new DefaultHttp2Headers(false)
        .method("POST")
        .scheme("http")
        .authority("127.0.0.1")
        .path(path)
        .add("content-type", type);
  }

  /** Encodes headers without the dynamic table, so that any connection can send them. */
  static byte[] block(Http2Headers headers) throws Http2Exception {
    ByteBuf block = Unpooled.buffer();
    try (var encoder =
        new DefaultHttp2HeadersEncoder(
            Http2HeadersEncoder.ALWAYS_SENSITIVE, true, 16, Integer.MAX_VALUE)) {
      encoder.encodeHeaders(1, headers, block);
    }
    return ByteBufUtil.getBytes(block);
  }

  /** Opens a stream, and leaves its request unfinished. */
  void open(byte[] block) throws IOException {
    stream += 2;
    for (int at = 0; at < block.length; at += MAX_FRAME_BYTES) {
      int end = Math.min(block.length, at + MAX_FRAME_BYTES);
      write(
          at == 0 ? HEADERS : CONTINUATION,
          end == block.length ? END_HEADERS : 0,
          stream,
          Arrays.copyOfRange(block, at, end));
    }
  }

  /** Sends a part of the last stream's body. */
  void send(byte[] data, boolean isLast) throws IOException {
    write(DATA, isLast ? END_STREAM : 0, stream, data);
  }

  /** Lets the server send so many more bytes on the last stream. */
  void grant(int bytes) throws IOException {
    byte[] increment = ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array();
    write(WINDOW_UPDATE, 0, 0, increment);
    write(WINDOW_UPDATE, 0, stream, increment);
  }

  static byte[] grpc(boolean isCompressed, byte[] message) {
    return ByteBuffer.allocate(5 + message.length)
        .put((byte) (isCompressed ? 1 : 0))
        .putInt(message.length)
        .put(message)
        .array();
  }

  private void write(int type, int flags, int id, byte[] payload) throws IOException {
    socket
        .getOutputStream()
        .write(
            ByteBuffer.allocate(9 + payload.length)
                .putInt((payload.length << 8) | type)
                .put((byte) flags)
                .putInt(id)
                .put(payload)
                .array());
  }

  /** Reads up to the next frame with data, or the next reset. */
  Frame next() throws IOException {
    return next(DATA, RESET);
  }

  /** Reads up to the next frame of either type, and acknowledges pings. */
  Frame next(int type, int otherType) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    while (true) {
      int lengthAndType = in.readInt();
      in.skipNBytes(1);
      Frame frame =
          new Frame(lengthAndType & 0xff, in.readInt(), in.readNBytes(lengthAndType >>> 8));
      if (frame.type() == PING) {
        write(PING, ACKNOWLEDGED, 0, frame.payload());
      }
      if (frame.type() == type || frame.type() == otherType) {
        return frame;
      }
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
