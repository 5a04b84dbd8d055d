package io.quorate.storage.control.job.example;

import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.JobSummary;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Use;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.control.job.JobKind;
import io.quorate.storage.control.job.Jobs;
import java.util.List;
import java.util.Optional;

/**
 * The example of a new kind of job: it visits each group of a tenant that has a leader. It reads
 * the tenant's keys as a backup does. A real kind has messages of its own for its request, its
 * remaining work and its event, which this one borrows from others.
 */
public final class GroupVisits implements JobKind {
  private static final String KIND = "tenant.visit";
  private static final String REQUEST = "visit ";

  public static CatalogChange.Builder request(String tenant) {
    return CatalogChange.newBuilder().setIfMatch(REQUEST + tenant);
  }

  @Override
  public boolean owns(JobRecord job) {
    return job.getKind().equals(KIND);
  }

  @Override
  public Optional<JobRecord> begin(CatalogChange change, CatalogTransaction catalog) {
    if (!change.getIfMatch().startsWith(REQUEST)) {
      return Optional.empty();
    }
    String name = change.getIfMatch().substring(REQUEST.length());
    catalog.describe(KIND, "tenant/" + name);
    TenantRecord tenant = catalog.tenant(name);
    Claim keys = Claim.tenant(Use.BACKUP, tenant);
    catalog.claims().require(keys);

    JobRecord.Builder job = Jobs.create(catalog).setDescription("Visit the groups of " + name);
    job.getSummaryBuilder().addClaims(keys.stored());
    setRemaining(job, List.copyOf(catalog.placement().groups(tenant.getTenantId())));
    return Optional.of(Jobs.save(job, catalog));
  }

  private static void setRemaining(JobRecord.Builder job, List<String> groupIds) {
    JobSummary.Builder summary = job.clearChanging().addAllChanging(groupIds).getSummaryBuilder();
    JobSummary.Claim keys = summary.getClaims(0);
    summary.setProgress("visiting " + String.join(", ", groupIds)).clearClaims().addClaims(keys);
    groupIds.forEach(id -> summary.addClaims(Claim.group(Use.GROUP_ACCESS, id).stored()));
  }

  @Override
  public Optional<AdvanceJobRequest.Builder> nextEvent(JobRecord job, JobContext context) {
    AdvanceJobRequest.Builder event = AdvanceJobRequest.newBuilder();
    event.getChangedBuilder().setGroupId(job.getChanging(0));
    return Optional.of(event)
        .filter(any -> context.states().isLed(job.getChanging(0), context.monotonicMs()));
  }

  @Override
  public void advance(AdvanceJobRequest event, JobRecord.Builder job, CatalogTransaction catalog) {
    String visited = event.getChanged().getGroupId();
    setRemaining(job, job.getChangingList().stream().filter(id -> !id.equals(visited)).toList());
  }

  @Override
  public boolean hasWork(JobRecord job) {
    return job.getChangingCount() > 0;
  }

  @Override
  public void cancel(JobRecord.Builder job, CatalogTransaction catalog) {
    setRemaining(job, List.of());
  }
}
