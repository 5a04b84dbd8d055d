package io.quorate.storage.control.job.move;

import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;
import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.MoveTenantRequest;
import io.quorate.internal.v1.MoveWork;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.ArchivedEvent;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.model.catalog.MoveOutcome;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.catalog.VerifiedCopy;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Use;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.topology.AutopilotRules;
import io.quorate.storage.control.admin.transaction.AdminErrors;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import io.quorate.storage.control.job.Jobs;
import java.util.List;
import java.util.Optional;

/**
 * The catalog's side of the jobs that move shards. It decides each move in the transaction that
 * changes the route, and revises a commit only if a recovery has lost the target's copy. Pure.
 */
final class TenantMoves {
  /** All copies pass through the leader of {@code meta}. */
  static final int MAX_RUNNING = 4;

  private static final int MAX_ATTEMPTS = 5;

  /** A transaction must be able to rewrite all routes of a tenant. */
  private static final int MAX_ROUTES = 2_000;

  private TenantMoves() {}

  static JobRecord begin(MoveTenantRequest request, CatalogTransaction catalog) {
    catalog.describe("tenant.move", "tenant/" + request.getTenant()).setTenant(request.getTenant());
    catalog.detail("to", request.getTarget());
    requireLevel(catalog);
    AutopilotRules.requireOn(request.getAutopilotReason(), catalog);
    TenantRecord tenant = catalog.tenant(request.getTenant());
    checkArgument(tenant.getShards() > 0, "this tenant has no keys to move");
    int first = request.getFirstShard();
    int last = request.hasLastShard() ? request.getLastShard() : tenant.getShards() - 1;
    checkArgument(
        first >= 0 && first <= last && last < tenant.getShards(),
        "invalid shards: give an ascending range within the shards 0 to "
            + (tenant.getShards() - 1));
    catalog.detail("shards", first + "-" + last);
    requireTarget(List.of(tenant), request.getTarget(), catalog);
    requireRoom(Claim.tenant(Use.MOVE, tenant), catalog);
    List<ShardRangeRecord> routes = catalog.routes(tenant.getTenantId());
    if (routes.size() >= MAX_ROUTES && last - first + 1 < tenant.getShards()) {
      throw conflict(
          "the tenant has reached its limit of "
              + MAX_ROUTES
              + " shard ranges; move all its shards together");
    }

    JobRecord.Builder job =
        Jobs.create(request.getPriority(), catalog)
            .setAutopilotReason(request.getAutopilotReason())
            .setCopyBytes(request.getCopyBytes());
    if (request.getIsolates()) {
      catalog.put(
          catalog.group(request.getTarget()).toBuilder()
              .setHotTenantId(tenant.getTenantId())
              .build());
    }
    MoveWork.Builder work =
        job.getMoveBuilder()
            .setTenant(tenant.getName())
            .setFirstShard(first)
            .setLastShard(last)
            .setTarget(request.getTarget());
    List<ShardMove> moves = MoveWorks.remaining(work, routes);
    MoveWorks.requirePlanned(request.getPlanId(), moves);
    work.setTotalShards(moves.stream().mapToInt(MoveWorks::shards).sum());
    beginNext(tenant.getTenantId(), work, catalog);
    return Jobs.save(job, catalog);
  }

  static void requireLevel(CatalogTransaction catalog) {
    FormatLevels.require(FormatLevel.MOVES, "moving shards", catalog);
  }

  static void requireTarget(
      List<TenantRecord> tenants, String groupId, CatalogTransaction catalog) {
    checkArgument(
        catalog.dataGroupIds().contains(groupId),
        "there is no data group " + groupId + "; see quorate cluster groups");
    if (tenants.stream().anyMatch(tenant -> tenant.getAllowedGroupsCount() == 0)
        && catalog.placement().reservedGroups().contains(groupId)) {
      String owner =
          catalog.placement().view().getTenantsList().stream()
              .filter(tenant -> tenant.getAllowedGroupsList().contains(groupId))
              .findFirst()
              .orElseThrow()
              .getName();
      throw conflict(
          "group %s is dedicated to tenant %s; choose another group, or lift the reservation: quorate tenant share-groups %2$s"
              .formatted(groupId, owner));
    }
  }

  static void requireRoom(Claim wanted, CatalogTransaction catalog) {
    Claims claims = catalog.claims();
    claims.require(wanted);
    if (claims.holders(Use.MOVE).size() >= MAX_RUNNING) {
      throw ErrorCode.CHANGE_IN_PROGRESS.error(
          MAX_RUNNING + " jobs are moving shards; retry when one has ended");
    }
  }

  private static void beginNext(int tenantId, MoveWork.Builder work, CatalogTransaction catalog) {
    MoveWorks.remaining(work, catalog.routes(tenantId)).stream()
        .findFirst()
        .ifPresent(move -> start(move, work, catalog));
  }

  static void start(ShardMove move, MoveWork.Builder work, CatalogTransaction catalog) {
    work.setCurrent(move.toBuilder().setMoveId(CatalogNumbers.nextEpoch(catalog)));
  }

  /** Applies an event of the current move. A late or repeated one changes nothing. */
  static void advance(MoveEvent event, JobRecord.Builder job, CatalogTransaction catalog) {
    boolean isExpected = isExpected(event, job.getMove());
    if (!isExpected || event.hasCleaned()) {
      catalog.audit().setAction(AuditLog.NO_LINE);
    }
    if (!isExpected) {
      return;
    }
    switch (event.getEventCase()) {
      case COMMIT -> commit(MoveCodec.copy(event.getCommit()), job, catalog);
      case ABORT -> abort(event.getAbort(), job, catalog);
      case TAKE_BACK -> takeBack(committedCopy(job.getMove()).orElseThrow(), job, catalog);
      case LOSE_COPY -> loseCopy(committedCopy(job.getMove()).orElseThrow(), job, catalog);
      case CLEANED -> {
        MoveWork.Builder work = job.getMoveBuilder();
        int tenantId = work.getCurrent().getTenantId();
        work.clearCurrent()
            .clearDecision()
            .setLongestPauseMs(Math.max(work.getLongestPauseMs(), event.getPauseMs()));
        if (job.getResult().isEmpty() && work.getRemovedGroup().isEmpty()) {
          beginNext(tenantId, work, catalog);
        } else if (job.getResult().isEmpty()) {
          GroupRemoval.proceed(job, catalog);
        }
      }
      case REMOVE_GROUP ->
          GroupRemoval.finish(MoveCodec.archiveEnd(event.getRemoveGroup()), job, catalog);
      case EVENT_NOT_SET -> throw AdminErrors.unknownChange();
    }
  }

  private static boolean isExpected(MoveEvent event, MoveWork work) {
    return event.getMoveId() == work.getCurrent().getMoveId()
        && work.hasCurrent() != event.hasRemoveGroup()
        && ((event.hasTakeBack() || event.hasLoseCopy())
            ? committedCopy(work).isPresent()
            : event.hasCleaned() == work.hasDecision());
  }

  private static Optional<VerifiedCopy> committedCopy(MoveWork work) {
    return MoveCodec.outcome(work).orElse(null) instanceof MoveOutcome.Committed committed
        ? Optional.of(committed.copy())
        : Optional.empty();
  }

  /** Routes the shards to the target once more, as lost. It keeps what it has of them. */
  private static void loseCopy(
      VerifiedCopy copy, JobRecord.Builder job, CatalogTransaction catalog) {
    ShardMove move = job.getMove().getCurrent();
    long epoch = CatalogNumbers.nextEpoch(catalog);
    job.getMoveBuilder().setDecision(MoveCodec.encode(new MoveOutcome.Forced(epoch, copy)));
    job.setResult(ErrorCode.SHARD_LOST.code())
        .setError(
            "the recovery of group " + move.getTarget() + " has lost keys that had moved there");
    Handover.Builder lost =
        Handover.newBuilder().setEpoch(epoch).setTarget(move.getTarget()).setLost(true);
    catalog
        .findTenant(move.getTenantId())
        .ifPresent(tenant -> {
          catalog.audit().setTenant(tenant.getName());
          catalog.detail("lost_shards", move.getFirstShard() + "-" + move.getLastShard());
          job.setError(job.getError() + ". " + LostShards.remedy(tenant.getName()));
          Rerouting.correct(
              tenant, move.getFirstShard(), move.getLastShard(), lost.build(), catalog);
        });
  }

  /** Aborts a tenant's undecided move, whose source may no longer have the shards. */
  static void routesChanged(int tenantId, CatalogTransaction catalog) {
    for (JobRecord running : catalog.writtenJobs()) {
      MoveWork work = running.getMove();
      if (work.hasCurrent() && work.getCurrent().getTenantId() == tenantId && !work.hasDecision()) {
        JobRecord.Builder job = running.toBuilder();
        abort("a recovery has changed the tenant's groups", job, catalog);
        var _ = Jobs.save(job, catalog);
      }
    }
  }

  /** Turns a commit into an abort. The target has not kept any write to the shards. */
  private static void takeBack(
      VerifiedCopy undone, JobRecord.Builder job, CatalogTransaction catalog) {
    MoveWork.Builder work = job.getMoveBuilder();
    ShardMove move = work.getCurrent();
    Handover back =
        Handover.newBuilder()
            .setEpoch(CatalogNumbers.nextEpoch(catalog))
            .setTarget(move.getSource())
            .setTargetRevision(undone.frozenAt().getRevision())
            .setAtMs(catalog.nowMs())
            .build();
    Rerouting.carryLongFloor(move.getTarget(), move.getSource(), catalog);
    catalog
        .findTenant(move.getTenantId())
        .ifPresent(tenant ->
            Rerouting.correct(tenant, move.getFirstShard(), move.getLastShard(), back, catalog));
    work.setMovedShards(work.getMovedShards() - MoveWorks.shards(move))
        .setMovedKeys(work.getMovedKeys() - undone.keys())
        .setMovedBytes(work.getMovedBytes() - undone.bytes());
    abort("the recovery of group " + move.getTarget() + " has lost the copy", job, catalog);
    long floor = Memberships.revisionFloor(catalog.group(move.getTarget()));
    work.setDecision(MoveCodec.encode(new MoveOutcome.Aborted(floor)));
  }

  private static void commit(
      VerifiedCopy sealed, JobRecord.Builder job, CatalogTransaction catalog) {
    MoveWork.Builder work = job.getMoveBuilder();
    ShardMove move = work.getCurrent();
    Optional<TenantRecord> tenant = catalog.findTenant(move.getTenantId());
    Optional<JobRecord> blocker =
        catalog.claims().blockers(Claim.tenant(Use.HANDOVER, move.getTenantId())).stream()
            .findFirst();
    if (tenant.isEmpty() || blocker.isPresent()) {
      abort(
          blocker
              .map(other -> "job " + other.getJobId() + " began during the handover")
              .orElse("the tenant was deleted"),
          job,
          catalog);
      return;
    }
    long epoch = CatalogNumbers.nextEpoch(catalog);
    Rerouting.carryLongFloor(move.getSource(), move.getTarget(), catalog);
    Rerouting.apply(
        tenant.get(),
        move.getFirstShard(),
        move.getLastShard(),
        Handover.newBuilder()
            .setEpoch(epoch)
            .setSource(move.getSource())
            .setTarget(move.getTarget())
            .setSourceRevision(sealed.frozenAt().getRevision())
            .setTargetRevision(sealed.sealedAt().getRevision())
            .setLastCommit(sealed.lastCommit())
            .setAtMs(catalog.nowMs())
            .build(),
        catalog);

    work.setDecision(MoveCodec.encode(new MoveOutcome.Committed(epoch, sealed)))
        .setMovedShards(work.getMovedShards() + MoveWorks.shards(move))
        .setMovedKeys(work.getMovedKeys() + sealed.keys())
        .setMovedBytes(work.getMovedBytes() + sealed.bytes())
        .clearAborted()
        .clearAbortReason();
    boolean emptiesSource =
        catalog.routes(move.getTenantId()).stream()
            .noneMatch(route -> route.getGroupId().equals(move.getSource()));
    catalog.put(
        CatalogKeys.LAST_MOVE,
        MoveCodec.encode(new ArchivedEvent.Moved(move, sealed, emptiesSource), catalog.nowMs()));
    catalog.audit().setTenant(tenant.get().getName());
    catalog.detail(
        "moved",
        "shards %s-%s of %s from %s to %s"
            .formatted(
                move.getFirstShard(),
                move.getLastShard(),
                tenant.get().getName(),
                move.getSource(),
                move.getTarget()));
  }

  private static void abort(String reason, JobRecord.Builder job, CatalogTransaction catalog) {
    MoveWork.Builder work = job.getMoveBuilder();
    work.setDecision(MoveCodec.encode(MoveOutcome.ABORTED))
        .setAborted(work.getAborted() + 1)
        .setAbortReason(reason);
    catalog.detail("aborted", reason);
    if (work.getRemovedGroup().isEmpty()
        && catalog.findTenant(work.getCurrent().getTenantId()).isEmpty()) {
      job.setResult(ErrorCode.NOT_FOUND.code()).setError("the tenant was deleted");
    } else if (work.getAborted() >= MAX_ATTEMPTS) {
      job.setResult(ErrorCode.UNAVAILABLE.code())
          .setError(
              "the move failed %s times, and the shards stay in group %s: %s"
                  .formatted(MAX_ATTEMPTS, work.getCurrent().getSource(), reason));
    }
  }
}
