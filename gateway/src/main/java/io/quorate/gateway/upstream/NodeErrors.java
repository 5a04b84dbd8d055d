package io.quorate.gateway.upstream;

import io.quorate.proto.bytes.PercentDecoder;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Maps a node's gRPC status to an error code. */
final class NodeErrors {
  private NodeErrors() {}

  /**
   * Returns the error of a failed call.
   *
   * @param status the gRPC status number, null if the response had none
   * @param code our own code from the trailer {@code quorate-code}, more specific than the status
   */
  static QuorateException of(
      String nodeId, @Nullable String status, @Nullable String code, @Nullable String message) {
    ErrorCode known =
        Stream.of(ErrorCode.values())
            .filter(ours -> ours.code().equals(code))
            .findFirst()
            .orElseGet(() -> byStatus(status == null ? "" : status));
    String detail = message == null ? known.title() : decoded(message);
    // A rejection applies to the whole cluster; a fault is specific to a node, so name the node.
    boolean isRejection = code != null && known.httpStatus() < 500;
    return known.error(isRejection ? detail : "node " + nodeId + ": " + detail);
  }

  /** gRPC percent-encodes messages; one that is not valid is shown as it is. */
  static String decoded(String message) {
    try {
      byte[] text = PercentDecoder.decode(message, 0, message.length());
      return new String(text, StandardCharsets.UTF_8);
    } catch (QuorateException invalid) {
      return message;
    }
  }

  /** Maps a status from the gRPC library. The outcome is known only if our handler never ran. */
  private static ErrorCode byStatus(String status) {
    return switch (status) {
      case "5" -> ErrorCode.NOT_FOUND;
      // Unknown method or rejected cluster key: nothing was applied.
      case "7", "12", "16" -> ErrorCode.UNAVAILABLE;
      default -> ErrorCode.OUTCOME_UNKNOWN;
    };
  }
}
