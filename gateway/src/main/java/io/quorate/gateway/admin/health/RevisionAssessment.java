package io.quorate.gateway.admin.health;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.GroupInfo;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.EtcdTenants;
import io.quorate.proto.op.RevisionLimits;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reports tenants of etcd's API whose revisions are too long for some clients. Revisions never go
 * back, so this does not degrade the cluster. Pure.
 */
final class RevisionAssessment {
  private RevisionAssessment() {}

  static List<Finding> notices(CatalogView catalog, List<GroupInfo> groups) {
    List<String> longGroups =
        groups.stream()
            .filter(group -> group.revision() >= RevisionLimits.SHORT)
            .map(GroupInfo::groupId)
            .toList();
    if (longGroups.isEmpty()) {
      return List.of();
    }
    Set<Integer> served =
        catalog.getTenantsList().stream()
            .filter(EtcdTenants::isServed)
            .map(TenantRecord::getTenantId)
            .collect(Collectors.toSet());
    Set<String> serving =
        catalog.getRoutesList().stream()
            .filter(route -> served.contains(route.getTenantId()))
            .map(ShardRangeRecord::getGroupId)
            .collect(Collectors.toSet());
    List<String> raised = longGroups.stream().filter(serving::contains).toList();
    return raised.isEmpty()
        ? List.of()
        : List.of(
            new Finding(
                FindingCollector.WARNING,
                "long_revisions",
                ClusterView.named(raised),
                "Revisions have more than 14 digits. Clients of etcd's API in Lua, such as APISIX, round them, and then miss events or fail comparisons. Other clients are not affected.",
                "Revisions never go back. For such a client, create a tenant in a new group, move its keys with quorate kv export and quorate kv import, and restart the client."));
  }
}
