package io.quorate.storage.data.group;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The recent rate of each tenant's reads and writes at one replica, as a moving average. Idle
 * tenants are dropped when the rates are read. Thread-safe.
 */
public final class TenantOperations {
  private static final double WINDOW_SECONDS = 30;

  private final LongSupplier nanoTime;
  private final Map<Integer, LongAdder> counts = new ConcurrentHashMap<>();

  // Guarded by this.
  private final Map<Integer, Double> rates = new HashMap<>();
  private long readNanos;

  TenantOperations(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.readNanos = nanoTime.getAsLong();
  }

  void count(int tenantId) {
    LongAdder known = counts.get(tenantId);
    (known != null ? known : counts.computeIfAbsent(tenantId, first -> new LongAdder()))
        .increment();
  }

  /** Starts a tenant's average again, since its load may have left with its shards. */
  synchronized void reset(int tenantId) {
    counts.remove(tenantId);
    rates.remove(tenantId);
  }

  /** Operations a second, by tenant. */
  public synchronized Map<Integer, Double> rates() {
    long nowNanos = nanoTime.getAsLong();
    double seconds = (nowNanos - readNanos) / 1e9;
    readNanos = nowNanos;
    counts.forEach(
        (tenantId, count) ->
            rates.put(
                tenantId,
                (rates.getOrDefault(tenantId, 0.0) * WINDOW_SECONDS + count.sumThenReset())
                    / (WINDOW_SECONDS + seconds)));
    rates.values().removeIf(rate -> rate < 0.1);
    counts.keySet().retainAll(rates.keySet());
    return Map.copyOf(rates);
  }
}
