package io.quorate.storage.control.job;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;
import static io.quorate.storage.control.admin.transaction.AdminErrors.notFound;

import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.CancelJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.JobPriority;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.UpdateJobRequest;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.JobPriorities;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Job;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.transaction.AdminErrors;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.TenantLimits;
import java.util.List;
import java.util.ServiceLoader;

/**
 * The life of a job in the catalog, whatever its {@link JobKind}: its creation, its events, its
 * cancellation and its end. Pure.
 */
public final class Jobs {
  /** The result of a job that has missed its deadline. */
  public static final String OVERDUE = ErrorCode.DEADLINE_EXCEEDED.code();

  public static final int KEPT_JOBS = 1_000;

  /** The kinds depend on this class, so it finds them as services. */
  private static final List<JobKind> KINDS =
      ServiceLoader.load(JobKind.class, Jobs.class.getClassLoader()).stream()
          .map(ServiceLoader.Provider::get)
          .toList();

  private Jobs() {}

  static JobKind kindOf(JobRecord job) {
    return KINDS.stream()
        .filter(kind -> kind.owns(job))
        .findFirst()
        .orElseThrow(AdminErrors::unknownChange);
  }

  /** Applies a change that starts a job, or that concerns a running one. */
  public static void apply(
      CatalogChange change,
      CatalogChanged.Builder answer,
      CatalogTransaction catalog,
      TenantLimits limits) {
    if (change.hasAdvanceJob()) {
      answer.setJob(advance(change.getAdvanceJob(), catalog, limits));
    } else if (change.hasUpdateJob()) {
      answer.setJob(update(change.getUpdateJob(), catalog));
    } else if (change.hasCancelJob()) {
      answer.setJob(cancel(change.getCancelJob(), catalog));
    } else if (change.hasAuditOutcome()) {
      AffectedTenants.resume(change.getAuditOutcome(), catalog);
    } else if (KINDS.stream().noneMatch(kind -> kind.apply(change, answer, catalog, limits))) {
      throw AdminErrors.unknownChange();
    }
  }

  /** Builds a job, not yet stored, with the kind and target of the audit line. */
  public static JobRecord.Builder create(CatalogTransaction catalog) {
    long jobId = CatalogNumbers.increment(CatalogKeys.LAST_JOB_ID, 1, catalog);
    if (jobId > KEPT_JOBS) {
      deleteOldest(jobId, catalog);
    }
    return JobRecord.newBuilder()
        .setJobId(jobId)
        .setKind(catalog.audit().getAction())
        .setTarget(catalog.audit().getTarget())
        .setActor(catalog.actor())
        .setStartedAtMs(catalog.nowMs());
  }

  /** Builds a job that copies data. The audit line names a priority other than normal. */
  public static JobRecord.Builder create(JobPriority priority, CatalogTransaction catalog) {
    if (priority == JobPriority.JOB_PRIORITY_LOW || priority == JobPriority.JOB_PRIORITY_HIGH) {
      catalog.detail("priority", JobPriorities.name(priority));
      return create(catalog).setPriority(priority);
    }
    return create(catalog);
  }

  /** Makes room for a job. Ids have gaps after a recovery; only then are the jobs counted. */
  private static void deleteOldest(long jobId, CatalogTransaction catalog) {
    String oldest = CatalogKeys.endedJob(jobId - KEPT_JOBS);
    if (catalog.getBytes(oldest).isPresent()) {
      catalog.delete(oldest);
      return;
    }
    List<String> ended = catalog.names(CatalogKeys.ENDED_JOBS, KEPT_JOBS);
    if (ended.size() == KEPT_JOBS) {
      catalog.delete(ended.get(0));
    }
  }

  public static JobRecord requireRunning(long jobId, CatalogTransaction catalog) {
    return catalog
        .get(CatalogKeys.runningJob(jobId), JobRecord.parser())
        .orElseThrow(() -> conflict("the job has ended"));
  }

  /** Stores a job, and ends it if no work remains. Audits its beginning and its outcome. */
  public static JobRecord save(JobRecord.Builder job, CatalogTransaction catalog) {
    if (catalog.getBytes(CatalogKeys.runningJob(job.getJobId())).isEmpty()) {
      JobAudit.begin(job, catalog);
    }
    JobRecord next = job.build();
    JobKind kind = kindOf(next);
    boolean hasWork = kind.hasWork(next);
    StepTimes.update(job, hasWork, catalog);
    if (hasWork) {
      next = job.build();
      catalog.put(CatalogKeys.runningJob(next.getJobId()), next);
    } else {
      next =
          job.setEndedAtMs(catalog.nowMs())
              .setResult(job.getResult().isEmpty() ? "ok" : job.getResult())
              .build();
      JobAudit.end(next, kind, catalog);
      next = AffectedTenants.writeOutcome(next, catalog);
      catalog.delete(CatalogKeys.runningJob(next.getJobId()));
      catalog.put(CatalogKeys.endedJob(next.getJobId()), next);
    }
    kind.saved(next, catalog);
    return next;
  }

  private static JobRecord advance(
      AdvanceJobRequest event, CatalogTransaction catalog, TenantLimits limits) {
    catalog.describe("job.advance", "job/" + event.getJobId());
    JobRecord present = requireRunning(event.getJobId(), catalog);
    if (event.getEventCase() == AdvanceJobRequest.EventCase.EVENT_NOT_SET) {
      throw AdminErrors.unknownChange();
    }
    JobKind kind = kindOf(present);
    JobRecord.Builder job = present.toBuilder();
    kind.advance(event, job, catalog);
    JobRecord next = save(job, catalog);
    if (next.getEndedAtMs() == 0) {
      return next;
    }
    // The steps of a job that any writer can start would flood the log.
    if (!kind.isStartedByTenants()) {
      catalog.audit().setAction("job.end").setResult(next.getResult());
    }
    return kind.followUp(next, catalog, limits);
  }

  private static JobRecord find(long jobId, CatalogTransaction catalog) {
    return catalog
        .get(CatalogKeys.runningJob(jobId), JobRecord.parser())
        .or(() -> catalog.get(CatalogKeys.endedJob(jobId), JobRecord.parser()))
        .orElseThrow(() -> notFound("there is no such job"));
  }

  /** Changes the priority of a running job. */
  private static JobRecord update(UpdateJobRequest request, CatalogTransaction catalog) {
    catalog.describe("job.update", "job/" + request.getJobId());
    catalog.detail("priority", JobPriorities.name(request.getPriority()));
    JobRecord job = find(request.getJobId(), catalog);
    if (job.getEndedAtMs() > 0) {
      throw conflict("the job has ended");
    } else if (!Job.of(job).copiesData()) {
      throw conflict("the job copies no data, so it has no priority to change");
    }
    return save(job.toBuilder().setPriorityValue(request.getPriorityValue()), catalog);
  }

  /** Cancels a job. Does nothing if it has ended, or if it is too late or too early for that. */
  private static JobRecord cancel(CancelJobRequest request, CatalogTransaction catalog) {
    catalog.describe("job.cancel", "job/" + request.getJobId());
    if (!catalog.actor().getTenant().equals(Principal.SYSTEM_TENANT)) {
      catalog.audit().setTenant(catalog.actor().getTenant());
    }
    JobRecord present = find(request.getJobId(), catalog);
    JobKind kind = kindOf(present);
    boolean isOverdue = !request.getOverdue().isEmpty();
    if (present.getEndedAtMs() > 0
        || !(isOverdue
            ? kind.deadline(present).isPresent()
            : kind.mayCancel(present, catalog.nowMs()))) {
      return present;
    }
    JobRecord.Builder job =
        present.toBuilder().setResult("cancelled").setCancelledAtMs(catalog.nowMs());
    if (isOverdue) {
      catalog.detail("reason", request.getOverdue());
      job.setResult(OVERDUE).setError(request.getOverdue());
    }
    kind.cancel(job, catalog);
    return save(job, catalog);
  }

  /** Fails the jobs that a claim would wait for, because a recovery has made it happen anyway. */
  public static void failBlockers(Claim claim, String reason, CatalogTransaction catalog) {
    for (JobRecord running : new Claims(catalog.writtenJobs()).blockers(claim)) {
      JobRecord.Builder job =
          running.toBuilder()
              .setResult(ErrorCode.CONFLICT.code())
              .setError(reason + "; start the job again");
      kindOf(running).cancel(job, catalog);
      var _ = save(job, catalog);
    }
  }

  public static void catalogWentBack(CatalogTransaction catalog) {
    KINDS.forEach(kind -> kind.catalogWentBack(catalog));
  }

  /** Unlike {@link #kindOf}, it does not fail for a job of an unknown kind. */
  static boolean isStartedByTenants(JobRecord job) {
    return KINDS.stream().anyMatch(kind -> kind.isStartedByTenants() && kind.owns(job));
  }
}
