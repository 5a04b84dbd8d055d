package io.quorate.storage.control.job;

import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;
import java.util.Map;

/**
 * The audit lines of a job that affects many tenants, in the log of each. The change that ends the
 * job writes the outcome for the first tenants. If more remain, the cluster's record lists the job,
 * and the leader of {@code meta} continues from the cursor in the job's record. Pure.
 */
public final class AffectedTenants {
  /** Bounds a catalog transaction, since a job can affect thousands of tenants. */
  public static final int AUDITED_AT_ONCE = 200;

  /**
   * A tenant that a job affects.
   *
   * @param hasBegunLine whether its log has the job's first line already
   * @param details of its lines; they must reveal nothing of other tenants
   */
  public record Affected(TenantRecord tenant, boolean hasBegunLine, Map<String, String> details) {}

  private AffectedTenants() {}

  /** Writes a job's first line into a tenant's log. */
  public static void announce(JobRecord job, Affected affected, CatalogTransaction catalog) {
    append(JobAudit.line(job, JobAudit.BEGUN, job.getStartedAtMs()), affected, catalog);
  }

  /** Continues with a job of {@link ClusterRecord#getUnauditedJobsList}. Safe to repeat. */
  static void resume(long jobId, CatalogTransaction catalog) {
    catalog.describe("job.advance", "job/" + jobId);
    if (catalog.cluster().getUnauditedJobsList().contains(jobId)) {
      String name = CatalogKeys.endedJob(jobId);
      catalog
          .get(name, JobRecord.parser())
          .ifPresentOrElse(
              job -> catalog.put(name, writeOutcome(job, catalog)),
              () -> setPending(jobId, false, catalog));
    }
  }

  /** Writes an ended job's outcome for the next tenants, and returns it with the new cursor. */
  static JobRecord writeOutcome(JobRecord job, CatalogTransaction catalog) {
    List<Affected> remaining =
        Jobs.kindOf(job)
            .furtherTenants(job, catalog)
            .filter(one -> one.tenant().getTenantId() > job.getAudit().getFurtherTenantId())
            .limit(AUDITED_AT_ONCE + 1)
            .toList();
    JobRecord.Builder next = job.toBuilder();
    for (Affected affected : remaining.subList(0, Math.min(remaining.size(), AUDITED_AT_ONCE))) {
      if (!affected.hasBegunLine()) {
        announce(job, affected, catalog);
      }
      append(JobAudit.outcome(job), affected, catalog);
      next.getAuditBuilder().setFurtherTenantId(affected.tenant().getTenantId());
    }
    if (remaining.size() > AUDITED_AT_ONCE || job.getAudit().getFurtherTenantId() != 0) {
      setPending(job.getJobId(), remaining.size() > AUDITED_AT_ONCE, catalog);
    }
    return next.build();
  }

  private static void append(
      AuditRecord.Builder line, Affected affected, CatalogTransaction catalog) {
    TenantRecord tenant = affected.tenant();
    line.setTarget("tenant/" + tenant.getName()).setTenant(tenant.getName());
    affected.details().forEach((name, value) -> JobAudit.detail(line, name, value));
    AuditLog.append(catalog, tenant.getTenantId(), line.build());
  }

  private static void setPending(long jobId, boolean isPending, CatalogTransaction catalog) {
    ClusterRecord cluster = catalog.cluster();
    if (cluster.getUnauditedJobsList().contains(jobId) != isPending) {
      ClusterRecord.Builder next = cluster.toBuilder().clearUnauditedJobs();
      cluster.getUnauditedJobsList().stream()
          .filter(other -> other != jobId)
          .forEach(next::addUnauditedJobs);
      catalog.put(CatalogKeys.CLUSTER, (isPending ? next.addUnauditedJobs(jobId) : next).build());
    }
  }
}
