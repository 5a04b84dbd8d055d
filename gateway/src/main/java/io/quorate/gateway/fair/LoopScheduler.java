package io.quorate.gateway.fair;

import io.quorate.gateway.batch.LoopTimer;
import io.quorate.proto.vertx.VertxContexts;
import io.quorate.runtime.fair.Contention;
import io.quorate.runtime.fair.FairQueue;
import io.quorate.runtime.fair.Work;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Shares one event loop between the costly tasks of tenants: parsing, serializing and notifying
 * watchers. A task runs at once if its tenant is alone or within a small allowance. Other tasks
 * wait in a fair queue, of which one {@linkplain Work#TURN turn} runs between two polls of the
 * sockets. Beside a light tenant, each turn is followed by a pause of the same length, or a longer
 * one after a very large task.
 *
 * <p>No task is rejected, since it may be the response to an applied write. Callers bound the
 * queue: a request or watch has one task at most, and charges its bytes to a buffer budget. On its
 * event loop only.
 */
public final class LoopScheduler {
  /** The work of one byte of a request that may consist of many small operations. */
  public static final int PARSED_BYTE = 8;

  private static final long SMALL_WORK = Work.TURN / 8;
  private static final long ALLOWANCE_MS = 2;

  /** An ordinary turn may have taken long because the process was paused. */
  private static final long MAX_PAUSE_NANOS = 20_000_000;

  private record Task(int tenantId, long work, Promise<Void> turn) {}

  private final LoopTimer timer;
  private final Contention contention = new Contention();
  private final FairQueue<Task> queue = new FairQueue<>(Work.TURN, Task::work);
  private final Map<Integer, Integer> queuedTasks = new HashMap<>();
  private final Map<Integer, Long> usedAllowance = new HashMap<>();
  private boolean isScheduled;

  public LoopScheduler(LoopTimer timer) {
    this.timer = timer;
  }

  /** Records that a tenant uses this event loop. It counts as light unless it has queued tasks. */
  public void saw(int tenantId) {
    contention.saw(
        tenantId, hasQueued(tenantId) ? Long.MAX_VALUE : Work.OPERATION, timer.nanoTime());
  }

  private boolean hasQueued(int tenantId) {
    return !queue.isEmpty() && queuedTasks.containsKey(tenantId);
  }

  /**
   * Whether a request's task may run now, as a small one always may. Otherwise it needs a {@link
   * #turn}.
   */
  public boolean admits(int tenantId, long work) {
    return work <= SMALL_WORK || admitsPart(tenantId, work);
  }

  /** As {@link #admits}, for one of the many tasks that a single event can cause, however small. */
  public boolean admitsPart(int tenantId, long work) {
    if (!contention.isShared(timer.nanoTime())) {
      return true;
    }
    long used = usedAllowance.getOrDefault(tenantId, 0L) + work;
    if (used > Work.TURN || hasQueued(tenantId)) {
      return false;
    }
    if (usedAllowance.isEmpty()) {
      // Unlike the clock, a timer does not advance while the event loop is blocked.
      timer.schedule(ALLOWANCE_MS, usedAllowance::clear);
    }
    usedAllowance.put(tenantId, used);
    return true;
  }

  /** Queues a task, which consists of the future's listeners. The future never fails. */
  public Future<Void> turn(int tenantId, long work) {
    Task task = new Task(tenantId, Math.max(Work.OPERATION, work), promiseOfRequest());
    queue.add(tenantId, task);
    queuedTasks.merge(tenantId, 1, Integer::sum);
    if (!isScheduled) {
      runAfter(0);
    }
    return task.turn().future();
  }

  /** Passes a value on to the task that handles it, now or in its turn. */
  public <T> Future<T> inTurn(int tenantId, long work, T value) {
    return admits(tenantId, work) ? Future.succeededFuture(value) : turn(tenantId, work).map(value);
  }

  /** Its listeners run on the current request's context, which holds the request's trace. */
  static <T> Promise<T> promiseOfRequest() {
    return VertxContexts.promise();
  }

  /** Netty runs queued tasks back to back, but polls its sockets before a new timer. */
  private void runAfter(long pauseNanos) {
    isScheduled = true;
    timer.scheduleNanos(Math.max(1, pauseNanos), this::runTurn);
  }

  private void runTurn() {
    if (queue.isEmpty()) {
      isScheduled = false;
      return;
    }
    long begunNanos = timer.nanoTime();
    boolean pauses = false;
    long work = 0;
    try {
      while (work < Work.TURN && !queue.isEmpty()) {
        Task task = Objects.requireNonNull(queue.poll());
        queuedTasks.computeIfPresent(task.tenantId(), (id, count) -> count == 1 ? null : count - 1);
        work += task.work();
        pauses |= contention.hasLightNeighbour(task.tenantId(), begunNanos);
        task.turn().complete();
      }
    } finally {
      long tookNanos = timer.nanoTime() - begunNanos;
      runAfter(
          pauses
              ? Math.max(Math.min(MAX_PAUSE_NANOS, tookNanos), Work.pauseNanos(work, tookNanos))
              : 0);
    }
  }
}
