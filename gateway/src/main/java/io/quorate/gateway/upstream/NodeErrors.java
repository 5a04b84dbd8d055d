package io.quorate.gateway.upstream;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.GrpcTrailers;
import io.quorate.runtime.grpc.GrpcRequests;

/** Maps a node's gRPC status to an error code. */
final class NodeErrors {
  private NodeErrors() {}

  /** Returns the error of a failed call. Our own code is more specific than the gRPC status. */
  static QuorateException of(String nodeId, GrpcTrailers trailers) {
    QuorateException error = trailers.error(byStatus(trailers.get(GrpcRequests.STATUS)));
    // A rejection applies to the whole cluster; a fault is specific to a node, so name the node.
    boolean isRejection = trailers.hasCode() && error.code().httpStatus() < 500;
    return isRejection ? error : error.prefixed("node " + nodeId + ": ");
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
