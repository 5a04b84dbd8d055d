package io.quorate.gateway.quota;

import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.metrics.RouteClass;
import io.quorate.internal.v1.TenantDemand;
import io.quorate.internal.v1.TenantShare;
import io.quorate.internal.v1.TrafficCounts;
import io.quorate.internal.v1.TrafficDelta;
import io.quorate.runtime.metrics.LatencyCounts;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * One tenant's traffic counters and token buckets at this gateway. Any event loop counts; one
 * thread at a time reports the demand and applies this gateway's share of the rate limits.
 */
final class TenantMeter {
  private static final long TELL_IDLE_NANOS = TimeUnit.SECONDS.toNanos(20);
  private static final double SMALL_PART = 0.25;

  private final int tenantId;
  private final TokenBucket requests;
  private final TokenBucket bytes;

  /** The part of {@link #bytes} that small requests may use even while lists have emptied it. */
  private final TokenBucket smallBytes;

  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicInteger watches = new AtomicInteger();
  private final Map<RouteClass, LongAdder> served = new EnumMap<>(RouteClass.class);

  /** Operations of batches and streams beyond the one that each request counts as. */
  private final LongAdder more = new LongAdder();

  private final LongAdder rejected = new LongAdder();

  /** Requests that had to wait. They count as demand, so that this gateway's share can grow. */
  private final LongAdder delayed = new LongAdder();

  private final LongAdder bytesIn = new LongAdder();
  private final LongAdder bytesOut = new LongAdder();
  private final LongAdder errors = new LongAdder();
  private final LatencyCounts readLatency = new LatencyCounts();
  private final LatencyCounts writeLatency = new LatencyCounts();

  private volatile RateLimits limits = RateLimits.NONE;
  private volatile int connectionsElsewhere;
  private volatile int watchesElsewhere;

  // Used only by the thread that reports demand.
  private double requestsPart;
  private double bytesPart;
  private long toldOperations;
  private long toldBytes;
  private long toldDelayed;
  private long toldRejected;
  private long activeAtNanos;
  private long toldAtNanos;
  private boolean wasActive = true;

  /**
   * Creates a meter with zero counts and no limits.
   *
   * @param part this gateway's fraction of the limits until it is assigned a share
   */
  TenantMeter(int tenantId, double part, long nowNanos) {
    this.tenantId = tenantId;
    this.requests = new TokenBucket(nowNanos);
    this.bytes = new TokenBucket(nowNanos);
    this.smallBytes = new TokenBucket(nowNanos);
    this.requestsPart = part;
    this.bytesPart = part;
    this.activeAtNanos = nowNanos;
    for (RouteClass kind : RouteClass.values()) {
      served.put(kind, new LongAdder());
    }
  }

  RateLimits limits() {
    return limits;
  }

  TokenBucket requests() {
    return requests;
  }

  TokenBucket bytes() {
    return bytes;
  }

  TokenBucket smallBytes() {
    return smallBytes;
  }

  /** Counts an admitted request. */
  void served(RouteClass kind) {
    Objects.requireNonNull(served.get(kind)).increment();
  }

  /** Records how an admitted request has ended. Only requests that need not wait are timed. */
  void completed(RouteClass kind, int status, long nanos) {
    if (GatewayMetrics.isError(status)) {
      errors.increment();
    }
    if (kind == RouteClass.KV_READ) {
      readLatency.record(nanos);
    } else if (kind == RouteClass.KV_WRITE || kind == RouteClass.BATCH || kind == RouteClass.TXN) {
      writeLatency.record(nanos);
    }
  }

  void delayed() {
    delayed.increment();
  }

  void rejected() {
    rejected.increment();
  }

  /** Charges a request's additional operations, beyond the one charged on admission. */
  void more(int requestsMore, long nowNanos) {
    more.add(requestsMore);
    requests.charge(requestsMore, nowNanos);
  }

  /** As {@link #more}, unless the tenant's debt has reached its cap; returns whether it charged. */
  boolean tryMore(int requestsMore, long nowNanos) {
    boolean isCharged = requests.borrow(requestsMore, nowNanos);
    if (isCharged) {
      more.add(requestsMore);
    }
    return isCharged;
  }

  /** Charges the bytes of request and response bodies. */
  void transferred(long in, long out, long nowNanos) {
    bytesIn.add(in);
    bytesOut.add(out);
    bytes.charge(in + out, nowNanos);
  }

  /**
   * Counts a new connection; returns false if the limit is reached.
   *
   * @param mostHere limit per tenant at this gateway, whatever the tenant's quota
   */
  boolean connect(int mostHere) {
    int most = limits.connections();
    return enter(
        connections, most == 0 ? mostHere : Math.min(mostHere, most - connectionsElsewhere));
  }

  void disconnect() {
    connections.decrementAndGet();
  }

  /** Counts a new watch; returns false if the limit is reached. */
  boolean watch() {
    int most = limits.watches();
    return enter(watches, most == 0 ? Integer.MAX_VALUE : most - watchesElsewhere);
  }

  void unwatch() {
    watches.decrementAndGet();
  }

  private static boolean enter(AtomicInteger count, int most) {
    if (count.incrementAndGet() > most) {
      count.decrementAndGet();
      return false;
    }
    return true;
  }

  void limit(RateLimits newLimits) {
    limits = newLimits;
    requests.limit(newLimits.requestsPerSecond() * requestsPart);
    bytes.limit(newLimits.bytesPerSecond() * bytesPart);
    smallBytes.limit(newLimits.bytesPerSecond() * bytesPart * SMALL_PART);
  }

  /** Returns the demand since the last call; null if there is nothing new to report. */
  @Nullable TenantDemand demand(double seconds, long nowNanos) {
    TrafficCounts counts = counts();
    long delayedNow = delayed.sum();
    long operationsNow =
        served.values().stream().mapToLong(LongAdder::sum).sum()
            + counts.getRejected()
            + delayedNow
            + more.sum();
    long bytesNow = counts.getBytesIn() + counts.getBytesOut();
    long wanted = operationsNow - toldOperations;
    long moved = bytesNow - toldBytes;
    TrafficDelta delta =
        TrafficDelta.newBuilder()
            .setRequests(wanted - (delayedNow - toldDelayed))
            .setRejected(counts.getRejected() - toldRejected)
            .setErrors(errors.sumThenReset())
            .setBytes(moved)
            .addAllReadLatency(readLatency.drain())
            .addAllWriteLatency(writeLatency.drain())
            .build();
    toldDelayed = delayedNow;
    toldRejected = counts.getRejected();
    toldOperations = operationsNow;
    toldBytes = bytesNow;
    boolean isActive =
        wanted > 0 || delta.getSerializedSize() > 0 || connections.get() > 0 || watches.get() > 0;
    // The transition to idle is reported too.
    boolean isNews = isActive || wasActive || nowNanos - toldAtNanos > TELL_IDLE_NANOS;
    wasActive = isActive;
    if (isActive) {
      activeAtNanos = nowNanos;
    }
    if (!isNews) {
      return null;
    }
    toldAtNanos = nowNanos;
    return TenantDemand.newBuilder()
        .setTenantId(tenantId)
        .setRequestsPerSecond(Math.round(wanted / seconds))
        .setBytesPerSecond(Math.round(moved / seconds))
        .setRequestsLimit(limits.requestsPerSecond())
        .setBytesLimit(limits.bytesPerSecond())
        .setConnections(connections.get())
        .setWatches(watches.get())
        .setSinceStart(counts)
        .setDelta(delta)
        .build();
  }

  boolean idleSince(long nanos) {
    return activeAtNanos - nanos < 0;
  }

  private TrafficCounts counts() {
    return TrafficCounts.newBuilder()
        .setReads(count(RouteClass.KV_READ))
        .setWrites(count(RouteClass.KV_WRITE))
        .setBatches(count(RouteClass.BATCH) + count(RouteClass.TXN))
        .setScans(count(RouteClass.SCAN))
        .setWatches(count(RouteClass.WATCH))
        .setLeases(count(RouteClass.LEASE) + count(RouteClass.LOCK) + count(RouteClass.ELECTION))
        .setRejected(rejected.sum())
        .setBytesIn(bytesIn.sum())
        .setBytesOut(bytesOut.sum())
        .build();
  }

  private long count(RouteClass kind) {
    return Objects.requireNonNull(served.get(kind)).sum();
  }

  /** Applies this gateway's share of the limits that were reported with the demand. */
  void share(TenantShare share, TenantDemand told) {
    connectionsElsewhere = share.getConnectionsElsewhere();
    watchesElsewhere = share.getWatchesElsewhere();
    if (told.getRequestsLimit() > 0) {
      requestsPart = share.getRequestsPerSecond() / told.getRequestsLimit();
    }
    if (told.getBytesLimit() > 0) {
      bytesPart = share.getBytesPerSecond() / told.getBytesLimit();
    }
    limit(limits);
  }
}
