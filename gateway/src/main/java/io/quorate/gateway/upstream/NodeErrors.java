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
   * A call's error.
   *
   * @param status the gRPC status number, null when the answer had none
   * @param code our own code from the trailer {@code quorate-code}, which says more than the status
   */
  static QuorateException of(
      String nodeId, @Nullable String status, @Nullable String code, @Nullable String message) {
    ErrorCode known =
        Stream.of(ErrorCode.values())
            .filter(ours -> ours.code().equals(code))
            .findFirst()
            .orElseGet(() -> byStatus(status == null ? "" : status));
    String detail = message == null ? known.title() : decoded(message);
    // A rejection is the cluster's, whichever node it comes from; a fault is that node's.
    boolean isRejection = code != null && known.httpStatus() < 500;
    return known.error(isRejection ? detail : "node " + nodeId + ": " + detail);
  }

  /** gRPC percent-encodes messages; one that is not valid is shown as it is. */
  private static String decoded(String message) {
    try {
      byte[] text = PercentDecoder.decode(message, 0, message.length());
      return new String(text, StandardCharsets.UTF_8);
    } catch (QuorateException invalid) {
      return message;
    }
  }

  /** Without our code it is the gRPC library that speaks: certain only where it never called us. */
  private static ErrorCode byStatus(String status) {
    return switch (status) {
      case "5" -> ErrorCode.NOT_FOUND;
      // The node does not know the method, or not our key: nothing was done.
      case "7", "12", "16" -> ErrorCode.UNAVAILABLE;
      default -> ErrorCode.OUTCOME_UNKNOWN;
    };
  }
}
