package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import com.alipay.sofa.jraft.util.ThreadId;
import com.alipay.sofa.jraft.util.Utils;
import io.quorate.proto.time.AlignedTimer;
import io.quorate.proto.vertx.VertxContexts;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * The scheduler of a leader's replicators, which coalesces heartbeats. JRaft sets a heartbeat's
 * timer when the previous reply arrives, which is on the event loop of the follower's stream. The
 * next heartbeat is sent on that loop at a multiple of the interval, so it wakes no other thread,
 * and shares a message with those of the other groups. Thread-safe.
 */
final class HeartbeatScheduler implements Scheduler {
  /** JRaft shortens the delay by the time that it has spent on the reply. */
  private static final long SLACK_MS = 5;

  private final Scheduler jraft;
  private final ReplicatorGroup replicators;
  private final long intervalMs;
  private final IdleHeartbeats idle;

  /**
   * @param jraft runs all other timers
   */
  HeartbeatScheduler(Scheduler jraft, ReplicatorGroup replicators, long intervalMs) {
    this.jraft = jraft;
    this.replicators = replicators;
    this.intervalMs = intervalMs;
    this.idle = new IdleHeartbeats(intervalMs);
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    Context context = Vertx.currentContext();
    if (Math.abs(unit.toMillis(delay) - intervalMs) > SLACK_MS
        || !Context.isOnEventLoopThread()
        || context == null) {
      return jraft.schedule(task, delay, unit);
    }
    return new AlignedTimeout(VertxContexts.eventLoop(context), task, unit.toNanos(delay)).timer;
  }

  /** Confined to its event loop. */
  private final class AlignedTimeout {
    private final ScheduledExecutorService loop;
    private final Runnable task;
    private final long dueNanos;
    private final ScheduledFuture<?> timer;

    AlignedTimeout(ScheduledExecutorService loop, Runnable task, long delayNanos) {
      this.loop = loop;
      this.task = task;
      this.dueNanos = System.nanoTime() + delayNanos;
      this.timer = inNextInterval(this::expire);
    }

    private ScheduledFuture<?> inNextInterval(Runnable step) {
      return loop.schedule(step, AlignedTimer.delayNanos(intervalMs), TimeUnit.NANOSECONDS);
    }

    private void expire() {
      List<ThreadId> all = replicators.listReplicators();
      for (ThreadId id : all) {
        // This thread has written the field, so the comparison needs no lock.
        if (timer.equals(PrivateField.HEARTBEAT_TIMER.of((Replicator) id.getData()))) {
          // A replicator that has stopped sends nothing.
          Runnable send = () -> Replicator.sendHeartbeat(id, null);
          if (skips(id, all)) {
            var _ = inNextInterval(send);
          } else {
            send.run();
          }
          return;
        }
      }
      // The pause after a rejected message is as long, but its task may read the log.
      var _ = jraft.schedule(task, dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  private boolean skips(ThreadId id, List<ThreadId> all) {
    ReplicatorOptions own = optionsOf(id);
    long nowMs = Utils.monotonicMs();
    int rank = 0;
    int followers = 0;
    for (ThreadId otherId : all) {
      ReplicatorOptions other = optionsOf(otherId);
      if (nowMs - Replicator.getLastRpcSendTimestamp(otherId) > 3 * intervalMs) {
        return false; // A follower that is cut off would join either half.
      }
      if (other.getReplicatorType().isFollower()) {
        followers++;
        if (PeerIds.nodeId(other.getPeerId()).compareTo(PeerIds.nodeId(own.getPeerId())) < 0) {
          rank++;
        }
      }
    }
    return idle.skips(
        rank,
        followers,
        Replicator.getLastRpcSendTimestamp(id),
        own.getBallotBox().getLastCommittedIndex(),
        nowMs);
  }

  private static ReplicatorOptions optionsOf(ThreadId id) {
    return PrivateField.OWN_OPTIONS.of((Replicator) id.getData());
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable task, long firstDelay, long period, TimeUnit unit) {
    return jraft.scheduleAtFixedRate(task, firstDelay, period, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, long firstDelay, long delay, TimeUnit unit) {
    return jraft.scheduleWithFixedDelay(task, firstDelay, delay, unit);
  }

  @Override
  public void shutdown() {
    jraft.shutdown();
  }
}
