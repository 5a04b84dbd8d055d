package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.state.HistoryHold;
import io.quorate.storage.data.apply.state.HistoryHold.Holder;
import io.quorate.storage.data.apply.state.HistoryHold.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * All holds on a replica's history. It decides how far automatic compaction may go, and breaks the
 * holds that exceed the bound on age or on disk space.
 *
 * <p>A <i>stored</i> hold is part of the group's state, because its job writes and must not end
 * halfway. A <i>local</i> hold is in memory, and every replica takes it again after a restart. The
 * holder of a broken hold gets a {@link #failure}. Compaction passes a broken local hold at once,
 * and a stored one when its job has ended and released it through the log. Thread-safe.
 */
public final class HistoryHolds {
  /** The bound on age. It counts from when this replica first saw a hold, or from its renewal. */
  static final long MAX_AGE_MS = TimeUnit.DAYS.toMillis(1);

  private static final String TOO_OLD =
      "the job timed out after a day, the longest time for which a group keeps history for it: check"
          + " its priority, and for a backup or restore the store and backup.bytes_per_second; then"
          + " start it again";
  private static final String TOO_LARGE =
      "the disk of the group's leader is nearly full, and the job keeps history there: free some space"
          + " and start it again";

  private final GroupStateMachine machine;
  private final Map<Holder, Long> readers = new HashMap<>();
  private Map<Holder, Long> jobs = Map.of();
  private final Map<Holder, Long> sinceMs = new HashMap<>();
  private final Map<Holder, String> broken = new HashMap<>();
  // By tenant. An entry goes when the group is compacted that far.
  private final Map<Integer, Long> delayedCompactions = new HashMap<>();
  private long oldestMs;
  private long breaks;

  HistoryHolds(GroupStateMachine machine) {
    this.machine = machine;
  }

  /** Takes, moves or renews a reader's local hold, which the caller must release. */
  public synchronized void keep(Holder reader, long revision) {
    readers.put(reader, revision);
    renew(reader);
  }

  public synchronized void release(Holder reader) {
    readers.remove(reader);
  }

  /** Replaces the local holds of all jobs. Those that stay keep their age. */
  public synchronized void keepForJobs(Map<Holder, Long> revisions) {
    jobs = Map.copyOf(revisions);
  }

  /** Gives a holder the whole {@link #MAX_AGE_MS} again. */
  public synchronized void renew(Holder holder) {
    sinceMs.remove(holder);
    broken.remove(holder);
  }

  /** The error, with the code CONFLICT, with which a holder must end if its hold is broken. */
  public synchronized Optional<QuorateException> failure(Holder holder) {
    return Optional.ofNullable(broken.get(holder)).map(ErrorCode.CONFLICT::error);
  }

  /** Throws the holder's {@link #failure}, if it has one. */
  public void requireIntact(Holder holder) {
    Optional<QuorateException> failure = failure(holder);
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  /**
   * Checks all holds against the bounds, and returns those that compaction must respect. Followers
   * only count the ages, so that a change of leader does not start them again.
   *
   * @param limitBytes the group's limit on the size of its history
   */
  synchronized List<HistoryHold> enforce(
      long nowMs, boolean leads, boolean isDiskNearlyFull, HistoryShares shares, long limitBytes) {
    List<HistoryHold> stored = machine.storedHolds().with(machine.ownership());
    List<HistoryHold> all = new ArrayList<>(stored);
    for (Map<Holder, Long> local : List.of(readers, jobs)) {
      local.forEach((holder, revision) -> all.add(new HistoryHold(holder, revision, any -> true)));
    }
    sinceMs.keySet().retainAll(all.stream().map(HistoryHold::holder).toList());
    Map<Holder, String> before = Map.copyOf(broken);
    broken.clear();
    oldestMs = 0;
    for (HistoryHold hold : all) {
      long ageMs = nowMs - sinceMs.computeIfAbsent(hold.holder(), first -> nowMs);
      oldestMs = Math.max(oldestMs, ageMs);
      if (leads && isDiskNearlyFull && exceedsDiskBound(hold, shares, limitBytes)) {
        broken.put(hold.holder(), TOO_LARGE);
      } else if (leads && ageMs > MAX_AGE_MS) {
        broken.put(hold.holder(), TOO_OLD);
      }
    }
    breaks += broken.keySet().stream().filter(holder -> !before.containsKey(holder)).count();
    all.subList(stored.size(), all.size()).removeIf(hold -> broken.containsKey(hold.holder()));
    return all;
  }

  /**
   * The bound on disk space, which applies while the disk is nearly full: a hold may keep no more
   * than the group's limit. A backup may keep nothing, because it can simply be repeated.
   */
  private static boolean exceedsDiskBound(HistoryHold hold, HistoryShares shares, long limitBytes) {
    return hold.holder().kind() == Kind.BACKUP || shares.bytesKeptBy(hold) > limitBytes;
  }

  /** Returns how far the holds let a compaction go, and records whose rollbacks delay it. */
  synchronized long limit(List<HistoryHold> holds, long wanted) {
    long due =
        HistoryHold.limit(
            holds.stream().filter(hold -> hold.holder().kind() != Kind.ROLLBACK).toList(), wanted);
    machine.storedHolds().byJob().values().stream()
        .filter(held -> held.revision() < due)
        .forEach(held -> delayedCompactions.merge(held.tenantId(), due, Math::max));
    delayedCompactions
        .values()
        .removeIf(revision -> revision <= machine.position().compactRevision());
    return HistoryHold.limit(holds, wanted);
  }

  /** The revision of a compaction that a tenant's rollbacks have delayed, or 0. */
  public synchronized long compactionDelayedBy(int tenantId) {
    return delayedCompactions.getOrDefault(tenantId, 0L);
  }

  /** The age of the oldest hold at the last check. */
  public synchronized long oldestMs() {
    return oldestMs;
  }

  /** How many holds this replica has broken since it was opened. */
  public synchronized long breaks() {
    return breaks;
  }
}
