package io.quorate.storage.admin;

import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.Memberships;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** What the catalog records for the autopilot, so that it does not work against operators. Pure. */
final class AutopilotRules {
  private AutopilotRules() {}

  static void set(boolean isOn, CatalogTransaction catalog) {
    catalog.describe(isOn ? "autopilot.enable" : "autopilot.disable", "cluster");
    catalog.put(CatalogKeys.CLUSTER, catalog.cluster().toBuilder().setAutopilot(isOn).build());
  }

  /**
   * Checks a change by the autopilot, or records which nodes an operator's change empties or fills.
   */
  static void beforeMembersChange(ChangeMembersRequest request, CatalogTransaction catalog) {
    if (!request.getAutopilotReason().isEmpty()) {
      requireOn(request.getAutopilotReason(), catalog);
      return;
    }
    Map<String, List<String>> members = new HashMap<>();
    catalog
        .groups()
        .forEach(
            group ->
                members.put(
                    group.getGroupId(),
                    group.hasChange()
                        ? Memberships.all(group.getChange().getWanted())
                        : group.getReplicasList()));
    Jobs.running(catalog).stream()
        .flatMap(job -> job.getStepsList().stream())
        .forEach(step -> members.put(step.getGroupId(), Memberships.all(step)));
    Set<String> before = hosts(members);
    request.getStepsList().forEach(step -> members.put(step.getGroupId(), Memberships.all(step)));
    Set<String> after = hosts(members);
    for (NodeRecord node : catalog.listWritten(CatalogKeys.NODES, NodeRecord.parser())) {
      boolean isDrained =
          !after.contains(node.getNodeId())
              && (node.getDrained() || before.contains(node.getNodeId()));
      if (isDrained != node.getDrained()) {
        catalog.put(
            CatalogKeys.node(node.getNodeId()), node.toBuilder().setDrained(isDrained).build());
      }
    }
  }

  /**
   * Checks and audits a change by the autopilot. An empty reason stands for an operator's change.
   */
  static void requireOn(String reason, CatalogTransaction catalog) {
    if (!reason.isEmpty()) {
      catalog.detail("autopilot", reason);
      if (!catalog.cluster().getAutopilot()) {
        throw AdminErrors.conflict("the autopilot was turned off meanwhile");
      }
    }
  }

  private static Set<String> hosts(Map<String, List<String>> members) {
    return members.values().stream().flatMap(List::stream).collect(Collectors.toSet());
  }
}
