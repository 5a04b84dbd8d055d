package io.quorate.system.bench.watch;

import static io.netty.handler.codec.http2.Http2CodecUtil.FRAME_HEADER_LENGTH;
import static io.netty.handler.codec.http2.Http2CodecUtil.SETTINGS_ENABLE_PUSH;
import static io.netty.handler.codec.http2.Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE;
import static io.netty.handler.codec.http2.Http2Flags.ACK;
import static io.netty.handler.codec.http2.Http2Flags.END_HEADERS;
import static io.netty.handler.codec.http2.Http2Flags.END_STREAM;
import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.PING;
import static io.netty.handler.codec.http2.Http2FrameTypes.SETTINGS;
import static io.netty.handler.codec.http2.Http2FrameTypes.WINDOW_UPDATE;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2CodecUtil;

/** Writes the HTTP/2 frames of a client (RFC 9113). */
final class Http2Frames {

  private Http2Frames() {}

  /** Writes the connection preface, with the settings and the initial window update. */
  static void preface(int windowBytes, ByteBuf out) {
    out.writeBytes(Http2CodecUtil.connectionPrefaceBuf());
    header(12, SETTINGS, 0, 0, out);
    out.writeShort(SETTINGS_ENABLE_PUSH).writeInt(0);
    out.writeShort(SETTINGS_INITIAL_WINDOW_SIZE).writeInt(windowBytes);
    windowUpdate(0, windowBytes, out);
  }

  /** Reserves space for a frame header; returns its offset. */
  static int begin(ByteBuf out) {
    int at = out.writerIndex();
    out.writeZero(FRAME_HEADER_LENGTH);
    return at;
  }

  /** Completes a HEADERS frame whose payload was written after {@link #begin}. */
  static void endHeaders(int at, int streamId, ByteBuf out) {
    patch(at, out.writerIndex() - at - FRAME_HEADER_LENGTH, HEADERS, END_HEADERS, streamId, out);
  }

  /** Completes a DATA frame that was started by {@link #begin}, and ends the stream. */
  static void endData(int at, int streamId, ByteBuf out) {
    patch(at, out.writerIndex() - at - FRAME_HEADER_LENGTH, DATA, END_STREAM, streamId, out);
  }

  /** Completes a DATA frame, and keeps the stream open. */
  static void keepData(int at, int streamId, ByteBuf out) {
    patch(at, out.writerIndex() - at - FRAME_HEADER_LENGTH, DATA, 0, streamId, out);
  }

  static void settingsAck(ByteBuf out) {
    header(0, SETTINGS, ACK, 0, out);
  }

  static void pingAck(long data, ByteBuf out) {
    header(8, PING, ACK, 0, out);
    out.writeLong(data);
  }

  static void windowUpdate(int streamId, int bytes, ByteBuf out) {
    header(4, WINDOW_UPDATE, 0, streamId, out);
    out.writeInt(bytes);
  }

  private static void header(int length, int type, int flags, int streamId, ByteBuf out) {
    out.writeMedium(length).writeByte(type).writeByte(flags).writeInt(streamId);
  }

  private static void patch(int at, int length, int type, int flags, int streamId, ByteBuf out) {
    out.setMedium(at, length).setByte(at + 3, type).setByte(at + 4, flags);
    out.setInt(at + 5, streamId);
  }
}
