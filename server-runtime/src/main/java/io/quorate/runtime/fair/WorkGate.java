package io.quorate.runtime.fair;

import io.quorate.proto.op.Limits;
import io.quorate.runtime.pipeline.Pipeline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admission control for a resource that can't interrupt a task, such as a group's log. A fair order
 * alone does not protect a light request there, because it would always find costly work running.
 *
 * <ul>
 *   <li>While the resource is not {@linkplain Contention shared}, every task starts at once.
 *   <li>Each tenant may have one {@linkplain Work#TURN turn} of work running without queueing.
 *   <li>Further tasks wait in a fair queue for a window that all tenants share.
 *   <li>A task of more than one turn keeps its place in the window for a {@linkplain
 *       Work#pauseNanos pause} after it ends, if another tenant is sending light requests.
 *   <li>A task that waits for the network does not use the resource. So the window grows with the
 *       {@link Pipeline}, and the round trip does not count for the pause. Neither applies to a
 *       {@linkplain #submitLocal local} task.
 * </ul>
 *
 * <p>Thread-safe. Tasks start outside the lock: on the submitting thread, on one that ends another
 * task, or on the timer's.
 */
public final class WorkGate {
  private static final Logger LOG = LoggerFactory.getLogger(WorkGate.class);

  private static final long SWEEP_MS = 50;

  /** In the bound of the queue, a task counts at most as the largest request. */
  private static final long MAX_COUNTED_WORK = Limits.MAX_REQUEST_BYTES;

  /** Runs a task after a delay. */
  public interface Scheduler {
    void after(long delayMs, Runnable task);
  }

  /** The right to use the resource. */
  public interface Permit {
    /** For work that has passed no gate. */
    Permit FREE = work -> {};

    /** Ends the task, with the work that it really took; 0 if it failed. Only one call counts. */
    void release(long work);
  }

  private enum Kind {
    NORMAL,
    URGENT,
    LOCAL
  }

  private final int windowTurns;
  private final LongSupplier tripNanos;
  private final long capacity;
  private final Contention contention;
  private final LongSupplier nanoTime;
  private final Scheduler scheduler;

  // Guarded by this.
  private final FairQueue<Task> queue = new FairQueue<>(Work.TURN, task -> task.estimate);
  private final Map<Integer, Long> unqueuedWork = new HashMap<>();
  private long queuedWork;
  private long windowWork;
  private boolean isDraining;
  private boolean isSweepDue;

  /**
   * @param windowTurns how many costly tasks may run at once
   * @param queuedTurns the capacity of the queue
   * @param contention the caller records all requests in it, including those that skip the gate
   * @param tripNanos how long a task waits for the network, unless it is local; must not block
   */
  public WorkGate(
      int windowTurns,
      int queuedTurns,
      Contention contention,
      LongSupplier tripNanos,
      LongSupplier nanoTime,
      Scheduler scheduler) {
    this.windowTurns = windowTurns;
    this.tripNanos = tripNanos;
    this.capacity = (long) queuedTurns * Work.TURN;
    this.contention = contention;
    this.nanoTime = nanoTime;
    this.scheduler = scheduler;
  }

  /**
   * Starts a task now or in its turn, or rejects it. Exactly one of the callbacks runs.
   *
   * @param patienceMs how long the task may be queued
   * @param start must not block, and must release its permit sooner or later
   * @param reject runs if the task has waited too long, or is shed from a full queue
   */
  public void submit(
      int tenantId, long estimate, long patienceMs, Consumer<Permit> start, Runnable reject) {
    submit(tenantId, estimate, patienceMs, Kind.NORMAL, start, reject);
  }

  /** Submits a task that does not wait for the network, and so uses the resource all its time. */
  public void submitLocal(
      int tenantId, long estimate, long patienceMs, Consumer<Permit> start, Runnable reject) {
    submit(tenantId, estimate, patienceMs, Kind.LOCAL, start, reject);
  }

  /**
   * Submits a task that others wait for, such as one that holds locks. It overtakes its tenant's
   * other tasks, and starts without a turn instead of being rejected.
   */
  public void submitUrgent(int tenantId, long estimate, long patienceMs, Consumer<Permit> start) {
    submit(tenantId, estimate, patienceMs, Kind.URGENT, start, () -> start.accept(Permit.FREE));
  }

  private void submit(
      int tenantId,
      long estimate,
      long patienceMs,
      Kind kind,
      Consumer<Permit> start,
      Runnable reject) {
    long nowNanos = nanoTime.getAsLong();
    if (!contention.isShared(nowNanos)) {
      start.accept(Permit.FREE);
      return;
    }
    long deadlineNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(patienceMs);
    Task task =
        new Task(tenantId, Math.max(Work.OPERATION, estimate), deadlineNanos, kind, start, reject);
    if (skipsQueue(task)) {
      task.start();
    } else {
      List<Task> shed = enqueue(task);
      drain();
      shed.forEach(each -> each.reject.run());
    }
  }

  private synchronized boolean skipsQueue(Task task) {
    long work = unqueuedWork.getOrDefault(task.tenantId, 0L) + task.estimate;
    task.isUnqueued = work <= Work.TURN;
    if (task.isUnqueued) {
      unqueuedWork.put(task.tenantId, work);
    }
    return task.isUnqueued;
  }

  /** Returns the tasks that are shed, which may include this one. */
  private synchronized List<Task> enqueue(Task task) {
    List<Task> shed = new ArrayList<>(0);
    while (!queue.isEmpty() && queuedWork + task.countedWork() > capacity) {
      Task displaced = queue.displace(task.tenantId, task.estimate);
      if (displaced == null) {
        shed.add(task);
        return shed;
      }
      queuedWork -= displaced.countedWork();
      shed.add(displaced);
    }
    if (task.kind == Kind.URGENT) {
      queue.putBack(task.tenantId, task);
    } else {
      queue.add(task.tenantId, task);
    }
    queuedWork += task.countedWork();
    sweepLater();
    return shed;
  }

  /** One thread at a time starts tasks, so that tasks that end at once don't recurse. */
  private void drain() {
    synchronized (this) {
      if (isDraining) {
        return;
      }
      isDraining = true;
    }
    for (Task task = nextOrStop(); task != null; task = nextOrStop()) {
      task.start();
    }
  }

  private synchronized @Nullable Task nextOrStop() {
    int depth = Pipeline.depth(tripNanos.getAsLong());
    long slotWork = (long) Work.TURN * depth;
    Task next = windowWork < windowTurns * slotWork ? queue.poll() : null;
    if (next == null) {
      isDraining = false;
    } else {
      queuedWork -= next.countedWork();
      next.heldWork = Math.min(next.estimate * (next.kind == Kind.LOCAL ? depth : 1), slotWork);
      windowWork += next.heldWork;
    }
    return next;
  }

  private void sweepLater() {
    if (!isSweepDue && !queue.isEmpty()) {
      isSweepDue = true;
      scheduler.after(SWEEP_MS, () -> takeOverdue().forEach(task -> task.reject.run()));
    }
  }

  private synchronized List<Task> takeOverdue() {
    long nowNanos = nanoTime.getAsLong();
    List<Task> overdue = new ArrayList<>(0);
    queue.removeIf(task -> nowNanos - task.deadlineNanos >= 0 && overdue.add(task));
    overdue.forEach(task -> queuedWork -= task.countedWork());
    isSweepDue = false;
    sweepLater();
    return overdue;
  }

  private void vacate(Task task, long work) {
    synchronized (this) {
      if (task.isUnqueued) {
        unqueuedWork.computeIfPresent(
            task.tenantId, (id, held) -> held == task.estimate ? null : held - task.estimate);
      } else {
        windowWork -= task.heldWork;
        queue.correct(task.tenantId, work - task.estimate);
      }
    }
    drain();
  }

  private final class Task implements Permit {
    final int tenantId;
    final long estimate;
    final long deadlineNanos;
    final Kind kind;
    final Consumer<Permit> start;
    final Runnable reject;
    final AtomicBoolean isReleased = new AtomicBoolean();
    boolean isUnqueued;
    long startedNanos;
    long heldWork;

    Task(
        int tenantId,
        long estimate,
        long deadlineNanos,
        Kind kind,
        Consumer<Permit> start,
        Runnable reject) {
      this.tenantId = tenantId;
      this.estimate = estimate;
      this.deadlineNanos = deadlineNanos;
      this.kind = kind;
      this.start = start;
      this.reject = reject;
    }

    long countedWork() {
      return Math.min(estimate, MAX_COUNTED_WORK);
    }

    void start() {
      startedNanos = nanoTime.getAsLong();
      try {
        start.accept(this);
      } catch (RuntimeException e) {
        LOG.error("admitted task failed to start tenant={}", tenantId, e);
        release(0);
      }
    }

    @Override
    public void release(long work) {
      if (isReleased.compareAndSet(false, true)) {
        long pauseMs = pauseMs(work);
        if (pauseMs > 0) {
          scheduler.after(pauseMs, () -> vacate(this, work));
        } else {
          vacate(this, work);
        }
      }
    }

    private long pauseMs(long work) {
      long waitedNanos = kind == Kind.LOCAL ? 0 : tripNanos.getAsLong();
      long usedNanos = Math.max(0, nanoTime.getAsLong() - startedNanos - waitedNanos);
      // A neighbour that waits for this task sends nothing more, so the task's start counts.
      return contention.hasLightNeighbour(tenantId, startedNanos)
          ? TimeUnit.NANOSECONDS.toMillis(Work.pauseNanos(work, usedNanos))
          : 0;
    }
  }
}
