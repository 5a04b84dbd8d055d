package io.quorate.storage.data.replica;

import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.saving.StateSaver;
import io.quorate.storage.data.group.Group;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a replica writes an increment before its next snapshot. A store keeps compacted
 * history until that is in an increment. For one thread, which writes the increments itself.
 */
public final class IncrementSchedule {
  private static final Logger LOG = LoggerFactory.getLogger(IncrementSchedule.class);

  /** The pause between two attempts of a replica. */
  static final long PAUSE_MS = 60_000;

  private final LongSupplier monotonicMs;
  private final Map<GroupStateMachine, Long> attemptedMs = new HashMap<>();

  public IncrementSchedule(LongSupplier monotonicMs) {
    this.monotonicMs = monotonicMs;
  }

  /** Writes the increments that are due, and requests the full snapshots that are; blocks. */
  public void tick(List<Group> groups, boolean isDiskFull) {
    attemptedMs.keySet().retainAll(groups.stream().map(Group::machine).collect(Collectors.toSet()));
    for (Group group : groups) {
      StateSaver saver = group.machine().saver();
      if (isDiskFull) {
        saver.stopKeepingChanges();
      } else if (saver.needsFullSnapshot()) {
        attempt(group, () -> requestSnapshot(group));
      } else if (holdsHistory(group.machine())) {
        attempt(group, () -> saveIncrement(group));
      }
    }
  }

  private static boolean holdsHistory(GroupStateMachine machine) {
    return machine.upkeep().highestCompactRevision() > machine.saver().savedPosition().revision();
  }

  private void attempt(Group group, Runnable work) {
    long nowMs = monotonicMs.getAsLong();
    if (nowMs - attemptedMs.getOrDefault(group.machine(), nowMs - PAUSE_MS) >= PAUSE_MS) {
      attemptedMs.put(group.machine(), nowMs);
      work.run();
    }
  }

  private static void saveIncrement(Group group) {
    StateSaver saver = group.machine().saver();
    try {
      saver.saveIncrement();
    } catch (RuntimeException e) {
      LOG.warn("group {}: an increment was not written", group.groupId(), e);
    }
    if (saver.needsFullSnapshot()) {
      requestSnapshot(group);
    }
  }

  private static void requestSnapshot(Group group) {
    var _ =
        group
            .replica()
            .snapshot()
            .exceptionally(error -> {
              LOG.warn("group {}: no full snapshot: {}", group.groupId(), error.getMessage());
              return null;
            });
  }
}
