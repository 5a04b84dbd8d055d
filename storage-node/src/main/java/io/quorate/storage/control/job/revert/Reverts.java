package io.quorate.storage.control.job.revert;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.JobRecordOrBuilder;
import io.quorate.internal.v1.RevertCounts;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.RevertStep;
import io.quorate.internal.v1.RevertWork;
import io.quorate.internal.v1.StorageQuota;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.PausingJobs;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Job;
import io.quorate.model.job.RevertJob;
import io.quorate.model.job.RevertWorks;
import io.quorate.model.job.Use;
import io.quorate.model.kv.KeySelector;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.watch.Positions;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import io.quorate.storage.control.job.Deadline;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.control.job.JobKind;
import io.quorate.storage.control.job.Jobs;
import io.quorate.storage.control.job.raise.LostHistory;
import io.quorate.storage.control.job.step.PauseRule;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Reverts, as jobs with two phases. First each group holds its history and counts its writes, and a
 * failure ends the job with nothing changed, unless {@link KeptScopes} has a fallback. Then all
 * groups write, and none gives up because of another. Before that, one group tries to write a small
 * revert as one transaction. A larger one writes within a pause, which all groups commit in a third
 * phase, or all roll back. A large deletion is such a revert, to the empty state.
 *
 * <p>During its first phase, a revert lets one move hand the tenant's shards over, and then starts
 * that phase again with the new owners. Any further move waits for it. So neither overlapping
 * reverts nor a series of moves can postpone the other for ever. Pure.
 */
public final class Reverts implements JobKind {
  static final int MAX_PER_TENANT = 8;

  /** Running jobs are part of every view of the catalog. */
  private static final int MAX_RUNNING = 256;

  /** Writes can overshoot a quota, and a tenant must be able to return to such a state. */
  private static final int QUOTA_MARGIN_PERCENT = 10;

  /** How long the groups hold their history while one of them has not finished the first phase. */
  static final long MAX_PREPARATION_MS = TimeUnit.HOURS.toMillis(1);

  /** How long a revert waits for a handover, which in turn may wait for earlier reverts. */
  private static final long MAX_YIELD_MS = 600_000;

  /** The ten minutes of an idempotency key, after a deletion that has taken as long as that. */
  private static final long DEDUPLICATION_MS = TimeUnit.MINUTES.toMillis(20);

  @Override
  public boolean owns(JobRecord job) {
    return Job.of(job) instanceof RevertJob;
  }

  @Override
  public Optional<JobRecord> begin(CatalogChange change, CatalogTransaction catalog) {
    return change.hasRevert() ? Optional.of(start(change.getRevert(), catalog)) : Optional.empty();
  }

  private static JobRecord start(RevertScope requested, CatalogTransaction catalog) {
    String name = catalog.actor().getTenant();
    catalog
        .describe(
            requested.hasDeletion() ? RevertWorks.DELETION : RevertWorks.KIND,
            RevertWorks.target(requested))
        .setTenant(name);
    if (requested.hasDeletion()) {
      FormatLevels.require(FormatLevel.SAFE_DEFAULTS, "a large deletion in one step", catalog);
      Optional<JobRecord> done = endedDeletion(requested, catalog);
      if (done.isPresent()) {
        catalog.audit().setAction(AuditLog.NO_LINE);
        return done.get();
      }
    }
    if (requested.hasSelected()) {
      FormatLevels.require(FormatLevel.FLEET, KeySelector.FEATURE, catalog);
    }
    TenantRecord tenant = catalog.tenant(name);
    RevertScope scope =
        requested.hasKept() ? KeptScopes.withLosses(requested, tenant, catalog) : requested;
    if (tenant.getTenantId() != scope.getTenantId()
        || tenant.getSuspended()
        || tenant.getRemoveAtMs() > 0) {
      throw ErrorCode.TENANT_SUSPENDED.error(
          "the keys of a suspended or deleted tenant can't be reverted");
    }
    Claims claims = catalog.claims();
    List<JobRecord> own =
        claims.running().stream()
            .filter(job -> RevertJob.reverts(job, tenant.getTenantId()))
            .toList();
    for (JobRecord job : own) {
      RevertScope running = job.getRevert().getScope();
      RevertScope repeated =
          RevertWorks.hasFallenBack(running) && scope.hasFallback()
              ? KeptScopes.fallenBack(scope, tenant, catalog)
              : scope;
      if (request(running).equals(request(repeated))) {
        // The client has lost the response, or its connection.
        catalog.audit().setAction(AuditLog.NO_LINE);
        return job;
      }
    }
    RevertWorks.parts(scope).forEach(part -> claims.require(Claim.keys(Use.REVERT, part)));
    // The quota check of one revert does not see the writes of another.
    boolean hasQuota =
        tenant.getStorageQuota().getMaxKeys() != 0 || tenant.getStorageQuota().getMaxBytes() != 0;
    if (own.size() >= (hasQuota ? 1 : MAX_PER_TENANT) || claims.running().size() >= MAX_RUNNING) {
      throw ErrorCode.TOO_MANY_REQUESTS.error(
          "too many reverts are running; retry when one has ended");
    }
    RevertWork work = work(scope, tenant, catalog);
    JobRecord.Builder job = Jobs.create(catalog).setRevert(work);
    origin(scope).forEach(catalog::detail);
    return Jobs.save(job, catalog);
  }

  /** The job of the first attempt of a request, which a retry must not repeat. */
  private static Optional<JobRecord> endedDeletion(RevertScope scope, CatalogTransaction catalog) {
    long lastId = catalog.getBytes(CatalogKeys.LAST_JOB_ID).map(CatalogNumbers::read).orElse(0L);
    int recent = 0;
    for (long id = lastId; id > Math.max(0, lastId - Jobs.KEPT_JOBS); id--) {
      JobRecord job = catalog.get(CatalogKeys.endedJob(id), JobRecord.parser()).orElse(null);
      if (job == null) {
        continue;
      } else if (catalog.nowMs() - job.getStartedAtMs() >= DEDUPLICATION_MS) {
        return Optional.empty();
      } else if (job.getRevert().getCommitting() && job.getRevert().getScope().equals(scope)) {
        return Optional.of(job);
      }
      recent++;
    }
    // A recovery skips ids, so only the number of recent jobs shows that one may have been dropped.
    if (recent + catalog.claims().running().size() >= Jobs.KEPT_JOBS) {
      throw ErrorCode.OUTCOME_UNKNOWN.error(
          "the cluster has run too many jobs lately to tell whether it has applied this deletion before; check the keys, and retry later or with --online");
    }
    return Optional.empty();
  }

  private static RevertWork work(
      RevertScope scope, TenantRecord tenant, CatalogTransaction catalog) {
    ShardLayout current = layout(scope, tenant, catalog);
    if (scope.hasDeletion()) {
      return RevertWork.newBuilder()
          .setScope(scope)
          .addAllGroups(current.groupIds())
          .addAllOwners(current.groupIds())
          .setYields(true)
          .build();
    }
    boolean mayCrossMoves = FormatLevels.isActive(FormatLevel.MOVE_CONTINUITY, catalog);
    RevertWork.Builder work =
        RevertWork.newBuilder().setScope(scope).addAllGroups(current.groupIds());
    if (!current.at(scope.getTargetMap()).isCurrent()) {
      if (!mayCrossMoves) {
        throw conflict(
            "the keys moved to group %s at %s, and a revert can't reach back across a move until all nodes are upgraded; finish the upgrade"
                .formatted(
                    current.begunBy().getTarget(),
                    Instant.ofEpochMilli(current.begunBy().getAtMs())));
      }
      work.addAllOwners(current.groupIds());
    }
    // A move may have been committed since the gateway read the current revisions.
    ShardLayout requested = current.at(scope.getReplacedMap());
    if (requested.isCurrent()) {
      return work.setYields(mayCrossMoves).build();
    } else if (requested.next().isCurrent()) {
      return work.setHandover(requested.endedBy()).build();
    }
    throw ErrorCode.UNAVAILABLE.error("the keys have moved twice since this request began; retry");
  }

  private static ShardLayout layout(
      RevertScope scope, TenantRecord tenant, CatalogTransaction catalog) {
    CatalogView.Builder view =
        CatalogView.newBuilder()
            .addAllGroups(catalog.groups())
            .addTenants(tenant)
            .addAllRoutes(catalog.routes(tenant.getTenantId()));
    return Objects.requireNonNull(RoutingTable.of(view.build()).find(tenant.getTenantId()))
        .layout(RevertWorks.start(scope), RevertWorks.end(scope));
  }

  /** Starts the reverts that have yielded to a handover again, once its routes are written. */
  public static void handedOver(
      TenantRecord tenant, Handover handover, CatalogTransaction catalog) {
    for (JobRecord running : catalog.writtenJobs()) {
      if (RevertJob.reverts(running, tenant.getTenantId()) && running.getRevert().getYields()) {
        RevertScope scope = running.getRevert().getScope();
        List<String> owners = layout(scope, tenant, catalog).groupIds();
        RevertWork.Builder work =
            RevertWork.newBuilder()
                .setScope(scope)
                .setHandover(handover)
                .addAllOwners(owners)
                .addAllGroups(owners);
        var _ = Jobs.save(running.toBuilder().setRevert(work), catalog);
      }
    }
  }

  private static RevertScope request(RevertScope scope) {
    RevertScope.Builder request =
        scope.toBuilder().clearReplaced().clearAsOfMs().clearMayBeAtomic().clearFallback();
    return (scope.hasKept() ? request.clearTarget() : request).build();
  }

  /** A revert that yields makes no progress, because its writes would postpone the handover. */
  @Override
  public Optional<AdvanceJobRequest.Builder> nextEvent(JobRecord job, JobContext context) {
    return RevertWorks.owners(job.getRevert()).stream()
        .flatMap(groupId -> context.states().lastReport(groupId).getRevertStepsList().stream())
        .filter(
            step -> step.getJobId() == job.getJobId() && RevertWorks.awaits(job.getRevert(), step))
        .findFirst()
        .filter(step ->
            !step.getError().isEmpty()
                || !(waitsForHandover(job, context)
                    || waitsForPause(job, context.view().getJobsList())))
        .map(AdvanceJobRequest.newBuilder()::setRevert);
  }

  /** Two jobs that had each paused some of a tenant's groups would wait for each other. */
  private static boolean waitsForPause(JobRecordOrBuilder job, List<JobRecord> running) {
    return !job.getRevert().getWriting()
        && PausingJobs.of(running, job.getRevert().getScope().getTenantId()).isPresent();
  }

  /** A revert is urgent, so it waits for a move only while nothing but reverts hold that up. */
  private static boolean waitsForHandover(JobRecord job, JobContext context) {
    // The absolute value ends the wait when the clock is set back.
    return job.getRevert().getYields()
        && Math.abs(context.nowMs() - job.getStartedAtMs()) < MAX_YIELD_MS
        && context
            .handoversBefore(Claim.keys(Use.YIELDING_REVERT, job.getRevert().getScope()))
            .map(tenantId ->
                Claims.of(context.view()).blockers(Claim.tenant(Use.HANDOVER, tenantId)))
            .anyMatch(blockers -> blockers.stream().allMatch(JobRecord::hasRevert));
  }

  /** Records that a group has finished a phase, or has failed. Only the job's end is audited. */
  @Override
  public void advance(AdvanceJobRequest event, JobRecord.Builder job, CatalogTransaction catalog) {
    RevertStep step = event.getRevert();
    catalog.audit().setAction(AuditLog.NO_LINE);
    RevertWork.Builder work = job.getRevertBuilder();
    if (!RevertWorks.awaits(work, step)) {
      throw conflict("the group has done its part");
    }
    if (step.getError().isEmpty() && waitsForPause(job, catalog.claims().running())) {
      throw conflict("the tenant is paused for another job");
    }
    if (work.getAtomic() && !step.hasCounts()) {
      work.clearAtomic();
      return;
    }
    Optional<RevertScope> fallback = KeptScopes.fallbackAfter(step, job, catalog);
    if (fallback.isPresent()) {
      work.setScope(fallback.get())
          .clearPlanned()
          .clearGroups()
          .addAllGroups(RevertWorks.owners(work));
      return;
    }
    List<String> others =
        work.getAtomic() ? List.of() : Memberships.without(work.getGroupsList(), step.getGroupId());
    add(step.getCounts(), work.getWriting() ? work.getDoneBuilder() : work.getPlannedBuilder());
    if (step.getPausedAt() != 0) {
      long firstMs = work.getPausedAtCount() == 0 ? Long.MAX_VALUE : work.getPausedAtMs();
      work.putPausedAt(step.getGroupId(), step.getPausedAt())
          .setPausedAtMs(Math.min(firstMs, step.getPausedAtMs()));
    }
    work.clearGroups().addAllGroups(others);
    if (RevertWorks.writesInPause(work) && others.isEmpty() && step.getError().isEmpty()) {
      work.setCommitting(true).addAllGroups(RevertWorks.owners(work));
      return;
    }
    if (!step.getError().isEmpty()) {
      fail(job, step.getError(), "in group %s, %s".formatted(step.getGroupId(), step.getDetail()));
      if (!work.getWriting() && catalog.cluster().getRecoveredAtMs() > job.getStartedAtMs()) {
        job.setError(
            "the catalog was recovered meanwhile, so it is not known which keys were reverted: "
                + step.getDetail());
      }
    } else if (others.isEmpty() && !work.getWriting()) {
      beginWriting(job, step.getTracked(), catalog);
    }
  }

  private static void add(RevertCounts more, RevertCounts.Builder sum) {
    sum.setRestored(sum.getRestored() + more.getRestored())
        .setDeleted(sum.getDeleted() + more.getDeleted())
        .setSkipped(sum.getSkipped() + more.getSkipped())
        .setUndecided(sum.getUndecided() + more.getUndecided())
        .setComparedBytes(sum.getComparedBytes() + more.getComparedBytes())
        .setLeastPauseMs(Math.max(sum.getLeastPauseMs(), more.getLeastPauseMs()))
        .setAddedKeys(sum.getAddedKeys() + more.getAddedKeys())
        .setAddedBytes(sum.getAddedBytes() + more.getAddedBytes())
        .setUsedKeys(sum.getUsedKeys() + more.getUsedKeys())
        .setUsedBytes(sum.getUsedBytes() + more.getUsedBytes());
  }

  /** The writes bypass admission control, so the quota is checked once, for all of them. */
  private static void beginWriting(
      JobRecord.Builder job, boolean isTracked, CatalogTransaction catalog) {
    RevertWork.Builder work = job.getRevertBuilder();
    RevertCounts plan = work.getPlanned();
    TenantRecord tenant = catalog.tenant(job.getActor().getTenant());
    long keys = plan.getUsedKeys() + plan.getAddedKeys();
    long bytes = plan.getUsedBytes() + plan.getAddedBytes();
    StorageQuota quota = tenant.getStorageQuota();
    String excess =
        "the tenant would have %s %s, and its quota is %s; delete other keys or have the quota raised";
    if (plan.getAddedKeys() > 0 && exceeds(keys, quota.getMaxKeys())) {
      fail(
          job,
          ErrorCode.KEY_QUOTA_EXCEEDED.code(),
          excess.formatted(keys, "keys", quota.getMaxKeys()));
    } else if (plan.getAddedBytes() > 0 && exceeds(bytes, quota.getMaxBytes())) {
      fail(
          job,
          ErrorCode.STORAGE_QUOTA_EXCEEDED.code(),
          excess.formatted(bytes, "bytes", quota.getMaxBytes()));
    } else {
      work.setWriting(true).clearYields().addAllGroups(RevertWorks.owners(work));
      work.setAtomic(RevertTransaction.suits(work));
      boolean needsPause =
          work.getScope().hasDeletion()
              || plan.getLeastPauseMs() > 0
              || plan.getRestored() + plan.getDeleted() > 1;
      work.setPauses(
          needsPause && PauseRule.pauses(tenant, isTracked, work.getScope().getOnline(), catalog));
      if (plan.getRestored() + plan.getDeleted() > 0) {
        LostHistory.dataGoesBack(tenant.getName(), job.getJobId(), catalog);
      }
    }
  }

  private static boolean exceeds(long wanted, long quota) {
    return quota != 0 && wanted - quota > quota / (100 / QUOTA_MARGIN_PERCENT);
  }

  private static void fail(JobRecord.Builder job, String code, String reason) {
    boolean isWriting = job.getRevert().getWriting();
    boolean isInPause = RevertWorks.writesInPause(job.getRevert());
    // A rollback needs the history too.
    boolean isRolledBack = isInPause && !code.equals(ErrorCode.REVISION_COMPACTED.code());
    job.setResult(code)
        .setError(
            (isWriting && !isRolledBack
                    ? "only some keys were reverted: "
                    : "nothing was changed: ")
                + reason);
    if (!isWriting || isInPause) {
      job.getRevertBuilder().clearGroups();
    }
    if (isRolledBack) {
      job.getRevertBuilder().clearDone();
    }
  }

  @Override
  public boolean hasWork(JobRecord job) {
    return job.getRevert().getGroupsCount() > 0;
  }

  @Override
  public boolean isStartedByTenants() {
    return true;
  }

  @Override
  public Optional<Deadline> deadline(JobRecord job) {
    if (job.getRevert().getCommitting()) {
      return Optional.empty();
    }
    String groupIds = String.join(", ", job.getRevert().getGroupsList());
    return Optional.of(
        job.getRevert().getWriting()
            ? Deadline.WITHOUT_PROGRESS
            : new Deadline.At(
                job.getStartedAtMs(),
                MAX_PREPARATION_MS,
                "it waited an hour for the groups " + groupIds));
  }

  /**
   * The other groups continue to write after one has failed, and can still be stopped. A commit
   * can't.
   */
  @Override
  public boolean mayCancel(JobRecord job, long nowMs) {
    return !job.getRevert().getCommitting();
  }

  /** A cancellation by staff has an audit line of its own. */
  @Override
  public void cancel(JobRecord.Builder job, CatalogTransaction catalog) {
    job.getRevertBuilder().clearGroups();
    if (RevertWorks.writesInPause(job.getRevert())) {
      job.getRevertBuilder().clearDone();
    }
    catalog.audit().setTenant(job.getActor().getTenant());
    if (job.getResult().equals(Jobs.OVERDUE)) {
      fail(job, Jobs.OVERDUE, job.getError());
    }
  }

  @Override
  public Map<String, String> auditDetails(JobRecord ended) {
    Map<String, String> details = origin(ended.getRevert().getScope());
    details.put("restored", Long.toString(ended.getRevert().getDone().getRestored()));
    details.put("deleted", Long.toString(ended.getRevert().getDone().getDeleted()));
    return details;
  }

  /** The audit details that say which keys return to which state. */
  private static Map<String, String> origin(RevertScope scope) {
    Map<String, String> details =
        new LinkedHashMap<>(KeySelector.auditDetails(scope.getSelected()));
    if (scope.getAsOfMs() != 0) {
      details.put("time", Instant.ofEpochMilli(scope.getAsOfMs()).toString());
    }
    if (scope.hasKept()) {
      details.put("source", "kept versions");
    } else if (!scope.hasDeletion()) {
      details.put("position", Positions.of(scope.getTargetMap()).text());
    }
    return details;
  }
}
