package io.quorate.storage.data.group;

import io.quorate.proto.op.Operation;
import io.quorate.runtime.fair.Work;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The recent rate of each tenant's operations, work and waiting at one replica, as a moving
 * average. Idle tenants are dropped when the rates are read. Thread-safe.
 */
public final class TenantOperations {
  private static final double WINDOW_SECONDS = 30;

  /** A rate below this counts as none. */
  private static final double IDLE = 0.1;

  /** Below what one operation adds, so that a slow tenant's average can build up between reads. */
  private static final double DROPPED = 0.2 / WINDOW_SECONDS;

  /** The most work that counts as one operation. It covers overwriting a value of 1 KiB. */
  private static final int ORDINARY_WORK = 6 * Work.OPERATION;

  private final LongSupplier nanoTime;
  private final Map<Integer, Counts> counts = new ConcurrentHashMap<>();

  // Guarded by this.
  private final Map<Integer, Rate> rates = new HashMap<>();
  private long readNanos;

  private record Counts(
      LongAdder reads,
      LongAdder writesOfOneShard,
      LongAdder spanningWrites,
      LongAdder background,
      LongAdder work,
      LongAdder jobWork,
      LongAdder waitNanos) {
    Counts() {
      this(
          new LongAdder(),
          new LongAdder(),
          new LongAdder(),
          new LongAdder(),
          new LongAdder(),
          new LongAdder(),
          new LongAdder());
    }
  }

  /**
   * A tenant's operations a second.
   *
   * @param spanningWrites transactions over several shards
   * @param background writes of jobs, and reads of watches that catch up
   * @param work units of {@link io.quorate.runtime.fair.Work}, also of watches, expiries and jobs
   * @param jobWork the part of the work that moves, restores and purges cause
   * @param waitNanos the time that all operations together were queued, here and in gateways
   */
  public record Rate(
      double reads,
      double writesOfOneShard,
      double spanningWrites,
      double background,
      double work,
      double jobWork,
      double waitNanos) {
    public static final Rate NONE = new Rate(0, 0, 0, 0, 0, 0, 0);

    public double all() {
      return reads + writesOfOneShard + spanningWrites;
    }

    /**
     * Operations a second, where costly ones count by their work. Jobs don't count, since they end
     * by themselves.
     */
    public double load() {
      return Math.max(all(), (work - jobWork) / ORDINARY_WORK);
    }

    double meanWaitSeconds() {
      double operations = all() + background;
      return operations < DROPPED ? 0 : waitNanos / operations / 1e9;
    }

    /** The share of the writes that span shards. */
    public int spanningPercent() {
      return spanningWrites < IDLE
          ? 0
          : (int) Math.round(100 * spanningWrites / (writesOfOneShard + spanningWrites));
    }
  }

  TenantOperations(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.readNanos = nanoTime.getAsLong();
  }

  void countRead(int tenantId) {
    countsOf(tenantId).reads().increment();
  }

  void countWrite(Operation write) {
    Counts of = countsOf(write.tenantId());
    (write.plain() instanceof Operation.TransactShards
            ? of.spanningWrites()
            : of.writesOfOneShard())
        .increment();
  }

  void countWork(int tenantId, long work) {
    if (tenantId != 0 && work != 0) {
      countsOf(tenantId).work().add(work);
    }
  }

  void countBackground(int tenantId) {
    countsOf(tenantId).background().increment();
  }

  /** Attributes work that {@link #countWork} has counted to a job. */
  void attributeToJob(int tenantId, long work) {
    if (tenantId != 0) {
      countsOf(tenantId).jobWork().add(work);
    }
  }

  public void countWait(int tenantId, long nanos) {
    countsOf(tenantId).waitNanos().add(nanos);
  }

  private Counts countsOf(int tenantId) {
    Counts known = counts.get(tenantId);
    return known != null ? known : counts.computeIfAbsent(tenantId, first -> new Counts());
  }

  /** Starts a tenant's average again, since its load may have left with its shards. */
  synchronized void reset(int tenantId) {
    counts.remove(tenantId);
    rates.remove(tenantId);
  }

  /** The rates by tenant. */
  public synchronized Map<Integer, Rate> rates() {
    long nowNanos = nanoTime.getAsLong();
    double seconds = (nowNanos - readNanos) / 1e9;
    readNanos = nowNanos;
    counts.forEach((tenantId, count) -> {
      Rate last = rates.getOrDefault(tenantId, Rate.NONE);
      rates.put(
          tenantId,
          new Rate(
              average(last.reads(), count.reads(), seconds),
              average(last.writesOfOneShard(), count.writesOfOneShard(), seconds),
              average(last.spanningWrites(), count.spanningWrites(), seconds),
              average(last.background(), count.background(), seconds),
              average(last.work(), count.work(), seconds),
              average(last.jobWork(), count.jobWork(), seconds),
              average(last.waitNanos(), count.waitNanos(), seconds)));
    });
    rates.values().removeIf(rate -> rate.all() < DROPPED && rate.work() < DROPPED * Work.OPERATION);
    counts.keySet().retainAll(rates.keySet());
    return Map.copyOf(rates);
  }

  private static double average(double last, LongAdder count, double seconds) {
    return (last * WINDOW_SECONDS + count.sumThenReset()) / (WINDOW_SECONDS + seconds);
  }
}
