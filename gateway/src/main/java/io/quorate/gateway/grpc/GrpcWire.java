package io.quorate.gateway.grpc;

import static io.quorate.runtime.grpc.GrpcRequests.PREFIX_BYTES;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.netty.buffer.Unpooled;
import io.quorate.proto.grpc.GrpcTrailers;
import io.quorate.proto.vertx.NettyBuffers;
import io.quorate.runtime.grpc.GrpcRequests;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** gRPC's framing: each message follows its length, and the status comes in trailers. */
public abstract class GrpcWire extends Wire {
  private static final CharSequence OK = HttpHeaders.createOptimized("0");

  /** The assumed ratio of a compressed message, whose size is unknown until it is inflated. */
  private static final int INFLATION = 32;

  /** Throws if the API does not accept the message that a prefix announces. */
  protected abstract void checkPrefix(boolean isCompressed, long length);

  /** Parses a complete message, whose bytes are never overwritten. */
  protected abstract <Q extends Message> Q parse(
      Q prototype, ByteString sent, boolean isCompressed);

  /** The pending bytes that follow the last complete message. */
  protected int incompleteBytes() {
    int at = 0;
    while (isComplete(at)) {
      at += PREFIX_BYTES + (int) length(at);
    }
    return pending.size() - at;
  }

  @Override
  public <Q extends Message> @Nullable Q next(Q prototype, boolean hasEnded) {
    if (pending.size() < PREFIX_BYTES) {
      return null;
    }
    boolean isCompressed = pending.at(0) != 0;
    long length = length(0);
    checkPrefix(isCompressed, length);
    if (!isComplete(0)) {
      return null;
    }
    ByteString sent = pending.take(PREFIX_BYTES + (int) length).substring(PREFIX_BYTES);
    return parse(prototype, sent, isCompressed);
  }

  @Override
  public long nextBytes() {
    return isComplete(0) ? length(0) * (pending.at(0) == 0 ? 1 : INFLATION) : 0;
  }

  private boolean isComplete(int at) {
    int payloadBytes = pending.size() - at - PREFIX_BYTES;
    return payloadBytes >= 0 && payloadBytes >= length(at);
  }

  private long length(int at) {
    long length = 0;
    for (int i = 1; i < PREFIX_BYTES; i++) {
      length = (length << Byte.SIZE) | Byte.toUnsignedLong(pending.at(at + i));
    }
    return length;
  }

  @Override
  public void begin(HttpServerResponse response) {
    response.putHeader(HttpHeaders.CONTENT_TYPE, GrpcRequests.CONTENT_TYPE);
  }

  @Override
  public Buffer encode(Message message) {
    return NettyBuffers.wrap(Unpooled.wrappedBuffer(firstPart(message, 0)));
  }

  @Override
  public Buffer encode(Message head, Buffer rest) {
    return NettyBuffers.wrap(
        Unpooled.wrappedBuffer(
            Unpooled.wrappedBuffer(firstPart(head, rest.length())), NettyBuffers.unwrap(rest)));
  }

  /** The start of a message, after which so many bytes of further fields follow. */
  public static byte[] firstPart(Message head, int restBytes) {
    int length = head.getSerializedSize();
    byte[] frame = ByteBuffer.allocate(PREFIX_BYTES + length).putInt(1, length + restBytes).array();
    try {
      head.writeTo(CodedOutputStream.newInstance(frame, PREFIX_BYTES, length));
    } catch (IOException e) {
      throw new UncheckedIOException("a message is longer than its size", e);
    }
    return frame;
  }

  @Override
  public Future<Void> end(HttpServerResponse response, Buffer last) {
    return response.putTrailer(GrpcRequests.STATUS, OK).end(last);
  }

  /**
   * Sets the status of a failed call. A response that has not begun has it in its headers.
   *
   * @param message percent-encoded
   * @return the trailers or headers that have the status
   */
  protected MultiMap putStatus(HttpServerResponse response, int status, String message) {
    if (!response.headWritten()) {
      begin(response);
    }
    return (response.headWritten() ? response.trailers() : response.headers())
        .set(GrpcRequests.STATUS, Integer.toString(status))
        .set(GrpcTrailers.MESSAGE, message);
  }
}
