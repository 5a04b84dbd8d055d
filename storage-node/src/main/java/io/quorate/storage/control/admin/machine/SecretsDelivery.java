package io.quorate.storage.control.admin.machine;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MachineRecord;
import io.quorate.internal.v1.RotationPlan;
import io.quorate.internal.v1.SealedSecrets;
import io.quorate.internal.v1.SecretsRecord;
import io.quorate.internal.v1.SecretsStage;
import io.quorate.internal.v1.SecretsStatus;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.machine.SecretsStages;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.Optional;

/**
 * Keeps each machine's encrypted secrets, and tracks which machines have installed the current
 * stage. Both outlast the job, for machines that are off. Pure.
 */
public record SecretsDelivery(CatalogTransaction catalog) {

  public void store(RotationPlan.Recipient recipient) {
    catalog.put(CatalogKeys.machineSecrets(recipient.getName()), recipient.getSecrets());
  }

  /** An expelled machine may have relayed a join, and repeating that would start a new session. */
  public void revokeUsedTokens() {
    new MachineTokenRules(catalog).revokeAll(token -> !token.getUsedBy().isEmpty());
  }

  /** Begins a stage, which all machines have yet to confirm. */
  public void enter(SecretsStage stage, SecretsRecord.Builder record) {
    save(
        record
            .setStage(stage)
            .setStageSinceMs(catalog.nowMs())
            .clearPending()
            .addAllPending(
                catalog.listWritten(CatalogKeys.MACHINES, MachineRecord.parser()).stream()
                    .map(MachineRecord::getName)
                    .toList()));
  }

  public void save(SecretsRecord.Builder record) {
    catalog.put(CatalogKeys.CLUSTER, catalog.cluster().toBuilder().setSecrets(record).build());
  }

  private SecretsRecord record() {
    return catalog.cluster().getSecrets();
  }

  private Optional<JobRecord> running() {
    return catalog.get(CatalogKeys.runningJob(record().getJobId()), JobRecord.parser());
  }

  /** A confirmation of an earlier stage is ignored; the reply names the current one. */
  void confirm(String machine, SecretsStage stage) {
    if (stage.equals(record().getStage())) {
      stopAwaiting(machine);
    }
  }

  void confirmClients(SecretsStage stage) {
    if (stage.getGeneration() != record().getStage().getGeneration()) {
      throw conflict("another replacement of the secrets has begun; repeat the command");
    }
    save(record().toBuilder().setAwaitsClients(false));
  }

  /** For a machine that is removed. */
  void forget(String machine) {
    if (catalog.getBytes(CatalogKeys.machineSecrets(machine)).isPresent()) {
      catalog.delete(CatalogKeys.machineSecrets(machine));
    }
    stopAwaiting(machine);
  }

  private void stopAwaiting(String machine) {
    SecretsRecord record = record();
    if (record.getPendingList().contains(machine)) {
      save(
          record.toBuilder()
              .clearPending()
              .addAllPending(Memberships.without(record.getPendingList(), machine))
              .clearSkipped()
              .addAllSkipped(Memberships.without(record.getSkippedList(), machine)));
    }
  }

  /** Nobody has encrypted the new secrets for a machine that joins now. */
  void requireNoneInFlight() {
    if (running().isPresent() && !SecretsStages.isSettled(record().getStage())) {
      throw conflict(
          "job %s is replacing the cluster's secrets; join with a new token when it has ended"
              .formatted(record().getJobId()));
    }
  }

  SecretsStatus.Builder status(String machine) {
    SecretsRecord record = record();
    SecretsStatus.Builder status = SecretsStatus.newBuilder().setRecord(record);
    if (record.getPendingList().contains(machine)) {
      catalog
          .get(CatalogKeys.machineSecrets(machine), SealedSecrets.parser())
          .ifPresent(status::setSealed);
    }
    running()
        .or(() -> catalog.get(CatalogKeys.endedJob(record.getJobId()), JobRecord.parser()))
        .ifPresent(job ->
            status
                .setRunning(job.getEndedAtMs() == 0)
                .setProgress(job.getSummary().getProgress())
                .setResult(job.getResult())
                .setWarning(job.getWarning()));
    return status;
  }
}
