package io.quorate.gateway.etcd.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.Unpooled;
import io.quorate.proto.rpc.GrpcRequests;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** gRPC's framing: each message follows its length, and the status comes in trailers. */
final class GrpcWire implements Wire {
  private static final int PREFIX_BYTES = GrpcRequests.PREFIX_BYTES;

  /** Above this, etcd's gRPC server rejects a message before etcd sees it. */
  private static final int MAX_MESSAGE_BYTES = MAX_REQUEST_BYTES + (512 << 10);

  private static final CharSequence OK = HttpHeaders.createOptimized("0");

  private final PendingBytes pending = new PendingBytes();
  private final @Nullable String encoding;
  private int maxInflatedBytes = MAX_REQUEST_BYTES;
  private int inflatedBytes;

  GrpcWire() {
    this(null);
  }

  /** Creates the framing of a call whose requests may be compressed. Responses never are. */
  GrpcWire(@Nullable String encoding) {
    this.encoding = encoding;
  }

  @Override
  public int inflatedBytes() {
    return inflatedBytes;
  }

  @Override
  public void append(Buffer bytes) {
    pending.append(bytes);
  }

  @Override
  public int pendingBytes() {
    return pending.size();
  }

  @Override
  @SuppressWarnings("unchecked") // A message's parser returns messages of its type.
  public <Q extends Message> @Nullable Q next(Q prototype, boolean hasEnded) {
    long length = pending.size() < PREFIX_BYTES ? 0 : length();
    if (pending.size() < PREFIX_BYTES + length) {
      if (hasEnded && pending.size() > 0) {
        throw malformed("the message is cut off");
      }
      return null;
    }
    if (length > MAX_REQUEST_BYTES) {
      throw EtcdError.TOO_LARGE.exception();
    }
    boolean isCompressed = pending.at(0) != 0;
    ByteString sent = pending.take(PREFIX_BYTES + (int) length).substring(PREFIX_BYTES);
    ByteString message = isCompressed ? inflate(sent) : sent;
    inflatedBytes = isCompressed ? message.size() : 0;
    CodedInputStream in = message.newCodedInput();
    in.enableAliasing(true);
    try {
      return (Q) DiscardUnknownFieldsParser.wrap(prototype.getParserForType()).parseFrom(in);
    } catch (InvalidProtocolBufferException e) {
      // Only transactions nest, and etcd counts each level as an operation.
      throw String.valueOf(e.getMessage()).contains("levels of nesting")
          ? EtcdError.TOO_MANY_OPERATIONS.exception()
          : malformed(String.valueOf(e.getMessage()));
    }
  }

  private ByteString inflate(ByteString compressed) {
    try (InputStream in = new GZIPInputStream(compressed.newInput())) {
      byte[] message = in.readNBytes(maxInflatedBytes + 1);
      if (message.length > maxInflatedBytes) {
        throw EtcdError.TOO_LARGE.exception();
      }
      return UnsafeByteOperations.unsafeWrap(message);
    } catch (IOException e) {
      throw malformed("the message is not valid gzip: " + e.getMessage());
    }
  }

  /** Lowers the size that a compressed message may have. */
  void limitInflation(int bytes) {
    maxInflatedBytes = bytes;
  }

  private long length() {
    if (pending.at(0) != 0 && !"gzip".equals(encoding)) {
      throw EtcdException.own(GrpcStatus.UNIMPLEMENTED, "the only supported compression is gzip");
    }
    long length = 0;
    for (int i = 1; i < PREFIX_BYTES; i++) {
      length = (length << Byte.SIZE) | Byte.toUnsignedLong(pending.at(i));
    }
    if (length > MAX_MESSAGE_BYTES) {
      throw new EtcdException(
          GrpcStatus.RESOURCE_EXHAUSTED,
          "grpc: received message larger than max (" + length + " vs. " + MAX_MESSAGE_BYTES + ")");
    }
    return length;
  }

  private static EtcdException malformed(String reason) {
    return new EtcdException(GrpcStatus.INTERNAL, "grpc: error unmarshalling request: " + reason);
  }

  @Override
  public void begin(HttpServerResponse response) {
    response.putHeader(HttpHeaders.CONTENT_TYPE, GrpcRequests.CONTENT_TYPE);
  }

  @Override
  public Buffer encode(Message message) {
    return BufferInternal.buffer(Unpooled.wrappedBuffer(firstPart(message, 0)));
  }

  @Override
  public Buffer encode(Message head, Buffer rest) {
    return BufferInternal.buffer(
        Unpooled.wrappedBuffer(
            Unpooled.wrappedBuffer(firstPart(head, rest.length())),
            ((BufferInternal) rest).getByteBuf()));
  }

  /** The start of a message, after which so many bytes of further fields follow. */
  static byte[] firstPart(Message head, int restBytes) {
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

  @Override
  public Future<Void> fail(HttpServerResponse response, EtcdException error) {
    MultiMap status = response.headWritten() ? response.trailers() : response.headers();
    if (!response.headWritten()) {
      begin(response);
    }
    status.set(GrpcRequests.STATUS, Integer.toString(error.status().code));
    status.set("grpc-message", percentEncoded(error.text()));
    return response.end();
  }

  /** Keeps spaces, as gRPC's own servers do: some clients compare the text without decoding it. */
  private static String percentEncoded(String text) {
    StringBuilder encoded = new StringBuilder(text.length());
    for (byte b : text.getBytes(UTF_8)) {
      if (b >= ' ' && b <= '~' && b != '%') {
        encoded.append((char) b);
      } else {
        encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
      }
    }
    return encoded.toString();
  }
}
