package io.quorate.client;

import io.quorate.proto.queue.QueueName;
import java.nio.charset.StandardCharsets;

/** A lock that is held. */
public final class Lock extends Held {

  Lock(QueueCalls calls, QueueName queue, Lease lease, boolean ownsLease, long fencingToken) {
    super(calls, queue, lease, ownsLease, fencingToken);
  }

  public String name() {
    return new String(queue.name(), StandardCharsets.UTF_8);
  }
}
