package io.quorate.proto.grpc;

import io.quorate.proto.bytes.PercentDecoder;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.PreconditionFailedException;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.vertx.VertxGrpc;
import io.vertx.core.MultiMap;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * The trailers that say why a call failed. A response without a message has them among its headers.
 */
public record GrpcTrailers(MultiMap headers, MultiMap trailers) {
  public static final String MESSAGE = "grpc-message";
  public static final String CODE = "quorate-code";
  public static final String LEADER = "quorate-leader";
  public static final String EPOCH = "quorate-epoch";
  public static final String CURRENT_REVISION = "quorate-current-revision";
  private static final String FIELD = "quorate-field";

  /** Writes what an error adds to its gRPC status and message. */
  public static void put(MultiMap trailers, QuorateException error) {
    trailers.set(CODE, error.code().code());
    error.field().ifPresent(field -> trailers.set(FIELD, VertxGrpc.percentEncode(field)));
    if (error instanceof PreconditionFailedException refusal) {
      trailers.set(CURRENT_REVISION, Long.toString(refusal.currentRevision()));
    }
  }

  /** Returns a trailer as it was sent; empty if it is absent. */
  public String get(CharSequence name) {
    String trailer = trailers.get(name);
    return trailer != null ? trailer : Objects.requireNonNullElse(headers.get(name), "");
  }

  /** Whether the error is Quorate's. If it is not, it comes from the gRPC library or a proxy. */
  public boolean hasCode() {
    return !get(CODE).isEmpty();
  }

  /**
   * Returns the error, with its message and field.
   *
   * @param otherwise the code if the trailers have none, or one of a newer version
   */
  public QuorateException error(ErrorCode otherwise) {
    ErrorCode code = ErrorCode.named(get(CODE)).orElse(otherwise);
    String message = decoded(MESSAGE);
    String field = decoded(FIELD);
    return code.error(message.isEmpty() ? code.title() : message)
        .withField(field.isEmpty() ? null : field);
  }

  /** Reads a percent-encoded trailer. One that is not valid is returned as it is. */
  private String decoded(String name) {
    String sent = get(name);
    try {
      return new String(PercentDecoder.decode(sent, 0, sent.length()), StandardCharsets.UTF_8);
    } catch (QuorateException invalid) {
      return sent;
    }
  }
}
