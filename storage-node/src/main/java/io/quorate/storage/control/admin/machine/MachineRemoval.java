package io.quorate.storage.control.admin.machine;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.access.JoinSessions;
import io.quorate.storage.control.admin.topology.NodeChanges;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Removes machines, so that no server admits them any more. A removed machine's node stays a member
 * of its groups, like one that is down, until it is decommissioned or replaced. Pure.
 */
public record MachineRemoval(CatalogTransaction catalog) {

  /**
   * Removes machines that are no longer trusted. They may have created tokens, so all unused ones
   * are revoked. The caller describes the change for the audit log.
   *
   * @param downNodes the nodes that can't vote now
   * @throws io.quorate.proto.error.QuorateException NOT_FOUND, QUORUM_NEEDED, or CONFLICT for the
   *     last gateway
   */
  public List<MachineRecord> remove(Collection<String> names, Collection<String> downNodes) {
    List<MachineRecord> machines =
        names.stream()
            .distinct()
            .map(name ->
                catalog.require(CatalogKeys.machine(name), MachineRecord.parser(), "machine"))
            .toList();
    requireQuorums(names, downNodes);
    machines.forEach(this::cutOff);
    requireGateway(machines, "");
    revokeTokens();
    return machines;
  }

  /** Revokes all unused machine tokens and join tokens. */
  public void revokeTokens() {
    new MachineTokenRules(catalog).revokeUnused(token -> true);
    catalog.names(CatalogKeys.JOIN_TOKENS, Integer.MAX_VALUE).forEach(catalog::delete);
  }

  /** Removes a node that has no replicas, and its machine if it has one. */
  public NodeRecord removeNode(String nodeId) {
    NodeRecord node = NodeChanges.remove(nodeId, catalog);
    catalog
        .get(CatalogKeys.machine(nodeId), MachineRecord.parser())
        .ifPresent(machine -> {
          catalog.detail("machine", "removed");
          cutOff(machine);
          requireGateway(List.of(machine), nodeId);
        });
    return node;
  }

  /** The part of every removal, also of a machine whose successor takes over its votes. */
  void cutOff(MachineRecord machine) {
    catalog.delete(CatalogKeys.machine(machine.getName()));
    new MachineKeys(catalog).recordRemoval(machine);
    new SecretsDelivery(catalog).forget(machine.getName());
    JoinSessions.end(machine.getSessionUser(), machine.getSessionId(), catalog);
    NodeChanges.revokeToken(machine.getJoinTokenDigest(), catalog);
    new MachineTokenRules(catalog)
        .revokeUnused(token -> token.getGrant().getReplaces().equals(machine.getName()));
  }

  /** A group that has no quorum anyway does not keep a stolen machine in the cluster. */
  private void requireQuorums(Collection<String> names, Collection<String> downNodes) {
    MachineKeys keys = new MachineKeys(catalog);
    Set<String> down = new HashSet<>(downNodes);
    catalog.nodes().stream().map(NodeRecord::getNodeId).filter(keys::isCutOff).forEach(down::add);
    for (GroupRecord group : catalog.groups()) {
      for (List<String> voters :
          List.of(
              Memberships.of(group).getVotersList(),
              group.getChange().getWanted().getVotersList())) {
        List<String> up = voters.stream().filter(voter -> !down.contains(voter)).toList();
        List<String> left = up.stream().filter(voter -> !names.contains(voter)).toList();
        if (2 * up.size() > voters.size() && 2 * left.size() <= voters.size()) {
          throw ErrorCode.QUORUM_NEEDED.error(
              "%s would lose its quorum: its voters are %s, and %s of them would run; start those that are down, or move the replicas away with quorate cluster decommission"
                  .formatted(group.getGroupId(), String.join(", ", voters), left.size()));
        }
      }
    }
  }

  /** Without a gateway, nobody could create the token for another one. */
  private void requireGateway(List<MachineRecord> removed, String removedNode) {
    List<MachineRecord> left = catalog.listWritten(CatalogKeys.MACHINES, MachineRecord.parser());
    Set<String> known = new HashSet<>(List.of(removedNode));
    left.forEach(machine -> known.add(machine.getName()));
    removed.forEach(machine -> known.add(machine.getName()));
    MachineKeys keys = new MachineKeys(catalog);
    // A cluster that is partly adopted can have gateways that the catalog does not know.
    boolean isPartlyAdopted =
        catalog.nodes().stream()
            .map(NodeRecord::getNodeId)
            .anyMatch(node -> !known.contains(node) && !keys.isCutOff(node));
    if (!isPartlyAdopted && hasGateway(removed) && !hasGateway(left)) {
      throw conflict(
          "no machine with a gateway would remain; first join one, with a token of: quorate machine token --role gateway");
    }
  }

  private static boolean hasGateway(List<MachineRecord> machines) {
    return machines.stream().anyMatch(machine -> !machine.getGatewayAddress().isEmpty());
  }
}
