package io.quorate.gateway.kv;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.metrics.QueueKind;
import io.quorate.gateway.watch.WatchHub;
import io.quorate.model.access.Principal;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.time.OnDemandTimer;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The long polls of one event loop, {@code GET /v1/kv/{key}?wait=}: their limits and their
 * timeouts. On its event loop only.
 */
public final class KeyPolls {
  /** With these limits, the polls of an event loop fit into its part of the default heap. */
  static final int MAX_TENANT_POLLS = 10_000;

  private static final int MAX_POLLS = 15_000;

  /** A poll holds several copies of its key, so it counts once more for each so many bytes. */
  private static final int KEY_BYTES_PER_POLL = 1_024;

  private static final int TICK_MS = 50;

  /** Each timeout is a read, and too many at once would exceed the tenant's limit of operations. */
  private static final int MAX_TIMEOUTS_PER_TICK = 1_000;

  private final DataPlane plane;
  private final WatchHub hub;
  private final GatewayMetrics metrics;
  private final long maxWaitMs;
  private final long originNanos;
  private final OnDemandTimer timeouts;

  /** The polls that have not timed out. A timer for each would outlive those that end early. */
  private final NavigableMap<Deadline, KeyPoll> waiting =
      new TreeMap<>(Comparator.comparingLong(Deadline::nanos).thenComparingLong(Deadline::number));

  private final Map<Integer, Integer> pollsOf = new HashMap<>();
  private int polls;
  private long lastNumber;
  private boolean closed;

  /** A time since {@code originNanos}, with a number that makes it unique. */
  private record Deadline(long nanos, long number) {}

  /**
   * Creates the instance for one event loop.
   *
   * @param idleMs the gateway's idle timeout for connections
   */
  public KeyPolls(DataPlane plane, WatchHub hub, GatewayMetrics metrics, long idleMs) {
    this.plane = plane;
    this.hub = hub;
    this.metrics = metrics;
    this.maxWaitMs = Lifetimes.maxWaitMs(idleMs);
    this.originNanos = plane.nanoTime();
    this.timeouts =
        new OnDemandTimer(
            next -> plane.dispatcher().timer().schedule(TICK_MS, next),
            () -> !waiting.isEmpty(),
            this::tick);
  }

  /** Whether a read of a key is a long poll, which is admitted and measured as a watch. */
  public static boolean isPoll(HttpServerRequest request) {
    String query = request.query();
    return query != null && (query.startsWith("wait=") || query.contains("&wait="));
  }

  /**
   * Waits until a key differs from what the request's headers say of it.
   *
   * @param wait the duration, as the client wrote it
   * @return the key as it is then, or at the timeout; without its value if it is unchanged
   * @throws QuorateException INVALID_ARGUMENT, TOO_MANY_REQUESTS or UNAVAILABLE
   */
  Future<ReadResult> await(Exchange exchange, Principal caller, byte[] key, String wait) {
    long waitMs = Lifetimes.waitMs(wait, maxWaitMs);
    Preconditions.checkPoll(exchange.request().headers());
    int tenantId = caller.tenantId();
    int weight = 1 + key.length / KEY_BYTES_PER_POLL;
    admit(tenantId, weight);
    KeyPoll poll = new KeyPoll(plane, hub, exchange, caller, key);
    Deadline deadline = new Deadline(nowNanos() + waitMs * 1_000_000, ++lastNumber);
    count(tenantId, weight);
    poll.result()
        .onComplete(ended -> {
          waiting.remove(deadline);
          count(tenantId, -weight);
        });
    if (waitMs == 0) {
      poll.timeOut();
    } else {
      waiting.put(deadline, poll);
      timeouts.arm();
      poll.start();
    }
    return poll.result();
  }

  private void admit(int tenantId, int weight) {
    if (closed) {
      throw shuttingDown();
    }
    if (polls + weight > MAX_POLLS
        || pollsOf.getOrDefault(tenantId, 0) + weight > MAX_TENANT_POLLS) {
      metrics.queueRefused(QueueKind.LONG_POLL);
      throw ErrorCode.TOO_MANY_REQUESTS.error(
          "too many long polls are waiting at this gateway; retry later, or watch a prefix");
    }
  }

  private void count(int tenantId, int weight) {
    polls += weight;
    pollsOf.merge(tenantId, weight, (count, more) -> count + more == 0 ? null : count + more);
    metrics.queued(QueueKind.LONG_POLL, Integer.signum(weight));
  }

  private long nowNanos() {
    return plane.nanoTime() - originNanos;
  }

  private void tick() {
    long now = nowNanos();
    for (int i = 0;
        i < MAX_TIMEOUTS_PER_TICK && !waiting.isEmpty() && waiting.firstKey().nanos() <= now;
        i++) {
      waiting.pollFirstEntry().getValue().timeOut();
    }
  }

  /** Ends all polls on shutdown, which would otherwise wait for them. */
  public void close() {
    closed = true;
    QuorateException why = shuttingDown();
    List.copyOf(waiting.values()).forEach(poll -> poll.fail(why));
  }

  private static QuorateException shuttingDown() {
    return ErrorCode.UNAVAILABLE.error("this gateway is shutting down; retry at another one");
  }
}
