package io.quorate.gateway.admin.health;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.GroupInfo;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * One problem, with the groups that have it and the findings that follow from it. Not thread-safe.
 */
final class Cause {
  private final Finding first;
  private final List<String> subjects = new ArrayList<>();
  private final List<String> groupIds = new ArrayList<>();
  private final SortedSet<String> consequences = new TreeSet<>();
  private final Set<String> atRisk = new LinkedHashSet<>();

  Cause(Finding first) {
    this.first = first;
  }

  /** Adds a group that has this problem, beginning with the group of the first finding. */
  void addOccurrence(String groupId, Finding finding) {
    groupIds.add(groupId);
    subjects.add(finding.subject());
  }

  /** Adds a finding of a group that this problem explains. */
  void addConsequence(GroupInfo group, Finding finding) {
    if (!finding.code().equals(first.code())) {
      consequences.add(finding.code());
    }
    if (finding.code().equals(GroupAssessment.QUORUM_AT_RISK)) {
      atRisk.add(group.groupId());
    }
  }

  /** The problem as one finding. It is an error if it leaves a group without a spare voter. */
  Finding finding() {
    return new Finding(
        atRisk.isEmpty() ? first.severity() : FindingCollector.ERROR,
        first.code(),
        subjects.isEmpty() ? first.subject() : ClusterView.named(subjects),
        atRisk.isEmpty()
            ? message()
            : "%s. One more loss stops %s, so stop no other node"
                .formatted(
                    message().replaceFirst("\\.$", ""), ClusterView.named(List.copyOf(atRisk))),
        first.remedy(),
        List.copyOf(consequences));
  }

  private String message() {
    if (groupIds.size() < 2) {
      return first.message();
    }
    return ReplicaAssessment.LAGS.contains(first.code())
        ? first.message()
            + ", and also lags in "
            + ClusterView.named(groupIds.subList(1, groupIds.size()))
        : first.message().replace(groupIds.get(0), ClusterView.named(groupIds));
  }
}
