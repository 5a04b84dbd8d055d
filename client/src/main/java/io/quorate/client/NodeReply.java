package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/** The outcome of one gRPC call to a storage node. */
sealed interface NodeReply<R> {
  record Answered<R>(R message) implements NodeReply<R> {}

  /**
   * An error that the node returned.
   *
   * @param field the field that the error is about, if any
   * @param leader the leader's address to redirect to, or empty
   * @param epoch the node's routing epoch, or 0
   * @param currentRevision the key's revision after a failed precondition; -1 otherwise
   */
  record Refused<R>(
      ErrorCode code,
      String detail,
      @Nullable String field,
      String leader,
      long epoch,
      long currentRevision)
      implements NodeReply<R> {}

  /**
   * The request was certainly not sent.
   *
   * @param isSilent whether connecting timed out
   */
  record NotSent<R>(boolean isSilent) implements NodeReply<R> {}

  /**
   * The request may have been sent, and got no response.
   *
   * @param isSilent whether it timed out, as opposed to losing its connection
   */
  record Lost<R>(String why, boolean isSilent) implements NodeReply<R> {}
}
