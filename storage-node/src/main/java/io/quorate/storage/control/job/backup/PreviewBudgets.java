package io.quorate.storage.control.job.backup;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The time that previews of restores have on a node. They share a few threads, so a tenant's newer
 * preview shortens its earlier ones. Otherwise those would use up the time of the newer one, and a
 * stream of them that of all other tenants' previews. Thread-safe.
 */
final class PreviewBudgets {
  /** The most time that is left to a preview once a newer one has begun. */
  static final long SUPERSEDED_MS = 1_000;

  private final LongSupplier nanoTime;

  /** Only budgets that had time left when the last one began. Guarded by this. */
  private final Map<Part, Budget> newest = new HashMap<>();

  private record Part(int tenantId, String groupId) {}

  /** The end of a preview's time. As a supplier, it says whether that has passed. */
  final class Budget implements BooleanSupplier {
    private volatile long endNanos;

    private Budget(long ms) {
      endIn(ms);
    }

    private void endIn(long ms) {
      endNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(ms);
    }

    long leftMs() {
      return Math.max(0, TimeUnit.NANOSECONDS.toMillis(endNanos - nanoTime.getAsLong()));
    }

    @Override
    public boolean getAsBoolean() {
      return leftMs() == 0;
    }
  }

  PreviewBudgets(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Begins a group's part of a preview. Of two parts, the one that ends later is the newer. */
  synchronized Budget begin(int tenantId, String groupId, long ms) {
    newest.values().removeIf(Budget::getAsBoolean);
    Budget budget = new Budget(ms);
    newest.merge(new Part(tenantId, groupId), budget, PreviewBudgets::supersede);
    return budget;
  }

  /** Shortens the older of two budgets, and returns the newer. */
  private static Budget supersede(Budget running, Budget arriving) {
    boolean isInOrder = arriving.endNanos - running.endNanos >= 0;
    Budget older = isInOrder ? running : arriving;
    older.endIn(Math.min(older.leftMs(), SUPERSEDED_MS));
    return isInOrder ? arriving : running;
  }
}
