package io.quorate.storage.control.job;

import io.quorate.client.admin.JobInfo;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.job.Job;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.Optional;

/**
 * The two audit lines of every job: {@code begun}, and then {@code ok}, {@code failed} or {@code
 * cancelled}. Both have the same action, target and actor, and go to the same logs, whichever
 * change ends the job. {@link AffectedTenants} covers the jobs of many tenants. Pure.
 */
final class JobAudit {
  static final String BEGUN = "begun";

  private JobAudit() {}

  /** Makes the change's own line the first line of the job that it begins. */
  static void begin(JobRecord.Builder job, CatalogTransaction catalog) {
    AuditRecord.Builder line = catalog.audit().setResult(BEGUN);
    catalog.detail("job", Long.toString(job.getJobId()));
    job.getAuditBuilder().setTarget(line.getTarget());
    if (!line.getTenant().isEmpty()) {
      catalog
          .findTenant(line.getTenant())
          .ifPresent(tenant ->
              job.getAuditBuilder().setTenant(tenant.getName()).setTenantId(tenant.getTenantId()));
    }
  }

  /** Logs the outcome of a job that has ended. */
  static void end(JobRecord job, JobKind kind, CatalogTransaction catalog) {
    AuditRecord.Builder line =
        outcome(job).setTarget(job.hasAudit() ? job.getAudit().getTarget() : job.getTarget());
    kind.auditDetails(job).forEach((name, value) -> detail(line, name, value));
    Optional<TenantRecord> tenant = tenant(job, catalog);
    tenant.ifPresent(own -> line.setTenant(own.getName()));
    // The texts of a job that only staff see may name other tenants.
    if (tenant.map(own -> Job.of(job).isVisibleTo(own.getTenantId())).orElse(true)) {
      JobInfo info = Job.of(job).info();
      detail(line, "reason", job.getError());
      Optional.ofNullable(info.warning()).ifPresent(text -> detail(line, "warning", text));
    }
    catalog.auditLater(line.build());
  }

  private static Optional<TenantRecord> tenant(JobRecord job, CatalogTransaction catalog) {
    Optional<TenantRecord> tenant =
        job.hasAudit()
            ? catalog.findTenant(job.getAudit().getTenant(), job.getAudit().getTenantId())
            : catalog
                .findTenant(job.getActor().getTenant())
                .filter(own -> Job.of(job).isVisibleTo(own.getTenantId()));
    return tenant.filter(own -> own.getTenantId() != Principal.SYSTEM_TENANT_ID);
  }

  /** What every log may learn about the end of a job. */
  static AuditRecord.Builder outcome(JobRecord job) {
    String state = Job.of(job).info().state();
    boolean hasFailed = !state.equals("ok") && !state.equals("cancelled");
    AuditRecord.Builder line = line(job, hasFailed ? "failed" : state, job.getEndedAtMs());
    detail(line, "error", hasFailed ? job.getResult() : "");
    return line;
  }

  static AuditRecord.Builder line(JobRecord job, String result, long timeMs) {
    AuditRecord.Builder line =
        AuditRecord.newBuilder()
            .setTimeMs(timeMs)
            .setActor(job.getActor())
            .setAction(job.getKind())
            .setResult(result);
    detail(line, "job", Long.toString(job.getJobId()));
    return line;
  }

  /** An empty text is no value. */
  static void detail(AuditRecord.Builder line, String name, String value) {
    if (!value.isEmpty()) {
      line.addDetailsBuilder().setName(name).setValue(value);
    }
  }
}
