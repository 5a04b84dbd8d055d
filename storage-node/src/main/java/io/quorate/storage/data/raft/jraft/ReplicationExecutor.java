package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.NamedThreadFactory;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RunnableFuture;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Thread pool for JRaft's asynchronous tasks.
 *
 * <p>Most tasks notify a follower's replicator of a new entry. JRaft submits them from the group's
 * apply queue, which would wake a thread per follower and entry for a few microseconds of work. So
 * they run inline when the apply queue's thread submits them. This can't deadlock: that thread
 * holds only the node's lock, and JRaft also takes a replicator's lock under the node's elsewhere
 * (when it steps down), never in the reverse order. All other tasks (closures, snapshot transfers,
 * read rounds that must start or complete on another thread) may block and get a thread.
 *
 * <p>JRaft's registry of pools is static and keyed by group id, so there is one pool per process.
 */
final class ReplicationExecutor extends ThreadPoolExecutor {
  private static final int IDLE_THREADS = 2;
  private static final int MAX_THREADS = 1_024;
  private static final long IDLE_SECONDS = 30;

  private static final String APPLY_QUEUE_THREAD = "JRaft-NodeImpl-Disruptor-";
  private static final String NEW_ENTRY_TASKS = LogManagerImpl.class.getName() + "$$Lambda";

  private static final ReplicationExecutor INSTANCE = new ReplicationExecutor();
  private static final Set<String> REGISTERED = ConcurrentHashMap.newKeySet();

  private final LongAdder inlineTasks = new LongAdder();

  private ReplicationExecutor() {
    super(
        IDLE_THREADS,
        MAX_THREADS,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        new NamedThreadFactory("raft-tasks-", true));
  }

  /** Registers the pool for a group, before its replica is created. Idempotent. */
  static void serve(String groupId) {
    if (REGISTERED.add(groupId)) {
      ThreadPoolsFactory.registerThreadPool(groupId, INSTANCE);
    }
  }

  /** The executor for work that must not run under JRaft's locks or on an apply thread. */
  static Executor threads() {
    return INSTANCE;
  }

  /**
   * How many tasks ran inline. They are recognized by the names of JRaft's classes and threads, so
   * a test checks this count: an upgrade of JRaft could otherwise turn the inline path off
   * silently.
   */
  static long inlineTasks() {
    return INSTANCE.inlineTasks.sum();
  }

  @Override
  protected <T> RunnableFuture<T> newTaskFor(Runnable task, T value) {
    return isNewEntry(task) ? new Inline<>(task, value) : super.newTaskFor(task, value);
  }

  private static boolean isNewEntry(Runnable task) {
    return task.getClass().getName().startsWith(NEW_ENTRY_TASKS)
        && Thread.currentThread().getName().startsWith(APPLY_QUEUE_THREAD);
  }

  @Override
  public void execute(Runnable task) {
    if (task instanceof Inline) {
      inlineTasks.increment();
      task.run();
    } else {
      super.execute(task);
    }
  }

  /** A task that runs on the submitting thread. */
  private static final class Inline<T> extends FutureTask<T> {
    Inline(Runnable task, T value) {
      super(task, value);
    }
  }
}
