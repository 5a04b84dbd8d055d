package io.quorate.gateway.admin.health;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.LeaderChangeInfo;
import io.quorate.internal.v1.LeaderChangeStatus;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.model.health.FrequentElections;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Merges the changes of leader that a group's replicas have seen, and reports frequent unplanned
 * ones. That is a notice, because it outlasts the trouble. Pure.
 */
final class LeaderChangeAssessment {
  private static final int MAX_CHANGES = 16;

  /** A leader that has just started knows no cause. Otherwise it knows it best. */
  private static final Comparator<Report> BEST_FIRST =
      Comparator.comparing((Report report) -> report.change().getCause().equals("start"))
          .thenComparing(report -> !report.nodeId().equals(report.change().getLeaderId()))
          .thenComparingLong(report -> report.change().getAtMs());

  private record Report(String nodeId, LeaderChangeStatus change) {}

  private LeaderChangeAssessment() {}

  /** One change for each term, newest first, from the statuses by node id. */
  static List<LeaderChangeInfo> merge(Map<String, ReplicaStatus> replicas) {
    SortedMap<Long, Report> byTerm = new TreeMap<>(Comparator.reverseOrder());
    replicas.forEach((nodeId, replica) -> {
      for (LeaderChangeStatus change : replica.getLeaderChangesList()) {
        byTerm.merge(
            change.getTerm(), new Report(nodeId, change), BinaryOperator.minBy(BEST_FIRST));
      }
    });
    return byTerm.values().stream().limit(MAX_CHANGES).map(best -> info(best.change())).toList();
  }

  private static LeaderChangeInfo info(LeaderChangeStatus change) {
    String previous = change.getPreviousId().isEmpty() ? null : change.getPreviousId();
    return new LeaderChangeInfo(
        change.getTerm(),
        change.getLeaderId(),
        previous,
        change.getCause(),
        reason(change.getCause(), previous == null ? "the leader" : previous),
        change.getUnplanned(),
        Instant.ofEpochMilli(change.getAtMs()).toString());
  }

  private static String reason(String cause, String previous) {
    return switch (cause) {
      case "start" -> "replicas started";
      case "leader_gone" -> "the process of " + previous + " ended";
      case "leader_silent" -> previous + " stopped responding";
      case "forced" -> "a recovery or a promotion forced an election";
      case "request" -> "a transfer from " + previous + " was requested";
      case "balance" -> "balancing moved the leadership from " + previous;
      case "shutdown" -> previous + " shut down";
      case "membership" -> "a change of members moved the leadership from " + previous;
      case "stalled_follower" -> previous + " could not bring a follower up to date";
      case "disk" -> "the disk of " + previous + " was slow";
      case "cpu" -> previous + " lacked CPU time";
      case "network" -> "the links of " + previous + " lost packets";
      case "apply" -> previous + " applied its log too slowly";
      default -> previous + " gave way with the cause " + cause;
    };
  }

  static List<Finding> notices(List<GroupInfo> groups, Instant now) {
    Instant since = now.minusMillis(FrequentElections.WINDOW_MS);
    List<String> groupIds = new ArrayList<>();
    Map<String, Integer> byReason = new TreeMap<>();
    for (GroupInfo group : groups) {
      List<LeaderChangeInfo> recent =
          group.leaderChanges().stream()
              .filter(change -> change.unplanned() && Instant.parse(change.at()).isAfter(since))
              .toList();
      if (recent.size() >= FrequentElections.CHANGES) {
        groupIds.add(group.groupId());
        recent.forEach(change -> byReason.merge(change.reason(), 1, Integer::sum));
      }
    }
    if (groupIds.isEmpty()) {
      return List.of();
    }
    List<String> reasons =
        byReason.entrySet().stream()
            .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
            .map(reason -> "%s (%s)".formatted(reason.getKey(), reason.getValue()))
            .toList();
    String names = ClusterView.named(groupIds);
    return List.of(
        new Finding(
            FindingCollector.WARNING,
            "frequent_elections",
            names,
            "the leader of %s was lost at least %s times in the last %s minutes: %s"
                .formatted(
                    names,
                    FrequentElections.CHANGES,
                    FrequentElections.WINDOW_MS / 60_000,
                    ClusterView.named(reasons)),
            "Look at the logs, disks, CPUs and networks of these nodes, and put a node that is the cause"
                + " into maintenance. To list the changes: quorate cluster leader --history"));
  }
}
