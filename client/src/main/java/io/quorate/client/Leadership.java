package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.queue.QueueName;

/** A term as the leader of an election. Its {@link #key} holds the proclaimed value. */
public final class Leadership extends Held {

  Leadership(QueueCalls calls, QueueName queue, Lease lease, long fencingToken) {
    super(calls, queue, lease, true, fencingToken);
  }

  /**
   * Proclaims a new value.
   *
   * @throws QuorateException with {@link ErrorCode#NOT_A_CANDIDATE} when the term has ended
   */
  public void proclaim(byte[] value) {
    var _ = calls.put(calls.path(queue) + "?lease=" + lease().id(), value);
  }
}
