package io.quorate.model.catalog;

import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.JobRecord;
import java.util.List;
import java.util.Optional;

/** The jobs during whose writes a tenant's clients wait. Pure. */
public final class PausingJobs {
  private PausingJobs() {}

  /** The running job that may have paused a tenant. A tenant has at most one. */
  public static Optional<JobRecord> of(List<JobRecord> running, int tenantId) {
    return running.stream()
        .filter(job ->
            (job.getRevert().getScope().getTenantId() == tenantId && job.getRevert().getPauses())
                || (isPausing(job.getOverwrite()) && restores(job.getOverwrite(), tenantId)))
        .findFirst();
  }

  private static boolean restores(BackupWork work, int tenantId) {
    return work.getTenant().getTenantId() == tenantId
        || work.getScope().getRangesList().stream()
            .anyMatch(range -> range.getTenantId() == tenantId);
  }

  /** Whether a restore in place has reached its pause. */
  public static boolean isPausing(BackupWork work) {
    return work.getPauses()
        && !work.getPlanning()
        && !work.getGroupsList().contains(CatalogKeys.GROUP);
  }

  /** The detail of the error of a request that a pause has outlasted. */
  public static String describe(long jobId) {
    return "the tenant is paused while job %s changes its keys in one step; retry".formatted(jobId);
  }
}
