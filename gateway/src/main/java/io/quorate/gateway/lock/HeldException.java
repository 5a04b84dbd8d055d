package io.quorate.gateway.lock;

import io.quorate.gateway.problem.ProblemException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.queue.Candidate;
import io.quorate.proto.queue.QueueName;
import io.vertx.core.json.JsonObject;

/** Another lease holds the lock, or leads the election. */
final class HeldException extends ProblemException {
  /**
   * Creates the error for a caller that would have to wait.
   *
   * @param ahead the number of queue entries ahead of the caller's
   */
  HeldException(QueueName.Kind kind, Candidate holder, int ahead) {
    this(kind, ShownPlace.first(kind, holder), ahead);
  }

  private HeldException(QueueName.Kind kind, ShownPlace holder, int ahead) {
    super(
        kind == QueueName.Kind.LOCK ? ErrorCode.LOCK_HELD : ErrorCode.NOT_ELECTED,
        (kind == QueueName.Kind.LOCK ? "held" : "led") + " by " + holder.text(),
        new JsonObject().put("holder", holder.json()).put("ahead", ahead));
  }

  /** Returns the error for a lease that has no entry in the queue. */
  static QuorateException absent(QueueName.Kind kind, long leaseId) {
    return kind == QueueName.Kind.LOCK
        ? ErrorCode.LOCK_NOT_HELD.error(
            "lease " + leaseId + " neither holds the lock nor waits for it")
        : ErrorCode.NOT_A_CANDIDATE.error(
            "lease " + leaseId + " is not a candidate in this election");
  }
}
