package io.quorate.client;

import io.quorate.proto.error.ErrorCode;

/** The outcome of one gRPC call to a storage node. */
sealed interface NodeReply<R> {
  record Answered<R>(R message) implements NodeReply<R> {}

  /**
   * An error of the node's.
   *
   * @param leader the address to go to instead, or empty
   * @param epoch of the routing table that the node knows, or 0
   * @param currentRevision of a failed precondition; -1 otherwise
   */
  record Refused<R>(ErrorCode code, String detail, String leader, long epoch, long currentRevision)
      implements NodeReply<R> {}

  /** It was certainly not asked. */
  record NotSent<R>() implements NodeReply<R> {}

  /**
   * It may have been asked, and will not answer.
   *
   * @param isSilent whether it just said nothing for its time
   */
  record Lost<R>(String why, boolean isSilent) implements NodeReply<R> {}
}
