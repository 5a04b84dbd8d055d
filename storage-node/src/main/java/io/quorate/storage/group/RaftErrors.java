package io.quorate.storage.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.raft.RaftReplica.Rejection;

/** Maps Raft's rejections to error codes. */
final class RaftErrors {
  private RaftErrors() {}

  static ErrorCode codeOf(Rejection reason) {
    return switch (reason) {
      case NOT_LEADER -> ErrorCode.NOT_LEADER;
      case BUSY -> ErrorCode.OVERLOADED;
      case SHUTTING_DOWN -> ErrorCode.UNAVAILABLE;
      case FAILED -> ErrorCode.REPLICA_FAILED;
    };
  }
}
