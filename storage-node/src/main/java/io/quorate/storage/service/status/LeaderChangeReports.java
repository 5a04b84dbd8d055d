package io.quorate.storage.service.status;

import io.quorate.internal.v1.LeaderChangeStatus;
import io.quorate.model.health.FrequentElections;
import io.quorate.storage.data.raft.LeaderChange;
import io.quorate.storage.data.raft.RaftReplica;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Selects the changes of leader for a node's status. A change keeps the time of its first report,
 * because a time that jitters would make each overview differ from the last. Thread-safe.
 */
public final class LeaderChangeReports {
  /** The groups of a cluster share this number, but each gets enough to show frequent elections. */
  private static final int CHANGES_OF_ALL_GROUPS = 1_024;

  private static final Comparator<LeaderChange> MOST_IMPORTANT_FIRST =
      Comparator.comparing((LeaderChange change) ->
              isUnplanned(change) && change.ageMs() < FrequentElections.WINDOW_MS)
          .thenComparingLong(LeaderChange::term)
          .reversed();

  private final LongSupplier wallClockMs;

  /** The last report of each replica, by term. Guarded by this. */
  private final Map<RaftReplica, Map<Long, LeaderChangeStatus>> reported = new WeakHashMap<>();

  public LeaderChangeReports(LongSupplier wallClockMs) {
    this.wallClockMs = wallClockMs;
  }

  /** A replica's changes, oldest first, in a cluster that has so many groups. */
  synchronized List<LeaderChangeStatus> of(RaftReplica replica, int groups) {
    Map<Long, LeaderChangeStatus> known = reported.getOrDefault(replica, Map.of());
    List<LeaderChangeStatus> report =
        replica.leaderChanges().stream()
            .sorted(MOST_IMPORTANT_FIRST)
            .limit(Math.max(FrequentElections.CHANGES, CHANGES_OF_ALL_GROUPS / Math.max(1, groups)))
            .sorted(Comparator.comparingLong(LeaderChange::term))
            .map(change ->
                Objects.requireNonNullElseGet(known.get(change.term()), () -> status(change)))
            .toList();
    reported.put(
        replica,
        report.stream().collect(Collectors.toMap(LeaderChangeStatus::getTerm, change -> change)));
    return report;
  }

  private LeaderChangeStatus status(LeaderChange change) {
    return LeaderChangeStatus.newBuilder()
        .setTerm(change.term())
        .setLeaderId(change.leaderId())
        .setPreviousId(Objects.toString(change.previousId(), ""))
        .setCause(change.cause().label())
        .setUnplanned(isUnplanned(change))
        .setAtMs(wallClockMs.getAsLong() - change.ageMs())
        .build();
  }

  private static boolean isUnplanned(LeaderChange change) {
    return change.cause() != LeaderChange.Cause.START
        && change.cause().kind() != LeaderChange.Kind.TRANSFER;
  }
}
