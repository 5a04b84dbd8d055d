package io.quorate.storage.group;

import io.quorate.proto.time.RepeatedTask;
import io.quorate.storage.apply.Checkpoint;
import io.quorate.storage.apply.StateView;
import io.quorate.storage.command.Command;
import io.quorate.storage.mvcc.Position;
import io.quorate.storage.raft.RaftReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodic maintenance of a group. Every replica reclaims disk space and times out long polls; the
 * leader also proposes compactions and checksum checkpoints.
 *
 * <p>Every replica samples revisions, so that a new leader knows the retention window at once, and
 * so that each can reject reads that are older than a tenant's own window. An idle group gets no
 * more entries once its history is compacted and its last checksum is compared. The scheduler runs
 * one tick at a time.
 */
public final class Housekeeping implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);

  /** How often long polls are checked for timeouts. */
  private static final long WAITS_EVERY_MS = 1_000;

  /**
   * Maintenance intervals and history retention.
   *
   * @param intervalMs between ticks
   * @param windowMs how long history is kept at least, unless a size limit is reached
   * @param windowRevisions how many revisions of history are kept at most
   * @param windowBytes how many bytes of history are kept at most
   * @param checkpointEveryMs the time between checkpoints of a group that has writes
   */
  public record Settings(
      long intervalMs,
      long windowMs,
      long windowRevisions,
      long windowBytes,
      long checkpointEveryMs) {
    public static final Settings DEFAULT =
        new Settings(10_000, TimeUnit.MINUTES.toMillis(10), 100_000, 2L << 30, 30_000);
  }

  private final Group group;
  private final Settings settings;
  private final IntToLongFunction tenantWindowMs;
  private final LongSupplier monotonicMs;
  private final CompactionWindow window;
  private final List<ScheduledFuture<?>> tasks = new ArrayList<>();
  private final AtomicInteger underWay = new AtomicInteger();
  private boolean hasCheckpointed;
  private long lastCheckpointMs;
  // As of the previous tick; Long.MAX_VALUE: no leader was known.
  private long knownCommitIndex = Long.MAX_VALUE;
  private long copiedBytes;

  /**
   * Creates the maintenance of a group, and installs its limits on historical reads.
   *
   * @param tenantWindowMs how far back a tenant may read; 0 for all retained history
   * @param monotonicMs monotonic time, from any origin
   */
  public Housekeeping(
      Group group, Settings settings, IntToLongFunction tenantWindowMs, LongSupplier monotonicMs) {
    this.group = group;
    this.settings = settings;
    this.tenantWindowMs = tenantWindowMs;
    this.monotonicMs = monotonicMs;
    this.window = new CompactionWindow(settings.windowMs(), settings.windowRevisions());
    group.readHistory(this::oldestReadable, this::revisionBefore);
  }

  /** The oldest revision that a tenant may read; 0 for no limit. For any thread. */
  private long oldestReadable(int tenantId) {
    long windowMs = tenantWindowMs.applyAsLong(tenantId);
    return windowMs == 0 ? 0 : window.presentAt(monotonicMs.getAsLong() - windowMs);
  }

  private long revisionBefore(long ageMs) {
    return window.sampledAt(monotonicMs.getAsLong() - ageMs, 2 * settings.intervalMs());
  }

  public synchronized void start(ScheduledExecutorService scheduler) {
    repeat(scheduler, "housekeeping", this::tick, settings.intervalMs());
    repeat(scheduler, "ending long waits", group::endLongWaits, WAITS_EVERY_MS);
  }

  private void repeat(
      ScheduledExecutorService scheduler, String name, Runnable task, long everyMs) {
    Runnable repeated = new RepeatedTask(name + " of group " + group.groupId(), task);
    tasks.add(scheduler.scheduleWithFixedDelay(repeated, everyMs, everyMs, TimeUnit.MILLISECONDS));
  }

  /** Runs one maintenance pass; call it directly when {@link #start} is not used. */
  public synchronized void tick() {
    long nowMs = monotonicMs.getAsLong();
    Position position = group.machine().position();
    if (isUpToDate()) {
      window.sample(nowMs, position.revision());
    }
    group.machine().reclaimSpace();
    if (group.machine().failure() != null || !group.replica().isLeader()) {
      return;
    }
    if (underWay.get() > 0) {
      // A stalled group would otherwise queue one command of each kind per tick.
      return;
    }
    long compact = Math.min(group.keptRevision(), compactRevision(nowMs));
    if (compact > position.compactRevision()) {
      propose(new Command.Compact(compact));
    }
    if (!hasCheckpointed || nowMs - lastCheckpointMs >= settings.checkpointEveryMs()) {
      checkpoint(nowMs, position);
    }
  }

  /**
   * Whether this replica has the group's latest revision. A partitioned or lagging follower must
   * not sample its stale revision, or it would read too far back after it is elected.
   */
  private boolean isUpToDate() {
    RaftReplica replica = group.replica();
    RaftReplica.Status status = replica.status();
    boolean follows =
        status.leaderId() != null
            && status.appliedIndex() >= knownCommitIndex
            && replica.copiedBytes() == copiedBytes;
    knownCommitIndex = status.leaderId() == null ? Long.MAX_VALUE : status.committedIndex();
    copiedBytes = replica.copiedBytes();
    return follows || replica.isLeader();
  }

  /** The compact revision that satisfies the limits on the age and size of the history. */
  private long compactRevision(long nowMs) {
    try (StateView view = group.machine().view()) {
      return Math.max(
          window.compactRevision(nowMs, view.position().revision()),
          view.compactRevisionFor(settings.windowBytes()));
    }
  }

  private void checkpoint(long nowMs, Position position) {
    Checkpoint last = group.machine().lastCheckpoint();
    boolean isCompared =
        last == null
            ? position.revision() == 0
            : last.revision() == position.revision() && last.comparedRevision() == last.revision();
    if (isCompared) {
      return;
    }
    hasCheckpointed = true;
    lastCheckpointMs = nowMs;
    propose(
        last == null
            ? new Command.Checkpoint(0, 0)
            : new Command.Checkpoint(last.index(), last.checksum()));
  }

  private void propose(Command command) {
    underWay.incrementAndGet();
    group
        .propose(command)
        .whenComplete(
            (result, error) -> {
              underWay.decrementAndGet();
              if (error != null) {
                // The next tick retries if it is still needed.
                LOG.debug("group {}: {} was not applied", group.groupId(), command, error);
              }
            });
  }

  @Override
  public synchronized void close() {
    tasks.forEach(task -> task.cancel(false));
  }
}
