package io.quorate.gateway.data;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.gateway.grpc.GrpcWire;
import io.quorate.gateway.grpc.JsonMessages;
import io.quorate.gateway.problem.Problems;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.GrpcTrailers;
import io.quorate.proto.op.Limits;
import io.quorate.proto.vertx.VertxGrpc;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.grpc.common.CodecException;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.WireFormat;
import java.io.IOException;

/**
 * The gRPC messages of Quorate's API, in protobuf or JSON, with its limit and its errors. An error
 * has our code in the trailer {@code quorate-code}.
 */
final class QuorateWire extends GrpcWire {
  static final int MAX_MESSAGE_BYTES = Limits.MAX_REQUEST_BYTES + (64 << 10);

  private final boolean readsJson;
  private final int maxMessageBytes;

  /** Whether the response is one protobuf message, with no header but its media type. */
  private boolean isPlain;

  private boolean isSkipping;

  QuorateWire(boolean readsJson, boolean isUnary, int maxMessageBytes) {
    this.maxMessageBytes = maxMessageBytes;
    this.readsJson = readsJson;
    this.isPlain = isUnary;
  }

  /** Takes further messages without parsing them. */
  void skipContents() {
    isSkipping = true;
  }

  /** A message that arrives whole is handled at once, so small requests pass a full budget. */
  @Override
  public int chargeableBytes() {
    return incompleteBytes();
  }

  /** Ignores the compression flag: a call that names a compression is rejected by its headers. */
  @Override
  protected void checkPrefix(boolean isCompressed, long length) {
    if (length > maxMessageBytes) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.error("a message is too large");
    }
  }

  @Override
  @SuppressWarnings("unchecked") // A message's parser returns messages of its type.
  protected <Q extends Message> Q parse(Q prototype, ByteString sent, boolean isCompressed) {
    if (isSkipping) {
      return prototype;
    }
    try {
      return (Q)
          (readsJson
              ? JsonMessages.STRICT.read(sent, prototype)
              : prototype.getParserForType().parseFrom(sent));
    } catch (IOException e) {
      throw new CodecException(e);
    }
  }

  private boolean writesJson() {
    return readsJson && !isPlain;
  }

  @Override
  public void begin(HttpServerResponse response) {
    super.begin(response);
    if (writesJson()) {
      response.putHeader(HttpHeaders.CONTENT_TYPE, "application/grpc+json");
    }
    if (!isPlain) {
      response.putHeader("grpc-accept-encoding", "gzip");
    }
  }

  @Override
  public Buffer encode(Message message) {
    if (!writesJson()) {
      return super.encode(message);
    }
    Buffer json = GrpcMessageEncoder.encoder().encode(message, WireFormat.JSON).payload();
    return Buffer.buffer().appendByte((byte) 0).appendInt(json.length()).appendBuffer(json);
  }

  @Override
  public Buffer encode(Message head, Buffer rest) {
    return writesJson() ? encode(merged(head, rest)) : super.encode(head, rest);
  }

  @Override
  public Future<Void> fail(HttpServerResponse response, Throwable failure) {
    QuorateException error = Problems.errorOf(failure);
    isPlain = false;
    MultiMap trailers =
        putStatus(response, error.code().grpcStatus(), VertxGrpc.percentEncode(error.detail()));
    GrpcTrailers.put(trailers, error);
    return response.end();
  }
}
