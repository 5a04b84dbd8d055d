package io.quorate.storage.control.job.secrets;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MembersPlanRequest;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.SecretsEvent;
import io.quorate.internal.v1.SecretsWork;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.MembershipJob;
import io.quorate.model.plan.MembershipPlanner;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.control.admin.machine.MachineKeys;
import io.quorate.storage.control.admin.machine.MachineRemoval;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.job.membership.MemberChanges;
import java.util.List;
import java.util.Optional;

/**
 * Decommissions the nodes of expelled machines, one at a time: it starts a drain, and then removes
 * the node. The command can't do that, because its session has ended. Pure.
 */
final class NodeRetirement {
  private NodeRetirement() {}

  static Optional<SecretsEvent.Builder> next(
      SecretsWork work, CatalogView view, ObservedCluster observed) {
    if (work.getRetiringCount() == 0) {
      return Optional.empty();
    }
    String node = work.getRetiring(0);
    SecretsEvent.Builder event = SecretsEvent.newBuilder().setNodeId(node);
    List<GroupRecord> groups = Memberships.groupsOf(view, node);
    boolean isReplaced =
        view.getAdmittedMachinesList().stream().anyMatch(machine -> machine.getName().equals(node));
    if (isReplaced || groups.isEmpty()) {
      return Optional.of(event.setDrained(true));
    } else if (observed.getGroupsCount() == 0
        || !groups.stream().allMatch(group -> MembershipJob.isIdle(group, view))) {
      return Optional.empty();
    } else if (work.getDraining()) {
      return Optional.of(event.setUndrained("the job that moves them has not succeeded"));
    }
    try {
      MembersPlanRequest.Builder drain =
          MembersPlanRequest.newBuilder().setKind(MembershipJob.DRAIN).setNodeId(node);
      return Optional.of(
          event.setDrain(
              MembershipPlanner.plan(view, drain.setObserved(observed).build())
                  .change()
                  .getChangeMembers()));
    } catch (QuorateException impossible) {
      // An election may be the cause, so it is tried until nothing else is left to do.
      return work.getReplacing() || impossible.code().isTransient()
          ? Optional.empty()
          : Optional.of(event.setUndrained(impossible.detail()));
    }
  }

  static void advance(SecretsEvent event, JobRecord.Builder job, CatalogTransaction catalog) {
    String node = event.getNodeId();
    List<String> retiring = List.copyOf(job.getSecrets().getRetiringList());
    if (retiring.indexOf(node) != 0) {
      throw conflict("the job waits for another node");
    }
    if (event.hasDrain()) {
      drain(event, job, catalog);
      return;
    }
    Optional<String> failure =
        event.hasUndrained() ? Optional.of(event.getUndrained()) : remove(node, job, catalog);
    failure.ifPresent(reason ->
        job.setWarning(
            (job.getWarning().isEmpty() ? "" : job.getWarning() + "\n")
                + "%s still has replicas, which count as failed: %s. Join a machine with a token of quorate machine token --replace %1$s, or add one and run quorate cluster decommission %1$s"
                    .formatted(node, reason)));
    job.getSecretsBuilder()
        .clearDraining()
        .clearRetiring()
        .addAllRetiring(Memberships.without(retiring, node));
  }

  private static void drain(SecretsEvent event, JobRecord.Builder job, CatalogTransaction catalog) {
    CatalogChange change = CatalogChange.newBuilder().setChangeMembers(event.getDrain()).build();
    Optional<QuorateException> rejected =
        catalog.attempt(
            job.getActor(),
            () -> {
              var _ = new MemberChanges().begin(change, catalog);
            });
    if (rejected.isPresent()) {
      throw rejected.get();
    }
    job.getSecretsBuilder().setDraining(true);
  }

  /** An operator may have removed the node already, or given its name to another machine. */
  private static Optional<String> remove(
      String node, JobRecord.Builder job, CatalogTransaction catalog) {
    if (catalog.getBytes(CatalogKeys.node(node)).isEmpty()
        || !new MachineKeys(catalog).isCutOff(node)) {
      return Optional.empty();
    }
    return catalog
        .attempt(
            job.getActor(),
            () -> {
              var _ = new MachineRemoval(catalog).removeNode(node);
            })
        .map(QuorateException::detail);
  }
}
