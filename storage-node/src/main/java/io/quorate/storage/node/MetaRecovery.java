package io.quorate.storage.node;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.storage.identity.DataDirectory;
import io.quorate.storage.raft.RaftReplica;
import java.util.List;
import java.util.Optional;

/**
 * Forces this node's replica of {@code meta} to become the only member, when an operator has
 * requested that in its data directory after a permanent loss of quorum. Other groups are recovered
 * by a job of the catalog, which needs {@code meta}. On the reconciler thread.
 */
record MetaRecovery(DataDirectory directory, Replicas replicas) {

  /** Retries the recovery until the replica has a leader. */
  void tick() {
    if (directory.isMetaToRecover()) {
      replicas
          .serving(CatalogKeys.GROUP)
          .map(meta -> meta.replica())
          .filter(replica -> replica.leaderId() == null)
          .ifPresent(RaftReplica::becomeOnlyMember);
    }
  }

  /** Records the recovery in the catalog as a job, and clears the marker when that has ended. */
  Optional<CatalogChange.Builder> next(CatalogView view) {
    if (!directory.isMetaToRecover()) {
      return Optional.empty();
    }
    String self = directory.identity().nodeId();
    GroupRecord meta =
        view.getGroupsList().stream()
            .filter(group -> group.getGroupId().equals(CatalogKeys.GROUP))
            .findFirst()
            .orElseThrow();
    if (meta.getChange().getWanted().getSurvivor().equals(self)) {
      return Optional.empty();
    }
    if (!meta.hasChange() && meta.getReplicasList().equals(List.of(self))) {
      directory.recoverMeta(false);
      return Optional.empty();
    }
    ChangeMembersRequest.Builder change =
        ChangeMembersRequest.newBuilder()
            .setKind("group.recover")
            .setTarget("group/" + CatalogKeys.GROUP)
            .addSteps(
                WantedMembers.newBuilder()
                    .setGroupId(CatalogKeys.GROUP)
                    .addVoters(self)
                    .setSurvivor(self));
    return Optional.of(CatalogChange.newBuilder().setChangeMembers(change));
  }
}
