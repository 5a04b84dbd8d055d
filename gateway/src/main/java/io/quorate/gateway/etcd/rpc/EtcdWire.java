package io.quorate.gateway.etcd.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.gateway.grpc.GrpcWire;
import io.quorate.proto.op.Limits;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** The gRPC messages of etcd's API, with etcd's limits, compression and errors. */
final class EtcdWire extends GrpcWire {
  /** The largest request, as in etcd. */
  static final int MAX_REQUEST_BYTES = Limits.MAX_VALUE_BYTES;

  /** Above this, etcd's gRPC server rejects a message before etcd sees it. */
  private static final int MAX_MESSAGE_BYTES = MAX_REQUEST_BYTES + (512 << 10);

  private final @Nullable String encoding;
  private int maxInflatedBytes = MAX_REQUEST_BYTES;
  private int inflatedBytes;

  /** Creates the framing of a call whose requests may be compressed. Responses never are. */
  EtcdWire(@Nullable String encoding) {
    this.encoding = encoding;
  }

  @Override
  public int inflatedBytes() {
    return inflatedBytes;
  }

  @Override
  public <Q extends Message> @Nullable Q next(Q prototype, boolean hasEnded) {
    Q message = super.next(prototype, hasEnded);
    if (message == null && hasEnded && pendingBytes() > 0) {
      throw malformed("the message is cut off");
    }
    return message;
  }

  @Override
  @SuppressWarnings("unchecked") // A message's parser returns messages of its type.
  protected <Q extends Message> Q parse(Q prototype, ByteString sent, boolean isCompressed) {
    if (sent.size() > MAX_REQUEST_BYTES) {
      throw EtcdError.TOO_LARGE.exception();
    }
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

  @Override
  protected void checkPrefix(boolean isCompressed, long length) {
    if (isCompressed && !"gzip".equals(encoding)) {
      throw EtcdException.own(GrpcStatus.UNIMPLEMENTED, "the only supported compression is gzip");
    }
    if (length > MAX_MESSAGE_BYTES) {
      throw new EtcdException(
          GrpcStatus.RESOURCE_EXHAUSTED,
          "grpc: received message larger than max (" + length + " vs. " + MAX_MESSAGE_BYTES + ")");
    }
  }

  private static EtcdException malformed(String reason) {
    return new EtcdException(GrpcStatus.INTERNAL, "grpc: error unmarshalling request: " + reason);
  }

  @Override
  public Future<Void> fail(HttpServerResponse response, Throwable failure) {
    EtcdException error = EtcdError.of(failure);
    putStatus(response, error.status().code, percentEncoded(error.text()));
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
