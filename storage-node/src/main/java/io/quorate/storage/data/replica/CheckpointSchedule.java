package io.quorate.storage.data.replica;

import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.saving.CheckpointWriter.Backlog;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the replicas of a node write checkpoints. It bounds the log that all of them
 * together replay after a crash, and the garbage in their stores. For one thread, which also does
 * the work.
 */
public final class CheckpointSchedule {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointSchedule.class);

  /** A group whose writes have ended for this long saves them. */
  public static final long IDLE_MS = 10_000;

  /** A group with few writes saves them this often. */
  static final long MAX_AGE_MS = 60_000;

  /** The pause after a failure, which doubles up to {@link #MAX_AGE_MS}. */
  static final long RETRY_MS = 1_000;

  /**
   * Garbage is cleaned only after a checkpoint, and a replay's byte stands for four in files. So on
   * a nearly full disk, this lets new files take a quarter of the free space.
   */
  private static final int FREE_TO_REPLAY_BYTES = 16;

  /** A store fails if a checkpoint finds no space for the index of its history. */
  private static final long LEAST_USABLE_BYTES = 8 << 20;

  private final long maxReplayBytes;
  private final LongSupplier monotonicMs;
  private final Map<GroupStateMachine, Activity> activities = new HashMap<>();

  /** What was seen of a replica; times are monotonic. */
  private static final class Activity {
    final GroupStateMachine machine;
    Backlog backlog = Backlog.NONE;
    long appliedIndex;
    long changedMs;
    long attemptedMs;
    long pauseMs;

    Activity(GroupStateMachine machine, long nowMs) {
      this.machine = machine;
      this.changedMs = nowMs;
      this.attemptedMs = nowMs;
    }

    void observe(long nowMs) {
      changedMs = machine.appliedIndex() == appliedIndex ? changedMs : nowMs;
      appliedIndex = machine.appliedIndex();
      backlog = machine.checkpoints().backlog();
    }

    long replayBytes() {
      return backlog.replayBytes();
    }

    void backOff() {
      pauseMs = Math.min(MAX_AGE_MS, Math.max(RETRY_MS, 2 * pauseMs));
    }

    boolean isBackingOff(long nowMs) {
      return nowMs - attemptedMs < pauseMs;
    }

    boolean isDue(boolean isOverLimit, long usableBytes, long nowMs) {
      long restedMs = nowMs - attemptedMs;
      boolean savesEntries =
          replayBytes() > 0
              && (isOverLimit || nowMs - changedMs >= IDLE_MS || restedMs >= MAX_AGE_MS);
      boolean freesSpace =
          backlog.freedBytes() >= Backlog.LEAST_FREED_BYTES
              && (restedMs >= IDLE_MS || backlog.freedBytes() > usableBytes / FREE_TO_REPLAY_BYTES);
      return freesSpace
          || (usableBytes >= LEAST_USABLE_BYTES && (savesEntries || backlog.isFirst()));
    }
  }

  /**
   * Creates a schedule.
   *
   * @param maxReplayBytes the limit for the sum of the groups' {@link Backlog#replayBytes}
   */
  public CheckpointSchedule(long maxReplayBytes, LongSupplier monotonicMs) {
    this.maxReplayBytes = maxReplayBytes;
    this.monotonicMs = monotonicMs;
  }

  /**
   * Writes the checkpoints that are due, the largest first, and cleans their stores; blocks.
   *
   * @param usableBytes the free space of the stores' disk
   */
  public void tick(List<GroupStateMachine> machines, long usableBytes) {
    activities.keySet().retainAll(Set.copyOf(machines));
    long nowMs = monotonicMs.getAsLong();
    for (GroupStateMachine machine : machines) {
      activities.computeIfAbsent(machine, any -> new Activity(machine, nowMs)).observe(nowMs);
    }
    // A group that can't save now must not make all others save after each write.
    List<Activity> ready =
        activities.values().stream()
            .filter(activity -> !activity.isBackingOff(nowMs))
            .sorted(Comparator.comparingLong(Activity::replayBytes).reversed())
            .toList();
    long replayBytes = ready.stream().mapToLong(Activity::replayBytes).sum();
    long limit = Math.min(maxReplayBytes, usableBytes / FREE_TO_REPLAY_BYTES);
    for (Activity activity : ready) {
      if (activity.isDue(replayBytes > limit, usableBytes, nowMs)) {
        replayBytes -= activity.replayBytes();
        save(activity);
      }
    }
  }

  private void save(Activity activity) {
    GroupStateMachine machine = activity.machine;
    try {
      machine.checkpoints().checkpoint();
      machine.upkeep().clean();
      activity.pauseMs = 0;
    } catch (IOException e) {
      LOG.warn("checkpoint failed, retrying group={} error={}", machine.groupId(), e.toString());
      activity.backOff();
    } catch (RuntimeException e) {
      // The other groups still get their checkpoints.
      LOG.warn("checkpoint failed, retrying group={}", machine.groupId(), e);
      activity.backOff();
    }
    activity.attemptedMs = monotonicMs.getAsLong();
  }
}
