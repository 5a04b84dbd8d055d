package io.quorate.gateway.admin.health;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.GroupInfo;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.placement.ZonePreference;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports leaders outside the first leader zone. These are notices, because such a leader costs
 * only latency, and is expected during maintenance. Pure.
 */
final class LeaderZoneAssessment {
  private LeaderZoneAssessment() {}

  static List<Finding> notices(CatalogView catalog, List<GroupInfo> groups) {
    ZonePreference preference = ZonePreference.of(catalog);
    if (preference.zones().isEmpty()) {
      return List.of();
    }
    List<String> withoutVoter = new ArrayList<>();
    List<String> ledElsewhere = new ArrayList<>();
    for (GroupInfo group : groups) {
      if (group.members().stream()
          .noneMatch(member -> !member.learner() && preference.rank(member.nodeId()) == 0)) {
        withoutVoter.add(group.groupId());
      } else if (group.leader() != null && preference.rank(group.leader()) > 0) {
        ledElsewhere.add(group.groupId());
      }
    }
    String zone = preference.zones().get(0);
    FindingCollector notices = new FindingCollector();
    if (!withoutVoter.isEmpty()) {
      String names = ClusterView.named(withoutVoter);
      notices.warning(
          "leader_zone_without_voter",
          names,
          "the leader zone %s has no voter of %s".formatted(zone, names),
          "Move a voter there with quorate cluster replace, or choose other zones with quorate cluster leader-zones");
    }
    if (!ledElsewhere.isEmpty()) {
      String names = ClusterView.named(ledElsewhere);
      notices.warning(
          "leader_outside_zone",
          names,
          "the leader zone %s does not lead %s".formatted(zone, names),
          "Leaders return by themselves once a voter there has caught up and is not in maintenance."
              + " After a manual transfer or repeated failures, that takes about five minutes.");
    }
    return notices.worstFirst();
  }
}
