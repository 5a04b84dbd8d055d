package io.quorate.storage.control.job.secrets;

import io.quorate.internal.v1.AdmittedMachine;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.SecretsEvent;
import io.quorate.internal.v1.SecretsRecord;
import io.quorate.internal.v1.SecretsStage.Phase;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.machine.SecretsStages;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides the next event of a job that replaces the secrets. Pure. */
record RotationSteps(JobRecord job, CatalogView view, ObservedCluster observed, long nowMs) {
  private static final int MAX_NAMED = 8;

  Optional<SecretsEvent.Builder> next() {
    return leaveStage()
        .or(this::retireNode)
        .or(this::noteProgress)
        .map(event -> event.setStage(record().getStage()));
  }

  private SecretsRecord record() {
    return view.getCluster().getSecrets();
  }

  private Optional<SecretsEvent.Builder> leaveStage() {
    return job.getSecrets().getReplacing() && obstacle().isEmpty()
        ? Optional.of(
            SecretsEvent.newBuilder().setNextStage(true).addAllPending(record().getPendingList()))
        : Optional.empty();
  }

  /** Why the job stays in its stage. */
  private Optional<String> obstacle() {
    SecretsRecord record = record();
    List<String> awaited =
        record.getPendingList().stream()
            .filter(name -> !record.getSkippedList().contains(name))
            .toList();
    // The absolute value ends the wait when the clock is set back.
    boolean isOverdue =
        Math.abs(nowMs - record.getStageSinceMs()) >= job.getSecrets().getMachineTimeoutMs();
    String waiting = SecretsStages.activity(record.getStage()) + ": waiting for ";
    if (!awaited.isEmpty() && !isOverdue) {
      return Optional.of(waiting + named(awaited));
    }
    Optional<String> loss = record.getPendingCount() == 0 ? Optional.empty() : lossWithoutPending();
    if (loss.isPresent()) {
      return Optional.of(
          waiting + named(record.getPendingList()) + ", because otherwise " + loss.get());
    }
    return SecretsStages.next(record).isEmpty() && !SecretsStages.isSettled(record.getStage())
        ? Optional.of(
            "waiting until the clients have the new ca.pem; then run: quorate cluster rotate-secrets --clients-ready")
        : Optional.empty();
  }

  /** A later stage shuts out the machines that have not confirmed this one. */
  private Optional<String> lossWithoutPending() {
    List<AdmittedMachine> confirmed =
        view.getAdmittedMachinesList().stream()
            .filter(machine -> !record().getPendingList().contains(machine.getName()))
            .toList();
    if (confirmed.stream().noneMatch(AdmittedMachine::getGateway)) {
      return Optional.of("no gateway would serve");
    }
    Set<String> voting =
        confirmed.stream()
            .map(AdmittedMachine::getName)
            .filter(observed.getReachableNodesList()::contains)
            .collect(Collectors.toSet());
    return view.getGroupsList().stream()
        .filter(group -> !keepsQuorum(group, voting))
        .findFirst()
        .map(group -> group.getGroupId() + " would have no quorum");
  }

  private static boolean keepsQuorum(GroupRecord group, Set<String> voting) {
    return Stream.of(
            Memberships.of(group).getVotersList(), group.getChange().getWanted().getVotersList())
        .filter(voters -> !voters.isEmpty())
        .allMatch(voters -> 2 * voters.stream().filter(voting::contains).count() > voters.size());
  }

  /** In the first stage, the planner may still take an expelled node for a running one. */
  private Optional<SecretsEvent.Builder> retireNode() {
    return record().getStage().getKeys() == Phase.ACCEPT
        ? Optional.empty()
        : NodeRetirement.next(job.getSecrets(), view, observed);
  }

  private Optional<SecretsEvent.Builder> noteProgress() {
    Optional<String> progress =
        job.getSecrets().getReplacing()
            ? obstacle()
            : job.getSecrets().getRetiringList().stream()
                .findFirst()
                .map(node -> "moving the replicas of " + node);
    return progress
        .filter(text -> !text.equals(job.getSummary().getProgress()))
        .map(SecretsEvent.newBuilder()::setProgress);
  }

  private static String named(List<String> machines) {
    return machines.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
        + (machines.size() > MAX_NAMED ? " and " + (machines.size() - MAX_NAMED) + " more" : "");
  }
}
