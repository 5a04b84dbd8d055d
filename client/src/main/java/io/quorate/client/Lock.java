package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.queue.QueueName;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;

/** A lock that is held. */
public final class Lock extends Held {

  private final boolean ownsLease;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  Lock(QueueCalls calls, QueueName queue, Lease lease, boolean ownsLease, long fencingToken) {
    super(calls, queue, lease, fencingToken);
    this.ownsLease = ownsLease;
  }

  public String name() {
    return new String(queue.name(), StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    if (ownsLease) {
      lease().close();
      return;
    }
    boolean isFirst = !isClosed.getAndSet(true);
    try {
      lease().requireAlive();
      calls.leave(queue, lease());
    } catch (QuorateException e) {
      boolean isLoss = e.code() == ErrorCode.LEASE_NOT_FOUND || e.code() == ErrorCode.LOCK_NOT_HELD;
      if (isFirst || !isLoss) {
        throw e;
      }
    }
  }
}
