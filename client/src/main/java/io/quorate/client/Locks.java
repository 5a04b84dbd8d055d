package io.quorate.client;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.queue.QueueName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Named distributed locks of the signed-in tenant. A lock is held under a lease, and waiters
 * acquire it in FIFO order.
 *
 * <pre>{@code
 * try (Lock lock = client.locks().lock("deploy", Duration.ofSeconds(15))) {
 *   lock.onLost().thenAccept(why -> stopWorking());
 *   work(lock.fencingToken());
 * }
 * }</pre>
 *
 * <p>A lease can expire before its holder notices, for example during a long process pause. So the
 * protected resource must reject a {@link Lock#fencingToken} lower than the highest it has seen. To
 * guard writes to keys, use {@link Lock#whileHeld}.
 *
 * <p>All calls block and throw {@link QuorateException}. Thread-safe.
 */
public final class Locks {
  private final Leases leases;
  private final QueueCalls calls;

  Locks(Transport transport, Leases leases) {
    this.leases = leases;
    this.calls = new QueueCalls(transport, QueueName.Kind.LOCK);
  }

  /**
   * Acquires a lock, and blocks until it is available.
   *
   * @param ttl the lease's TTL: if this process dies, the lock is released after that time
   */
  public Lock lock(String name, Duration ttl) {
    return tryLock(name, ttl, QueueCalls.FOREVER)
        .orElseThrow(
            () ->
                ErrorCode.LOCK_HELD.error(
                    "lock not acquired within the maximum wait of ten years"));
  }

  /** Acquires a lock if it is free; does not wait. */
  public Optional<Lock> tryLock(String name, Duration ttl) {
    return tryLock(name, ttl, Duration.ZERO);
  }

  /** Acquires a lock, waiting at most {@code wait}; empty if the wait times out. */
  public Optional<Lock> tryLock(String name, Duration ttl, Duration wait) {
    QueueName queue = calls.name(name);
    Lease lease = leases.hold(ttl, queue.prefix());
    return calls
        .awaitOrRevoke(queue, lease, null, wait)
        .map(token -> new Lock(calls, queue, lease, true, token));
  }

  /**
   * As {@link #tryLock(String, Duration, Duration)}, but under a lease that the caller owns. One
   * lease can hold many locks. Acquiring a lock again with the lease that holds it succeeds.
   */
  public Optional<Lock> tryLock(String name, Lease lease, Duration wait) {
    QueueName queue = calls.name(name);
    return calls
        .await(queue, lease, null, wait)
        .map(token -> new Lock(calls, queue, lease, false, token));
  }

  /** Lists a lock's holder, then up to 1,000 waiters; empty if the lock is free. */
  public List<LockHolder> queue(String name) {
    JsonNode answer = calls.get(calls.path(calls.name(name)) + "?queue=true");
    List<LockHolder> queue = new ArrayList<>();
    if (answer.hasNonNull("holder")) {
      queue.add(holder(answer.get("holder")));
    }
    answer.path("queue").forEach(place -> queue.add(holder(place)));
    return queue;
  }

  private static LockHolder holder(JsonNode place) {
    return new LockHolder(
        KvResponses.leaseId(place.path("lease")), KvResponses.number(place, "fencing_token"));
  }

  /**
   * A lease's place in a lock's queue; the first one holds the lock.
   *
   * @param fencingToken higher than that of every earlier holder
   */
  public record LockHolder(
      @JsonProperty("lease") @JsonFormat(shape = JsonFormat.Shape.STRING) long leaseId,
      long fencingToken) {}
}
