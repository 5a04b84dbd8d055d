package io.quorate.storage.group;

import io.quorate.proto.time.RepeatedTask;
import io.quorate.storage.apply.Checkpoint;
import io.quorate.storage.apply.StateView;
import io.quorate.storage.command.Command;
import io.quorate.storage.mvcc.Position;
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
 * <p>The age of a revision is known from the group's time marks, which outlast restarts, and from
 * this replica's samples, which need neither marks nor a sound wall clock. Whichever shows it to be
 * older counts, for retention and for a tenant's own window. An idle group gets no more entries
 * once its history is compacted and its last checksum is compared. The scheduler runs one tick at a
 * time.
 */
public final class Housekeeping implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);

  /** How often long polls are checked for timeouts. */
  private static final long WAITS_EVERY_MS = 1_000;

  /**
   * After an outage, all history is old by the time marks. Backups, the archive and watchers get
   * this long to resume before a new leader compacts by them.
   */
  private static final long NEW_LEADER_GRACE_MS = 60_000;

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
  private final AtomicInteger inFlight = new AtomicInteger();
  private boolean hasCheckpointed;
  private long lastCheckpointMs;
  // The wall clock less the monotonic time, when the replica was opened.
  private final long wallOffsetMs;
  // The last tick at which this replica did not lead.
  private long ledSinceMs;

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
    this.wallOffsetMs = group.clock().wallMs() - monotonicMs.getAsLong();
    this.ledSinceMs = monotonicMs.getAsLong();
    group.limitHistory(this::oldestReadable);
  }

  private long oldestReadable(StateView view, int tenantId, long revision) {
    long windowMs = tenantWindowMs.applyAsLong(tenantId);
    if (windowMs == 0) {
      return 0;
    }
    long wallMs = group.clock().wallMs();
    return Math.max(
        window.presentAt(monotonicMs.getAsLong() - windowMs),
        new Timeline(view).revisionAbove(revision, wallMs - windowMs, wallMs));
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
    window.sample(nowMs, position.revision());
    group.machine().reclaimSpace();
    if (group.machine().failure() != null || !group.replica().isLeader()) {
      ledSinceMs = nowMs;
      return;
    }
    if (inFlight.get() > 0) {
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

  /** The compact revision that satisfies the limits on the age and size of the history. */
  private long compactRevision(long nowMs) {
    try (StateView view = group.machine().view()) {
      return Math.max(
          markedRevision(view, nowMs),
          Math.max(
              window.compactRevision(nowMs, view.position().revision()),
              view.compactRevisionFor(settings.windowBytes())));
    }
  }

  /** The revision at the start of the retention window by the time marks; 0 when unknown. */
  private long markedRevision(StateView view, long nowMs) {
    if (nowMs - ledSinceMs < NEW_LEADER_GRACE_MS) {
      return 0;
    }
    // A clock that jumps ahead must not expire the history.
    long wallMs = group.clock().wallMs();
    long startMs = Math.min(wallMs, nowMs + wallOffsetMs) - settings.windowMs();
    return new Timeline(view).at(startMs, wallMs).map(Timeline.Point::revision).orElse(0L);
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
    inFlight.incrementAndGet();
    group
        .propose(command)
        .whenComplete(
            (result, error) -> {
              inFlight.decrementAndGet();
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
