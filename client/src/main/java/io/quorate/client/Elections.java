package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.queue.QueueName;
import java.time.Duration;
import java.util.Optional;

/**
 * Elections of the tenant that is signed in, by name: the first candidate leads until it resigns or
 * its lease ends, then the next one.
 *
 * <pre>{@code
 * try (Leadership term = client.elections().campaign("scheduler", address, Duration.ofSeconds(15))) {
 *   term.onLost().thenAccept(why -> stopLeading());
 *   lead(term.fencingToken());
 * }
 * }</pre>
 *
 * <p>Who leads may have lost that before it knows: what was said of locks' fencing tokens in {@link
 * Locks} goes for leaders too. All calls block and throw {@link QuorateException}. Safe for many
 * threads.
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
   * Becomes leader, and waits for it as long as that takes.
   *
   * @param value what is proclaimed, the leader's address for instance
   * @param ttl after which the next one leads when this process dies
   */
  public Leadership campaign(String name, byte[] value, Duration ttl) {
    return campaign(name, value, ttl, QueueCalls.FOREVER)
        .orElseThrow(
            () -> ErrorCode.NOT_ELECTED.error("not elected within the maximum wait of ten years"));
  }

  /** Becomes leader, and waits that long for it; empty when others lead all the time. */
  public Optional<Leadership> campaign(String name, byte[] value, Duration ttl, Duration wait) {
    QueueName queue = calls.name(name);
    Lease lease = leases.hold(ttl, queue.prefix());
    return calls
        .awaitOrRevoke(queue, lease, value, wait)
        .map(token -> new Leadership(calls, queue, lease, token));
  }

  /** Who leads now. */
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

  /** Each leader from now on, and each value that it proclaims; to be closed. */
  public Observation observe(String name) {
    return new Observation(kv, calls.name(name));
  }
}
