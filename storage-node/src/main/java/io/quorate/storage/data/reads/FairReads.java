package io.quorate.storage.data.reads;

import io.quorate.runtime.fair.FairQueue;
import io.quorate.runtime.fair.Work;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Fair queueing between tenants for the read threads of a node, so that heavy scans of one tenant
 * do not starve the others. When the queue is full, it sheds the newest task of the tenant with the
 * largest backlog.
 *
 * <p>The thread pool's own queue holds one wake-up per task queued here: a thread that takes one
 * runs whichever task is next in fair order. Thread-safe.
 */
public final class FairReads implements Executor {
  /** The quantum of one tenant's turn. */
  private static final int TURN = 64 * Work.OPERATION;

  private final Executor threads;
  private final int capacity;

  /** Guarded by this. */
  private final FairQueue<ReadTask> waiting = new FairQueue<>(TURN, ReadTask::cost);

  /**
   * Creates an empty queue in front of a thread pool.
   *
   * @param threads must be able to queue {@code capacity} tasks
   * @param capacity the maximum number of queued tasks
   */
  public FairReads(Executor threads, int capacity) {
    this.threads = threads;
    this.capacity = capacity;
  }

  /**
   * Queues a task, to be run in fair order.
   *
   * @param task a {@link ReadTask}
   * @throws RejectedExecutionException when the queue is full and the task's tenant has the largest
   *     backlog, or the thread pool is shutting down
   */
  @Override
  public void execute(Runnable task) {
    if (!(task instanceof ReadTask read)) {
      throw new IllegalArgumentException("a read says whose it is: " + task);
    }
    ReadTask displaced = null;
    synchronized (this) {
      if (waiting.size() >= capacity) {
        displaced = waiting.displace(read.tenantId(), read.cost());
        if (displaced == null) {
          throw new RejectedExecutionException("too many reads wait");
        }
      }
      waiting.add(read.tenantId(), read);
    }
    if (displaced == null) {
      invite(read);
    } else {
      displaced.refusal().run();
    }
  }

  /**
   * Submits a wake-up for a new task. If the pool rejects it, one task must be rejected too: this
   * one or, if another task's wake-up already ran it, the next.
   */
  @SuppressWarnings("ReferenceEquality") // compares by identity on purpose
  private void invite(ReadTask added) {
    try {
      threads.execute(this::runNext);
    } catch (RejectedExecutionException e) {
      ReadTask leftOver = removeLeftOver(added);
      if (leftOver == added) {
        throw e;
      }
      leftOver.refusal().run();
    }
  }

  @SuppressWarnings("ReferenceEquality") // as above
  private synchronized ReadTask removeLeftOver(ReadTask added) {
    int before = waiting.size();
    waiting.removeIf(task -> task == added);
    // There is one wake-up per task, except for the rejected one.
    return waiting.size() < before ? added : Objects.requireNonNull(waiting.poll());
  }

  private void runNext() {
    ReadTask next;
    synchronized (this) {
      next = waiting.poll();
    }
    if (next != null) {
      next.run();
    }
  }
}
