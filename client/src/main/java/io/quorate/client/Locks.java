package io.quorate.client;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.queue.QueueName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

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
        .orElseThrow(() ->
            ErrorCode.LOCK_HELD.error("lock not acquired within the maximum wait of ten years"));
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

  /** Lists all held locks that the caller may read. */
  public List<LockInfo> list() {
    List<LockInfo> locks = new ArrayList<>();
    String token = "";
    do {
      JsonNode page =
          calls.get("/v1/locks?limit=1000" + (token.isEmpty() ? "" : "&page_token=" + token));
      locks.addAll(KvResponses.list(page, "items", Locks::held));
      token = page.path("next_page_token").asText();
    } while (!token.isEmpty());
    return locks;
  }

  private static LockInfo held(JsonNode lock) {
    return new LockInfo(
        new String(KvResponses.bytes(lock.path("name")), StandardCharsets.UTF_8),
        holder(lock.path("holder")),
        (int) KvResponses.number(lock, "waiting"));
  }

  private static LockHolder holder(JsonNode place) {
    return new LockHolder(
        KvResponses.leaseId(place.path("lease")),
        KvResponses.number(place, "fencing_token"),
        place.path("user").textValue(),
        place.path("api_key").textValue(),
        place.path("address").textValue(),
        place.has("since") ? KvResponses.time(place.path("since").asText()) : null);
  }

  /**
   * A lease's place in a lock's queue; the first one holds the lock. A detail is null if it is not
   * known, as for a lock that was taken with an earlier release.
   *
   * @param fencingToken higher than that of every earlier holder
   * @param apiKey the id of the API key that the user acted with
   * @param address that of the client, or of its proxy
   * @param since since when the lease has held the lock, or has waited
   */
  public record LockHolder(
      @JsonProperty("lease") @JsonFormat(shape = JsonFormat.Shape.STRING) long leaseId,
      long fencingToken,
      @Nullable String user,
      @Nullable String apiKey,
      @Nullable String address,
      @JsonSerialize(using = ToStringSerializer.class) @Nullable Instant since) {
    /** Creates a place without details. */
    public LockHolder(long leaseId, long fencingToken) {
      this(leaseId, fencingToken, null, null, null, null);
    }
  }

  /** A lock with its holder and the number of its waiters. */
  public record LockInfo(String name, LockHolder holder, int waiting) {}
}
