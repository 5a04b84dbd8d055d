package io.quorate.storage.control.controller;

import io.quorate.internal.v1.CatalogView;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.control.admin.FutureTimes;
import io.quorate.storage.control.catalog.StoredCatalog;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.platform.clock.MonotonicClock;
import java.util.concurrent.TimeUnit;

/**
 * Corrects {@link FutureTimes} at the leader of {@code meta}. That visits all tenants, so it runs
 * only after an election, after a step of the clock, and otherwise seldom. On the reconciler
 * thread.
 */
final class TimeRepair {
  private static final long INTERVAL_MS = TimeUnit.MINUTES.toMillis(10);

  private final PendingStep step = new PendingStep();
  private ClusterTime previous = ClusterTime.exactly(0);
  private long checkedTerm;
  private long dueMs;

  void tick(Group meta, CatalogView view, ClusterTime time) {
    if (!time.isKnown() || !step.isDone()) {
      return;
    }
    boolean wentBack =
        time.isFuture(previous.latestMs())
            || previous.nowMs() > time.nowMs() + ClusterTime.MAX_SKEW_MS;
    previous = time;
    long term = meta.replica().status().term();
    if (!wentBack && term == checkedTerm && MonotonicClock.nowMs() < dueMs) {
      return;
    }
    checkedTerm = term;
    dueMs = MonotonicClock.nowMs() + INTERVAL_MS;
    meta.readOwnLocally(keys -> FutureTimes.plan(new StoredCatalog(keys), view, time))
        .ifPresent(change -> {
          // More may be left, and the change may fail.
          dueMs = MonotonicClock.nowMs() + 1_000;
          step.begin(meta.propose(change), "correcting times that a wrong clock has stored");
        });
  }
}
