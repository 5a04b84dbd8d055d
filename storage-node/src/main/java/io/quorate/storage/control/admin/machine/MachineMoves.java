package io.quorate.storage.control.admin.machine;

import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;

import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.Optional;

/**
 * The rules for a machine's new addresses. A node reports its own address, and the other nodes
 * reject a copy of one that runs. So a machine's record only follows its node's. Pure.
 */
record MachineMoves(CatalogTransaction catalog) {
  /** Rejects addresses that a registered machine can't take. */
  void check(MachineRecord registered, MachineRecord claimed) {
    FormatLevels.require(FormatLevel.FLEET, "moving a machine", catalog);
    checkArgument(
        registered.getNodeAddress().isEmpty() == claimed.getNodeAddress().isEmpty()
            && registered.getGatewayAddress().isEmpty() == claimed.getGatewayAddress().isEmpty(),
        "a move can't change which servers a machine has");
    for (NodeRecord node : catalog.nodes()) {
      if (!node.getNodeId().equals(registered.getName())
          && node.getAddress().equals(claimed.getNodeAddress())) {
        throw inUse(node.getNodeId(), node.getAddress());
      }
    }
    for (MachineRecord other : catalog.listWritten(CatalogKeys.MACHINES, MachineRecord.parser())) {
      if (!other.getName().equals(registered.getName())
          && !claimed.getGatewayAddress().isEmpty()
          && !claimed.getGatewayAddress().equals(registered.getGatewayAddress())
          && gateway(other).equals(claimed.getGatewayAddress())) {
        throw inUse(other.getName(), claimed.getGatewayAddress());
      }
    }
  }

  private static QuorateException inUse(String machine, String address) {
    return ErrorCode.ADDRESS_IN_USE.error(
        "the machine %s already has the address %s: choose another address, or move or remove %1$s first"
            .formatted(machine, address));
  }

  /** The record with the claimed addresses, which {@link #check} has accepted. */
  MachineRecord.Builder move(MachineRecord registered, MachineRecord claimed) {
    Optional<String> reported = reportedAddress(registered);
    if (reported.isPresent() && !reported.get().equals(claimed.getNodeAddress())) {
      throw ErrorCode.UNAVAILABLE.error(
          "the cluster still knows node %s at %s; if it runs there, this machine is a copy of it, and otherwise retry"
              .formatted(registered.getName(), reported.get()));
    }
    catalog.change("node", registered.getNodeAddress(), claimed.getNodeAddress());
    catalog.change("gateway", registered.getGatewayAddress(), claimed.getGatewayAddress());
    // A machine can give up a further host, such as its old address, but gets no new one.
    return registered.toBuilder()
        .clearHosts()
        .addAllHosts(
            registered.getHostsList().stream().filter(claimed.getHostsList()::contains).toList())
        .setNodeAddress(claimed.getNodeAddress())
        .setGatewayAddress(claimed.getGatewayAddress());
  }

  /**
   * Where a machine's gateway is; empty if it has none. It has moved with its node, even if the
   * machine has not registered that yet.
   */
  String gateway(MachineRecord machine) {
    Optional<String> reported = reportedAddress(machine);
    if (reported.isEmpty() || machine.getGatewayAddress().isEmpty()) {
      return machine.getGatewayAddress();
    }
    HostPort gateway = HostPort.parse(machine.getGatewayAddress());
    String host = HostPort.parse(reported.get()).host();
    return gateway.host().equals(HostPort.parse(machine.getNodeAddress()).host())
            && !machine.getHostsList().contains(host)
        ? new HostPort(host, gateway.port()).toString()
        : machine.getGatewayAddress();
  }

  private Optional<String> reportedAddress(MachineRecord machine) {
    return machine.getNodeAddress().isEmpty()
        ? Optional.empty()
        : catalog
            .get(CatalogKeys.node(machine.getName()), NodeRecord.parser())
            .map(NodeRecord::getAddress);
  }
}
