package io.quorate.storage.control.job;

import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.JobRecord;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.TenantLimits;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rules of one kind of job, at the leader of {@code meta}. The job's record holds all its
 * remaining work, so any leader can continue it. Implementations are pure, have no state, and are
 * listed in the file of this interface in {@code META-INF/services}.
 *
 * <p>A job's description and its claims are in {@link Job}, because gateways need them too.
 */
public interface JobKind {
  boolean owns(JobRecord job);

  /** Starts a job, if the change requests one of this kind. */
  default Optional<JobRecord> begin(CatalogChange change, CatalogTransaction catalog) {
    return Optional.empty();
  }

  /**
   * Applies a requested change, if it is one of this kind's. A kind with several requests overrides
   * this instead of {@link #begin}.
   *
   * @return whether it is
   */
  default boolean apply(
      CatalogChange change,
      CatalogChanged.Builder answer,
      CatalogTransaction catalog,
      TenantLimits limits) {
    return begin(change, catalog).map(answer::setJob).isPresent();
  }

  /** The event that advances a job, once what it waits for has happened. */
  Optional<AdvanceJobRequest.Builder> nextEvent(JobRecord job, JobContext context);

  /** Records an event, or rejects one that the job does not wait for. */
  void advance(AdvanceJobRequest event, JobRecord.Builder job, CatalogTransaction catalog);

  /** A job ends when it is saved without work. */
  boolean hasWork(JobRecord job);

  default boolean mayCancel(JobRecord job, long nowMs) {
    return job.getResult().isEmpty();
  }

  /** Drops the work of a job that was cancelled or has failed, except for its clean-up. */
  void cancel(JobRecord.Builder job, CatalogTransaction catalog);

  /**
   * When the current step is given up. It is empty for a step that must complete, such as a
   * clean-up; such a job is only reported as stalled.
   */
  default Optional<Deadline> deadline(JobRecord job) {
    return job.getResult().isEmpty() ? Optional.of(Deadline.WITHOUT_PROGRESS) : Optional.empty();
  }

  /** A number that changes while nodes work on the current step; 0 if there is no sign of that. */
  default long workDone(JobRecord job, JobContext context) {
    return context.observed().getNodesMap().values().stream()
        .mapToLong(node -> node.getJobWorkOrDefault(job.getJobId(), 0))
        .sum();
  }

  /** Whether any writer can start such jobs. Their events then never delay those of other jobs. */
  default boolean isStartedByTenants() {
    return false;
  }

  /** Updates the records that depend on a job, each time that it is saved. */
  default void saved(JobRecord job, CatalogTransaction catalog) {}

  /** The details of the audit line with the outcome of a job, besides its error and warning. */
  default Map<String, String> auditDetails(JobRecord ended) {
    return Map.of();
  }

  /**
   * The tenants whose audit logs get the job's lines, besides the one that its first line names, in
   * the order of their ids.
   */
  default Stream<AffectedTenants.Affected> furtherTenants(
      JobRecord job, CatalogTransaction catalog) {
    return Stream.empty();
  }

  /** Begins what follows a job that an event has ended, and returns the job's final record. */
  default JobRecord followUp(JobRecord ended, CatalogTransaction catalog, TenantLimits limits) {
    return ended;
  }

  /** Ends the jobs that are not safe to continue after the catalog has lost recent changes. */
  default void catalogWentBack(CatalogTransaction catalog) {}
}
