package io.quorate.storage.control.job.secrets;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.SecretsEvent;
import io.quorate.internal.v1.SecretsRecord;
import io.quorate.internal.v1.SecretsStage;
import io.quorate.internal.v1.SecretsStage.Phase;
import io.quorate.model.access.Principal;
import io.quorate.model.machine.SecretsStages;
import io.quorate.storage.control.admin.access.SigningKeyRotation;
import io.quorate.storage.control.admin.machine.MachineRemoval;
import io.quorate.storage.control.admin.machine.SecretsDelivery;
import io.quorate.storage.control.admin.tenant.BackupSchedules;
import io.quorate.storage.control.admin.transaction.AdminErrors;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.job.Deadline;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.control.job.JobKind;
import java.util.Optional;

/**
 * Replacements of the cluster's secrets, as jobs. The stage is in the cluster's record, because
 * machines that were off need it after the job has ended. Cancelling undoes nothing: the machines
 * stay in the current stage, which a later job starts from. Pure.
 */
public final class SecretsRotations implements JobKind {
  static final String KIND = "cluster.rotate_secrets";

  @Override
  public boolean owns(JobRecord job) {
    return job.getKind().equals(KIND);
  }

  @Override
  public Optional<JobRecord> begin(CatalogChange change, CatalogTransaction catalog) {
    return change.hasRotateSecrets()
        ? Optional.of(RotationStart.begin(change.getRotateSecrets(), catalog))
        : Optional.empty();
  }

  @Override
  public Optional<AdvanceJobRequest.Builder> nextEvent(JobRecord job, JobContext context) {
    return new RotationSteps(job, context.view(), context.observed(), context.nowMs())
        .next()
        .map(event -> AdvanceJobRequest.newBuilder().setSecrets(event));
  }

  @Override
  public void advance(
      AdvanceJobRequest request, JobRecord.Builder job, CatalogTransaction catalog) {
    SecretsEvent event = request.getSecrets();
    SecretsRecord record = catalog.cluster().getSecrets();
    if (!event.getStage().equals(record.getStage())) {
      throw conflict("the job is in another stage");
    }
    switch (event.getEventCase()) {
      case NEXT_STAGE -> leaveStage(event, record, job, catalog);
      case PROGRESS -> job.getSummaryBuilder().setProgress(event.getProgress());
      case DRAIN, DRAINED, UNDRAINED -> NodeRetirement.advance(event, job, catalog);
      case EVENT_NOT_SET -> throw AdminErrors.unknownChange();
    }
  }

  private static void leaveStage(
      SecretsEvent event, SecretsRecord record, JobRecord.Builder job, CatalogTransaction catalog) {
    if (!job.getSecrets().getReplacing()
        || !event.getPendingList().containsAll(record.getPendingList())) {
      throw conflict("the job waits for other machines");
    }
    SecretsDelivery delivery = new SecretsDelivery(catalog);
    SecretsRecord.Builder left =
        record.toBuilder().clearSkipped().addAllSkipped(record.getPendingList());
    if (SecretsStages.isSettled(record.getStage())) {
      delivery.save(left);
      job.getSecretsBuilder().setReplacing(false);
      backUpSoon(catalog);
      return;
    }
    SecretsStage next =
        SecretsStages.next(record).orElseThrow(() -> conflict("the job waits for the clients"));
    if (record.getStage().getKeys() == Phase.USE) {
      // An expelled replica of meta may have received the job's first signing key, and has the
      // master key that encrypts it.
      SigningKeyRotation.replaceAll(event.getKey(), record.getMasterKeyId(), catalog);
      new MachineRemoval(catalog).revokeTokens();
    }
    delivery.enter(next, left);
    job.getSummaryBuilder().setProgress(SecretsStages.activity(next));
  }

  /** The schedule waits for other backups and for an unavailable store, so this job need not. */
  private static void backUpSoon(CatalogTransaction catalog) {
    var _ =
        BackupSchedules.update(
            Principal.SYSTEM_TENANT,
            "",
            schedule -> schedule.toBuilder().setNextAtMs(catalog.nowMs()).build(),
            catalog);
  }

  @Override
  public boolean hasWork(JobRecord job) {
    return job.getSecrets().getReplacing() || job.getSecrets().getRetiringCount() > 0;
  }

  @Override
  public void cancel(JobRecord.Builder job, CatalogTransaction catalog) {
    if (job.getSecrets().getReplacing()) {
      job.setWarning(
          "the old secrets may still be accepted; to replace them, run quorate cluster rotate-secrets with --new-root or --keep-root");
    }
    job.clearSecrets();
  }

  /**
   * Giving up would leave leaked secrets in use. A job that moves replicas has its own deadline.
   */
  @Override
  public Optional<Deadline> deadline(JobRecord job) {
    return Optional.empty();
  }

  /** The job that moves an expelled node's replicas is reported itself if it stalls. */
  @Override
  public long workDone(JobRecord job, JobContext context) {
    return job.getSecrets().getDraining() && !job.getSecrets().getReplacing()
        ? context.monotonicMs()
        : 0;
  }
}
