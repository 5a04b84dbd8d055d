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
 * Locks of the tenant that is signed in, by name: held by a lease, in the order of coming.
 *
 * <pre>{@code
 * try (Lock lock = client.locks().lock("deploy", Duration.ofSeconds(15))) {
 *   lock.onLost().thenAccept(why -> stopWorking());
 *   work(lock.fencingToken());
 * }
 * }</pre>
 *
 * <p>A lease may end before its owner knows, after a long pause of a process, say. So let what the
 * lock protects refuse a lower {@link Lock#fencingToken} than it has seen; changes of keys with the
 * same {tag} can be made by {@link Lock#whileHeld}.
 *
 * <p>All calls block and throw {@link QuorateException}. Safe for many threads.
 */
public final class Locks {
  private final Leases leases;
  private final QueueCalls calls;

  Locks(Transport transport, Leases leases) {
    this.leases = leases;
    this.calls = new QueueCalls(transport, QueueName.Kind.LOCK);
  }

  /**
   * Takes a lock, and waits for it as long as that takes.
   *
   * @param ttl after which it is free when this process dies
   */
  public Lock lock(String name, Duration ttl) {
    return tryLock(name, ttl, QueueCalls.FOREVER)
        .orElseThrow(
            () ->
                ErrorCode.LOCK_HELD.error(
                    "lock not acquired within the maximum wait of ten years"));
  }

  /** Takes a lock if it is free. */
  public Optional<Lock> tryLock(String name, Duration ttl) {
    return tryLock(name, ttl, Duration.ZERO);
  }

  /** Takes a lock, and waits that long for it; empty when somebody else has it all the time. */
  public Optional<Lock> tryLock(String name, Duration ttl, Duration wait) {
    QueueName queue = calls.name(name);
    Lease lease = leases.hold(ttl, queue.prefix());
    return calls
        .awaitOrRevoke(queue, lease, null, wait)
        .map(token -> new Lock(calls, queue, lease, true, token));
  }

  /**
   * As {@link #tryLock(String, Duration, Duration)}, under a lease of the caller's, who keeps it
   * alive: it may hold many locks. The same lease has the same lock again.
   */
  public Optional<Lock> tryLock(String name, Lease lease, Duration wait) {
    QueueName queue = calls.name(name);
    return calls
        .await(queue, lease, null, wait)
        .map(token -> new Lock(calls, queue, lease, false, token));
  }

  /** Who holds a lock and who waits for it, 1,000 of these at most; empty when it is free. */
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
   * @param fencingToken higher than that of each holder before
   */
  public record LockHolder(
      @JsonProperty("lease") @JsonFormat(shape = JsonFormat.Shape.STRING) long leaseId,
      long fencingToken) {}
}
