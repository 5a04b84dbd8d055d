package io.quorate.storage.data.commit;

import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.group.TaskTimer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admission control at a home group, before an attempt takes any lock. Each tenant has an {@link
 * AttemptWindow} and a FIFO queue of its own, so its stuck transactions delay no other tenant. A
 * transaction is rejected once it has been queued for half of its time, or has too little left to
 * finish. The lock queue bounds the number and the memory of those that are queued.
 *
 * <p>Thread-safe and non-blocking. Attempts start outside the lock.
 */
final class AttemptAdmission {
  /** Below the limits of the state machine on a tenant's intents and commit records. */
  static final int MAX_RUNNING = 320;

  /** With the blocked ones. A participant whose lock queue is full would reject them later. */
  private static final int MAX_ADMITTED = 768;

  /** A blocked attempt causes no work, but many can wake at once, so this part of it counts. */
  private static final int BLOCKED_PART = 4;

  /**
   * An attempt of this age counts as blocked, for example by a group that failed after its vote.
   */
  private static final long STUCK_MS = 3_000;

  private static final long MAX_SLACK_MS = 2_000;

  /** The rate of a slow group, for timeouts before the latency shows a new load. */
  private static final long SLOW_WORK_PER_MS = 512;

  private static final long SWEEP_MS = 50;

  /** A decide waits only briefly for its turn, so this window is what protects a light tenant. */
  private static final long SHARED_WINDOW = 2L * Work.TURN;

  static final int LIGHT_ATTEMPTS = 16;

  /** A confirm does not wait for a turn, so all light attempts together fit the shared window. */
  static final long LIGHT_WORK = SHARED_WINDOW / LIGHT_ATTEMPTS;

  private final IntPredicate hasLightNeighbour;
  private final LongSupplier nanoTime;
  private final TaskTimer timer;

  // Guarded by this, like the fields of tenants and slots.
  private final Map<Integer, TenantAttempts> tenants = new HashMap<>();
  private final Set<TenantAttempts> overloaded = new LinkedHashSet<>();
  private final Deque<Runnable> verdicts = new ArrayDeque<>();
  private boolean isDelivering;
  private boolean isSweepDue;

  private final class TenantAttempts {
    final int tenantId;
    final AttemptWindow window = new AttemptWindow(overloaded.size());
    final Deque<Slot> queued = new ArrayDeque<>();

    /** The admitted attempts that are not blocked. */
    final Set<Slot> running = new LinkedHashSet<>();

    int admitted;
    long work;
    long blockedWork;

    /** Attempts that wait for one hot key leave half of the window to the others. */
    boolean isWindowFull() {
      long size =
          hasLightNeighbour.test(tenantId) ? Math.min(SHARED_WINDOW, window.size()) : window.size();
      return work - blockedWork + Math.min(blockedWork, size / 2) >= size;
    }

    TenantAttempts(int tenantId) {
      this.tenantId = tenantId;
    }
  }

  /** One attempt's place in the queue, and then in the window. */
  final class Slot {
    private final TenantAttempts tenant;
    private final int waitMs;
    private final long arrivedNanos = nanoTime.getAsLong();
    private final CompletableFuture<Boolean> isAdmitted = new CompletableFuture<>();
    private long weight;
    private long startedNanos;

    private Slot(TenantAttempts tenant, long weight, int waitMs) {
      this.tenant = tenant;
      this.weight = weight;
      this.waitMs = waitMs;
    }

    /** If it completes with true, the caller must {@link #release} the slot once. */
    CompletionStage<Boolean> isAdmitted() {
      return isAdmitted;
    }

    long leftMs() {
      return waitMs - msSince(arrivedNanos);
    }

    /** How much longer than usual a call may take because of the tenant's load. */
    long slackMs() {
      synchronized (AttemptAdmission.this) {
        long latencyMs = tenant.window.latencyMs();
        return Math.min(MAX_SLACK_MS, Math.max(tenant.work / SLOW_WORK_PER_MS, 4 * latencyMs));
      }
    }

    /** Whether other transactions of the tenant are queued. */
    boolean isWanted() {
      synchronized (AttemptAdmission.this) {
        return !tenant.queued.isEmpty();
      }
    }

    /** Whether another attempt of the tenant has waited for a lock, or for a failed group. */
    boolean isContended() {
      synchronized (AttemptAdmission.this) {
        return tenant.admitted > tenant.running.size();
      }
    }

    /**
     * Whether the attempt is small and one of few, so that its latency matters more than its work.
     */
    boolean isLight() {
      synchronized (AttemptAdmission.this) {
        return weight <= LIGHT_WORK && tenant.admitted <= LIGHT_ATTEMPTS;
      }
    }

    /** Reports that the attempt waits for a lock or for a failed group. */
    void blocked() {
      synchronized (AttemptAdmission.this) {
        discount();
        advance(tenant);
      }
      deliver();
    }

    private void discount() {
      if (tenant.running.remove(this)) {
        tenant.work -= weight - weight / BLOCKED_PART;
        weight /= BLOCKED_PART;
        tenant.blockedWork += weight;
      }
    }

    void release(boolean hasCommitted) {
      synchronized (AttemptAdmission.this) {
        if (!tenant.running.remove(this)) {
          tenant.blockedWork -= weight;
        } else if (hasCommitted) {
          boolean isLimiting =
              !tenant.queued.isEmpty()
                  && tenant.isWindowFull()
                  && tenant.work >= tenant.window.size();
          tenant.window.committed(weight, msSince(startedNanos), isLimiting, overloaded.size());
        }
        tenant.work -= weight;
        tenant.admitted--;
        advance(tenant);
      }
      deliver();
    }

    /** Without running attempts, the latency is outdated, and only a new one can measure it. */
    private boolean rejectIfLate() {
      long neededMs = tenant.running.isEmpty() ? 0 : tenant.window.latencyMs() * 3 / 2;
      boolean isLate =
          Math.max(0, leftMs()) < neededMs
              || (overloaded.contains(tenant) && leftMs() < waitMs / 2);
      return isLate && verdicts.add(() -> isAdmitted.complete(false));
    }
  }

  AttemptAdmission(IntPredicate hasLightNeighbour, LongSupplier nanoTime, TaskTimer timer) {
    this.hasLightNeighbour = hasLightNeighbour;
    this.nanoTime = nanoTime;
    this.timer = timer;
  }

  /**
   * Queues an attempt.
   *
   * @param estimate its work in all groups
   * @param waitMs the time until its deadline
   */
  Slot enter(int tenantId, long estimate, int waitMs) {
    Slot slot;
    synchronized (this) {
      TenantAttempts tenant = tenants.computeIfAbsent(tenantId, TenantAttempts::new);
      slot = new Slot(tenant, AttemptWindow.weightOf(estimate), waitMs);
      tenant.queued.add(slot);
      advance(tenant);
    }
    deliver();
    return slot;
  }

  /** Admits what fits into a tenant's window; under the lock. */
  private void advance(TenantAttempts tenant) {
    while (!tenant.queued.isEmpty()
        && !tenant.isWindowFull()
        && tenant.admitted < MAX_ADMITTED
        && tenant.running.size() < MAX_RUNNING) {
      Slot slot = tenant.queued.remove();
      if (!slot.rejectIfLate()) {
        slot.startedNanos = nanoTime.getAsLong();
        tenant.running.add(slot);
        tenant.admitted++;
        tenant.work += slot.weight;
        verdicts.add(() -> slot.isAdmitted.complete(true));
      }
    }
    if (tenant.queued.isEmpty()) {
      overloaded.remove(tenant);
      if (tenant.admitted == 0) {
        tenants.remove(tenant.tenantId);
      }
    } else {
      overloaded.add(tenant);
      if (!isSweepDue) {
        isSweepDue = true;
        timer.after(SWEEP_MS, this::sweep);
      }
    }
  }

  private void sweep() {
    synchronized (this) {
      isSweepDue = false;
      for (TenantAttempts tenant : List.copyOf(overloaded)) {
        long stuckMs = Math.max(STUCK_MS, 4 * tenant.window.latencyMs());
        tenant.running.stream()
            .takeWhile(slot -> msSince(slot.startedNanos) >= stuckMs)
            .toList()
            .forEach(Slot::discount);
        tenant.queued.removeIf(Slot::rejectIfLate);
        advance(tenant);
      }
    }
    deliver();
  }

  /** One thread at a time delivers, so that attempts that fail at once don't recurse. */
  private void deliver() {
    synchronized (this) {
      if (isDelivering) {
        return;
      }
      isDelivering = true;
    }
    for (Runnable verdict = nextVerdict(); verdict != null; verdict = nextVerdict()) {
      verdict.run();
    }
  }

  private synchronized @Nullable Runnable nextVerdict() {
    isDelivering = !verdicts.isEmpty();
    return verdicts.poll();
  }

  private long msSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - nanos);
  }
}
