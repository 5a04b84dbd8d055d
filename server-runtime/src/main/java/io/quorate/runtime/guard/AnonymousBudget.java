package io.quorate.runtime.guard;

import io.netty.channel.EventLoop;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of one event loop, and the memory that their unauthenticated requests hold.
 *
 * <p>A full budget evicts instead of rejecting, since strangers could otherwise keep everybody from
 * signing in. It evicts the connection that has held the most for the longest time; a real sign-in
 * is small and brief. On its event loop only.
 */
final class AnonymousBudget {
  private static final Logger log = LoggerFactory.getLogger(AnonymousBudget.class);
  private static final long LONGEST_TICK_MS = 1_000;
  private static final long WARN_EVERY_MS = 60_000;

  /** A signed-in client may have many calls that wait for one lookup of its session. */
  private static final int SIGNED_IN_DISCOUNT = 32;

  private final Supplier<PortGuard.Bounds> bounds;
  private final AtomicInteger open;
  private final Runnable whenFull;
  private final EventLoop loop;
  private final long tickMs;
  private final Set<GuardedConnection> connections = new HashSet<>();

  /** The connections that have had no authenticated request, the oldest first. */
  private final Set<GuardedConnection> anonymous = new LinkedHashSet<>();

  /**
   * Those of them that have sent something. A silent one is cheap, and pools open many in advance.
   */
  private final Set<GuardedConnection> active = new LinkedHashSet<>();

  private final Map<GuardedConnection, Charge> charges = new HashMap<>();
  private long usedBytes;

  /** Held by closed connections until the event loop has told their handlers. */
  private long closingBytes;

  private boolean isTicking;

  /** Counts ticks, so that a pause of the process lets no deadline pass. */
  private long nowMs;

  private long nextWarningMs;
  private long evictions;

  private record Charge(long bytes, long sinceMs) {}

  /**
   * Creates an empty budget.
   *
   * @param open counts the connections of all event loops
   * @param whenFull runs for each connection that is closed because of their limit
   */
  AnonymousBudget(
      Supplier<PortGuard.Bounds> bounds, AtomicInteger open, Runnable whenFull, EventLoop loop) {
    this.whenFull = whenFull;
    this.bounds = bounds;
    this.open = open;
    this.loop = loop;
    this.tickMs = Math.min(LONGEST_TICK_MS, bounds.get().headTimeoutMs() / 2);
  }

  long nowMs() {
    return nowMs;
  }

  boolean isHeadOverdue(long sinceMs) {
    return nowMs - sinceMs > bounds.get().headTimeoutMs();
  }

  /** It waits two ticks longer, so that a route with its own timeout can respond with an error. */
  boolean isBodyOverdue(long sinceMs) {
    return nowMs - sinceMs > bounds.get().bodyTimeoutMs() + 2 * tickMs;
  }

  void add(GuardedConnection connection) {
    connections.add(connection);
    anonymous.add(connection);
    if (open.incrementAndGet() > bounds.get().connections()) {
      whenFull.run();
      anonymous.iterator().next().evict();
    }
    scheduleTick();
  }

  /** Notes that a connection has sent bytes, and is still unauthenticated. */
  void active(GuardedConnection connection) {
    if (active.add(connection) && active.size() > bounds.get().anonymousConnections()) {
      evict(active.iterator().next(), "connections");
    }
  }

  void authenticated(GuardedConnection connection) {
    anonymous.remove(connection);
    active.remove(connection);
  }

  void remove(GuardedConnection connection) {
    if (connections.remove(connection)) {
      open.decrementAndGet();
    }
    anonymous.remove(connection);
    active.remove(connection);
    set(connection, 0);
  }

  /** Sets what a connection holds now, and evicts until the budget is kept. */
  void charge(GuardedConnection connection, long bytes) {
    set(connection, bytes);
    while (usedBytes > bounds.get().anonymousBytes()) {
      evict(
          Collections.max(charges.entrySet(), Comparator.comparingLong(this::score)).getKey(),
          "memory");
    }
  }

  private long score(Map.Entry<GuardedConnection, Charge> held) {
    long byteMs = held.getValue().bytes() * (nowMs - held.getValue().sinceMs() + tickMs);
    return anonymous.contains(held.getKey()) ? byteMs : byteMs / SIGNED_IN_DISCOUNT;
  }

  private void set(GuardedConnection connection, long bytes) {
    Charge before = charges.remove(connection);
    usedBytes += bytes - (before == null ? 0 : before.bytes());
    if (bytes > 0) {
      charges.put(connection, new Charge(bytes, before == null ? nowMs : before.sinceMs()));
    }
  }

  void closing(long bytes) {
    closingBytes += bytes;
  }

  /** Whether evicted connections must release their memory before more is parsed for strangers. */
  boolean isCongested() {
    return closingBytes > bounds.get().anonymousBytes();
  }

  private void evict(GuardedConnection connection, String limit) {
    evictions++;
    if (nowMs >= nextWarningMs) {
      nextWarningMs = nowMs + WARN_EVERY_MS;
      log.warn(
          "evicting unauthenticated clients limit={} client={} evictions={}",
          limit,
          connection.address(),
          evictions);
    }
    set(connection, 0);
    connection.evict();
  }

  private void scheduleTick() {
    if (!isTicking && !connections.isEmpty()) {
      isTicking = true;
      var _ = loop.schedule(this::tick, tickMs, TimeUnit.MILLISECONDS);
    }
  }

  private void tick() {
    nowMs += tickMs;
    isTicking = false;
    scheduleTick();
    List.copyOf(connections).forEach(GuardedConnection::tick);
  }
}
