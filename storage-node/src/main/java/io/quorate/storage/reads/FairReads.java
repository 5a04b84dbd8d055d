package io.quorate.storage.reads;

import io.quorate.proto.fair.FairQueue;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Fair queueing between tenants for the read threads of a node, so that heavy scans of one tenant
 * do not starve the others. When the queue is full, it sheds the newest task of the tenant with the
 * largest backlog.
 *
 * <p>The threads' own queue holds nothing but as many invitations as there are tasks here: who
 * takes one takes the task whose turn it is then. Thread-safe.
 */
public final class FairReads implements Executor {
  /** Gets that a turn is worth. */
  private static final int TURN = 64;

  private final Executor threads;
  private final int capacity;

  /** Guarded by this. */
  private final FairQueue<ReadTask> waiting = new FairQueue<>(TURN, ReadTask::cost);

  /**
   * Nothing waits yet.
   *
   * @param threads has room for as many tasks as {@code capacity}
   * @param capacity tasks that may wait
   */
  public FairReads(Executor threads, int capacity) {
    this.threads = threads;
    this.capacity = capacity;
  }

  /**
   * Runs a task when it is its turn.
   *
   * @param task a {@link ReadTask}
   * @throws RejectedExecutionException when too many wait and its tenant has the most of them, or
   *     the threads are ending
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
   * Invites a thread for one task more. If there is none, one task is left over that nobody will
   * take: this one, or, if another's invitation was used for it, the next.
   */
  @SuppressWarnings("ReferenceEquality") // that very task, and none like it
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
    // There are as many invitations as tasks, but for the one that failed.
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
