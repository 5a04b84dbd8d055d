package io.quorate.storage.data.group;

import io.quorate.proto.op.Limits;
import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.command.Command;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Expires keys and leases at the end of their TTL, while this replica leads the group.
 *
 * <p>Many keys may expire at once, and other writes must not wait for them. So it proposes steps of
 * a bounded size, one at a time, which interleave with other writes. One timer is set for the next
 * expiration. While an expiration is pending in an idle group, an occasional entry records the
 * group time, because a replica that restarts loses the time since the last entry.
 *
 * <p>Thread-safe; never blocks, also on the apply thread.
 */
public final class Expirer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Expirer.class);

  /** Within these bounds, an entry follows after a tenth of the time to the next expiration. */
  private static final long MIN_KEEP_TIME_MS = 5_000;

  private static final long MAX_KEEP_TIME_MS = 60_000;

  private static final long RETRY_MS = 500;

  /** How long an expiry waits for the format level, without which it can't record its time. */
  private static final long CATALOG_WAIT_MS = 5_000;

  /** In a shared group, steps begin with so many keys, because their values may be large. */
  private static final int FIRST_SHARED_STEP = 16;

  private final Group group;
  private final GroupClock clock;
  private final TaskTimer timer;

  /**
   * The next expiration time at the last check; a batch that leaves it unchanged needs no check.
   */
  private volatile long seenMs = Long.MAX_VALUE;

  private volatile int sharedStep = FIRST_SHARED_STEP;

  // Guarded by this.
  private @Nullable Runnable disarm;
  private boolean isInFlight;
  private boolean isClosed;

  public Expirer(Group group, TaskTimer timer) {
    this.group = group;
    this.clock = group.clock();
    this.timer = timer;
  }

  public void start() {
    group.onPublished(position -> {
      if (group.machine().nextExpiryMs() != seenMs) {
        look();
      }
    });
    group.onLeadership(this::look);
    look();
  }

  private void look() {
    try {
      if (isDue()) {
        propose();
      }
    } catch (RuntimeException e) {
      LOG.error("group {}: expiry of keys and leases failed, will retry", group.groupId(), e);
      retry();
    }
  }

  /** Whether to propose a step now; sets the timer if one is due later. */
  private synchronized boolean isDue() {
    if (isInFlight || isClosed) {
      return false;
    }
    stopTimer();
    long expiryMs = group.machine().nextExpiryMs();
    seenMs = expiryMs;
    if (expiryMs == Long.MAX_VALUE || !clock.isLeading() || group.machine().failure() != null) {
      return false;
    }
    long stampMs = group.machine().position().stampMs();
    long keepTimeMs =
        stampMs + Math.max(MIN_KEEP_TIME_MS, Math.min(MAX_KEEP_TIME_MS, (expiryMs - stampMs) / 10));
    long lookMs = Math.min(expiryMs + 1, keepTimeMs);
    long delayMs =
        group.hasCatalog() || group.hasAuthors()
            ? clock.delayMsUntil(lookMs)
            : Math.min(RETRY_MS, clock.delayMsUntil(lookMs + CATALOG_WAIT_MS));
    if (delayMs > 0) {
      sharedStep = Math.min(sharedStep, FIRST_SHARED_STEP);
      disarm = timer.after(delayMs, this::look);
      return false;
    }
    isInFlight = true;
    return true;
  }

  private void propose() {
    // Timestamps are truncated to milliseconds, so only earlier ones have certainly passed.
    long upToMs = Math.max(0, clock.now().ms() - 1);
    int keys = group.work().isShared() ? sharedStep : Limits.MAX_EXPIRE_STEP;
    Command step = new Command.Expire(upToMs, keys, group.hasAuthors(), group.sparedTenants());
    group
        .propose(step, work -> sharedStep = nextStep(keys, work))
        .whenComplete((result, error) -> {
          synchronized (this) {
            isInFlight = false;
          }
          if (error == null) {
            look();
          } else {
            LOG.debug("group {}: {} was not applied", group.groupId(), step, error);
            retry();
          }
        });
  }

  /** The keys that take about one turn, and at most twice those of the last step. */
  static int nextStep(int keys, long work) {
    long inTurn = (long) keys * Work.TURN / Math.max(1, work);
    return (int) Math.max(1, Math.min(inTurn, Math.min(2 * keys, Limits.MAX_EXPIRE_STEP)));
  }

  private synchronized void retry() {
    stopTimer();
    if (!isClosed && clock.isLeading()) {
      disarm = timer.after(RETRY_MS, this::look);
    }
  }

  private void stopTimer() {
    if (disarm != null) {
      disarm.run();
      disarm = null;
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    stopTimer();
  }
}
