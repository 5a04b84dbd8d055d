package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.queue.QueueName;
import java.time.Duration;
import java.util.Optional;

/**
 * Named leader elections of the signed-in tenant. The first candidate leads until it resigns or its
 * lease expires; then the next one does.
 *
 * <pre>{@code
 * try (Leadership term = client.elections().campaign("scheduler", address, Duration.ofSeconds(15))) {
 *   term.onLost().thenAccept(why -> stopLeading());
 *   lead(term.fencingToken());
 * }
 * }</pre>
 *
 * <p>A leader can lose its leadership before it notices, so use the fencing token as described in
 * {@link Locks}. All calls block and throw {@link QuorateException}. Thread-safe.
 */
public final class Elections {
  private final Kv kv;
  private final Leases leases;
  private final QueueCalls calls;

  Elections(Transport transport, Kv kv, Leases leases) {
    this.kv = kv;
    this.leases = leases;
    this.calls = new QueueCalls(transport, QueueName.Kind.ELECTION);
  }

  /**
   * Campaigns, and blocks until this candidate is elected.
   *
   * @param value the value to proclaim, such as the leader's address
   * @param ttl the lease's TTL: if this process dies, the next candidate leads after that time
   */
  public Leadership campaign(String name, byte[] value, Duration ttl) {
    return campaign(name, value, ttl, QueueCalls.FOREVER)
        .orElseThrow(
            () -> ErrorCode.NOT_ELECTED.error("not elected within the maximum wait of ten years"));
  }

  /** Campaigns for at most {@code wait}; empty if this candidate is not elected in that time. */
  public Optional<Leadership> campaign(String name, byte[] value, Duration ttl, Duration wait) {
    QueueName queue = calls.name(name);
    Lease lease = leases.hold(ttl, queue.prefix());
    return calls
        .awaitOrRevoke(queue, lease, value, wait)
        .map(token -> new Leadership(calls, queue, lease, token));
  }

  /** Returns the current leader; empty if the election has no leader. */
  public Optional<Leader> leader(String name) {
    JsonNode leader = calls.get(calls.path(calls.name(name))).path("leader");
    return leader.isObject()
        ? Optional.of(
            new Leader(
                KvResponses.leaseId(leader.path("lease")),
                KvResponses.number(leader, "fencing_token"),
                KvResponses.bytes(leader.path("value")),
                KvResponses.number(leader, "mod_revision")))
        : Optional.empty();
  }

  /** Subscribes to changes of the leader and its value. The caller closes the observation. */
  public Observation observe(String name) {
    return new Observation(kv, calls.name(name));
  }
}
