package io.quorate.storage.control.admin.machine;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.AdmittedMachine;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.RemovedMachine;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.machine.MachineTokens;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.Comparator;
import java.util.List;

/**
 * Maintains the lists of the view by which servers admit each other. They are empty until the level
 * {@code FLEET}, because earlier nodes would not pass them on. Pure.
 */
public record MachineKeys(CatalogTransaction catalog) {

  /** The machines whose servers don't show their machine key yet, because they have not renewed. */
  public List<String> notRenewed() {
    return catalog.listWritten(CatalogKeys.MACHINES, MachineRecord.parser()).stream()
        .map(MachineRecord::getName)
        .filter(name -> !isAdmitted(name))
        .toList();
  }

  /**
   * Permanently ends the admission of certificates without a registered machine key. Call it after
   * the removals of the same transaction.
   *
   * @throws io.quorate.proto.error.QuorateException CONFLICT if that would shut out a machine, or a
   *     node that is neither registered nor removed
   */
  public void requireFromAllServers() {
    FormatLevels.require(FormatLevel.FLEET, "admitting only registered machines", catalog);
    List<String> late = notRenewed();
    if (!late.isEmpty()) {
      throw conflict(
          "these machines have not renewed their certificates with this release: %s; upgrade each, and run there: quorate machine renew"
              .formatted(String.join(", ", late)));
    }
    List<String> unregistered =
        catalog.nodes().stream()
            .map(NodeRecord::getNodeId)
            .filter(name -> !isAdmitted(name) && !wasRemoved(name))
            .toList();
    if (!unregistered.isEmpty()) {
      throw conflict(
          "these nodes are not registered as machines: %s; run quorate join --adopt on each"
              .formatted(String.join(", ", unregistered)));
    }
    require();
  }

  /** A new cluster has no server without a machine key, so it needs no checks. */
  void require() {
    catalog.put(
        CatalogKeys.CLUSTER, catalog.cluster().toBuilder().setRequiresMachineKeys(true).build());
  }

  /** Whether the cluster has removed a machine of this name, and no other has taken its place. */
  public boolean isCutOff(String name) {
    return !isAdmitted(name) && wasRemoved(name);
  }

  boolean isAdmitted(String name) {
    return catalog.getBytes(CatalogKeys.admittedMachine(name)).isPresent();
  }

  boolean isRemoved(ByteString publicKey) {
    return catalog
        .getBytes(CatalogKeys.removedMachine(MachineTokens.digest(publicKey)))
        .isPresent();
  }

  /** Whether servers reject a certificate of this name that lacks the machine key. */
  boolean isNeededBy(String name) {
    return catalog.cluster().getRequiresMachineKeys() || wasRemoved(name);
  }

  private boolean wasRemoved(String name) {
    return removed().stream().anyMatch(machine -> machine.getName().equals(name));
  }

  /** From now on, only certificates with this machine's key are admitted under its name. */
  void admit(MachineRecord machine) {
    String key = CatalogKeys.admittedMachine(machine.getName());
    AdmittedMachine admitted =
        AdmittedMachine.newBuilder()
            .setName(machine.getName())
            .setKeyDigest(MachineTokens.digest(machine.getPublicKey()))
            .setNode(!machine.getNodeAddress().isEmpty())
            .setGateway(!machine.getGatewayAddress().isEmpty())
            .build();
    if (FormatLevels.isActive(FormatLevel.FLEET, catalog)
        && catalog.get(key, AdmittedMachine.parser()).filter(admitted::equals).isEmpty()) {
      catalog.put(key, admitted);
    }
  }

  void withdraw(String name) {
    if (isAdmitted(name)) {
      catalog.delete(CatalogKeys.admittedMachine(name));
    }
  }

  void recordRemoval(MachineRecord machine) {
    withdraw(machine.getName());
    if (!FormatLevels.isActive(FormatLevel.FLEET, catalog)) {
      return;
    }
    List<RemovedMachine> earlier = removed();
    earlier.stream()
        .sorted(Comparator.comparingLong(RemovedMachine::getRemovedAtMs))
        .limit(Math.max(0, earlier.size() + 1 - CatalogKeys.MAX_REMOVED_MACHINES))
        .forEach(oldest -> catalog.delete(CatalogKeys.removedMachine(oldest.getKeyDigest())));
    ByteString digest = MachineTokens.digest(machine.getPublicKey());
    catalog.put(
        CatalogKeys.removedMachine(digest),
        RemovedMachine.newBuilder()
            .setName(machine.getName())
            .setKeyDigest(digest)
            .setRemovedAtMs(catalog.nowMs())
            .build());
  }

  private List<RemovedMachine> removed() {
    return catalog.listWritten(CatalogKeys.REMOVED_MACHINES, RemovedMachine.parser());
  }
}
