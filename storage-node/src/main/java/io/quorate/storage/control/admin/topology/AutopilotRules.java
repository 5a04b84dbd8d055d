package io.quorate.storage.control.admin.topology;

import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.SaveAutopilotRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.MembershipJob;
import io.quorate.storage.control.admin.transaction.AdminErrors;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** What the catalog records for the autopilot, so that it does not work against operators. Pure. */
public final class AutopilotRules {
  private AutopilotRules() {}

  public static void set(boolean isOn, CatalogTransaction catalog) {
    catalog.describe(isOn ? "autopilot.enable" : "autopilot.disable", "cluster");
    catalog.put(CatalogKeys.CLUSTER, catalog.cluster().toBuilder().setAutopilot(isOn).build());
  }

  public static void setBalancing(boolean isOn, CatalogTransaction catalog) {
    catalog.describe(isOn ? "balancing.enable" : "balancing.disable", "cluster");
    FormatLevels.require(FormatLevel.MOVE_CONTINUITY, "switching the balancing", catalog);
    catalog.put(
        CatalogKeys.CLUSTER, catalog.cluster().toBuilder().setBalancingDisabled(!isOn).build());
  }

  /** Saves what the leader of {@code meta} has observed, for its successors. */
  public static void save(SaveAutopilotRequest request, CatalogTransaction catalog) {
    catalog.audit().setAction(AuditLog.NO_LINE);
    ClusterRecord cluster = catalog.cluster();
    if (!cluster.getAutopilotSettingsMap().equals(request.getSettingsMap())
        || cluster.getOverloadedNodes() != request.getOverloadedNodes()) {
      catalog.put(
          CatalogKeys.CLUSTER,
          cluster.toBuilder()
              .clearAutopilotSettings()
              .putAllAutopilotSettings(request.getSettingsMap())
              .setOverloadedNodes(request.getOverloadedNodes())
              .build());
    }
    request
        .getOutagesMap()
        .forEach((nodeId, outages) -> update(nodeId, node -> node.setOutages(outages), catalog));
  }

  /** Keeps the autopilot from choosing a node for a while. */
  public static void avoid(String nodeId, CatalogTransaction catalog) {
    update(nodeId, node -> node.setAvoidedAtMs(catalog.nowMs()), catalog);
  }

  /** Does nothing if the node was removed meanwhile. */
  private static void update(
      String nodeId, UnaryOperator<NodeRecord.Builder> change, CatalogTransaction catalog) {
    String name = CatalogKeys.node(nodeId);
    catalog
        .get(name, NodeRecord.parser())
        .ifPresent(node -> catalog.put(name, change.apply(node.toBuilder()).build()));
  }

  /** Checks a change by the autopilot, or records which nodes an operator drains or fills. */
  public static void beforeMembersChange(ChangeMembersRequest request, CatalogTransaction catalog) {
    if (!request.getAutopilotReason().isEmpty()) {
      requireOn(
          request.getAutopilotReason(), !request.getKind().equals(MembershipJob.DRAIN), catalog);
      if (!request.getFailedNode().isEmpty()) {
        avoid(request.getFailedNode(), catalog);
      }
      return;
    }
    Map<String, List<String>> members = new HashMap<>();
    catalog
        .groups()
        .forEach(group ->
            members.put(
                group.getGroupId(),
                group.hasChange()
                    ? Memberships.all(group.getChange().getWanted())
                    : group.getReplicasList()));
    MembershipJob.pendingSteps(catalog.claims().running())
        .forEach(step -> members.put(step.getGroupId(), Memberships.all(step)));
    request.getStepsList().forEach(step -> members.put(step.getGroupId(), Memberships.all(step)));
    Set<String> after = hosts(members);
    for (NodeRecord node : catalog.listWritten(CatalogKeys.NODES, NodeRecord.parser())) {
      boolean isDrained =
          !after.contains(node.getNodeId()) && (node.getDrained() || isDrainOf(node, request));
      if (isDrained != node.getDrained()) {
        catalog.put(
            CatalogKeys.node(node.getNodeId()), node.toBuilder().setDrained(isDrained).build());
      }
    }
  }

  private static boolean isDrainOf(NodeRecord node, ChangeMembersRequest request) {
    return request.getKind().equals(MembershipJob.DRAIN)
        && request.getTarget().equals("node/" + node.getNodeId());
  }

  /** Checks and audits a step of balancing. An empty reason stands for an operator's change. */
  public static void requireOn(String reason, CatalogTransaction catalog) {
    if (!reason.isEmpty()) {
      requireOn(reason, true, catalog);
    }
  }

  private static void requireOn(String reason, boolean balances, CatalogTransaction catalog) {
    catalog.detail("autopilot", reason);
    if (!catalog.cluster().getAutopilot()) {
      throw AdminErrors.conflict("the autopilot was turned off meanwhile");
    } else if (balances && catalog.cluster().getBalancingDisabled()) {
      throw AdminErrors.conflict("the balancing was turned off meanwhile");
    }
  }

  private static Set<String> hosts(Map<String, List<String>> members) {
    return members.values().stream().flatMap(List::stream).collect(Collectors.toSet());
  }
}
