package io.quorate.storage.control.job.raise;

import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RaiseRevisionsRequest;
import io.quorate.model.job.Job;
import io.quorate.model.job.RaiseJob;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.control.job.JobKind;
import io.quorate.storage.control.job.Jobs;
import java.util.Optional;

/** The job that follows a rollback of all disks: it raises the revisions of all groups. Pure. */
public final class RevisionRaises implements JobKind {
  @Override
  public boolean owns(JobRecord job) {
    return Job.of(job) instanceof RaiseJob;
  }

  @Override
  public Optional<JobRecord> begin(CatalogChange change, CatalogTransaction catalog) {
    return change.hasRaiseRevisions()
        ? Optional.of(start(change.getRaiseRevisions(), catalog))
        : Optional.empty();
  }

  private static JobRecord start(RaiseRevisionsRequest request, CatalogTransaction catalog) {
    catalog.describe(RaiseJob.KIND, "cluster");
    LostHistory.requireLevel(catalog);
    LostHistory.catalogWentBack(catalog);
    JobRecord.Builder job = Jobs.create(catalog).setRaising(true);
    LostHistory.raiseAllGroups(request.getHighestRevision(), job, catalog);
    LostHistory.warnOfRollback(job, catalog);
    return Jobs.save(job, catalog);
  }

  @Override
  public Optional<AdvanceJobRequest.Builder> nextEvent(JobRecord job, JobContext context) {
    return context.states().hasEveryGroupReached(job.getRevisionFloor(), context.view())
        ? Optional.of(AdvanceJobRequest.newBuilder().setRaised(true))
        : Optional.empty();
  }

  @Override
  public void advance(AdvanceJobRequest event, JobRecord.Builder job, CatalogTransaction catalog) {
    job.setRaising(!event.getRaised());
  }

  @Override
  public boolean hasWork(JobRecord job) {
    return job.getRaising();
  }

  /** The groups keep their floors, and reach them when they have leaders. */
  @Override
  public void cancel(JobRecord.Builder job, CatalogTransaction catalog) {
    job.clearRaising();
  }
}
