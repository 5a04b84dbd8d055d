package io.quorate.storage.controller;

import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.MoveWork;
import io.quorate.internal.v1.NodeState.LedGroup;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedMember;
import io.quorate.internal.v1.ObservedNode;
import io.quorate.internal.v1.RecordArchiveGapRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.catalog.BackupWorks;
import io.quorate.proto.catalog.LostShards;
import io.quorate.proto.catalog.MoveCodec;
import io.quorate.proto.catalog.MoveWorks;
import io.quorate.proto.catalog.TenantDirectory;
import io.quorate.storage.admin.GroupRemoval;
import io.quorate.storage.health.NodeStates;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Finds the next event that advances a running job, at the leader of {@code meta}. It is derived
 * from the catalog and the nodes' reports, so the next leader continues. Pure.
 */
public final class JobSteps {
  /**
   * How long an emptied group stays, for the watches and scans that still read its history. Each
   * watch gets a new token within 15 seconds.
   */
  private static final long EMPTY_GROUP_MS = 30_000;

  /** How long the removal of an emptied group waits for its archive, and for other jobs. */
  static final long REMOVAL_DEADLINE_MS = TimeUnit.HOURS.toMillis(1);

  /** How long a revert waits for a handover, which in turn may wait for earlier reverts. */
  private static final long MAX_YIELD_MS = 600_000;

  private JobSteps() {}

  /** The failure of a removal that waits for too long, since it keeps all other moves waiting. */
  static Optional<CatalogChange.Builder> overdueRemoval(CatalogView view, long nowMs) {
    return view.getJobsList().stream()
        .filter(job -> job.getMove().getEmptiedAtMs() != 0)
        .filter(job -> nowMs - job.getMove().getEmptiedAtMs() > REMOVAL_DEADLINE_MS)
        .findFirst()
        .map(
            job ->
                event(
                    job,
                    MoveEvent.newBuilder()
                        .setAbort(
                            "the group has no shards, but has waited an hour for its archive, another job or the recovery of a group; check quorate cluster health, and remove it again")));
  }

  private static CatalogChange.Builder event(JobRecord job, MoveEvent.Builder event) {
    return CatalogChange.newBuilder()
        .setAdvanceJob(AdvanceJobRequest.newBuilder().setJobId(job.getJobId()).setMove(event));
  }

  /**
   * The removal of an emptied group, once its readers have had their time and its archive is
   * complete.
   */
  static Optional<CatalogChange.Builder> nextRemoval(
      CatalogView view, NodeStates states, long historyMs, long nowMs, long monotonicMs) {
    for (JobRecord job : view.getJobsList()) {
      MoveWork work = job.getMove();
      String groupId = work.getRemovedGroup();
      // The absolute value ends the wait when the clock is set back.
      if (work.getEmptiedAtMs() == 0
          || Math.abs(nowMs - work.getEmptiedAtMs()) < Math.min(historyMs, EMPTY_GROUP_MS)
          || GroupRemoval.isInUse(groupId, view.getJobsList())) {
        continue;
      }
      Optional<LedGroup> report = states.recentReport(groupId, monotonicMs);
      // A group without a leader can be removed too, unless restores need its archive to be whole.
      if (report.isPresent()
          ? !report.get().getArchiveBehind()
          : states.hasHadTimeForReports(monotonicMs) && !hasHandedOver(groupId, view)) {
        return Optional.of(removal(job, report.orElse(LedGroup.getDefaultInstance())));
      }
    }
    return Optional.empty();
  }

  private static boolean hasHandedOver(String groupId, CatalogView view) {
    return view.getRoutesList().stream()
        .flatMap(route -> route.getHandoversList().stream())
        .anyMatch(handover -> handover.getSource().equals(groupId));
  }

  private static CatalogChange.Builder removal(JobRecord job, LedGroup report) {
    HistoryPoint end = MoveCodec.point(report.getArchivedRevision(), report.getArchivedHistoryId());
    return event(job, MoveEvent.newBuilder().setRemoveGroup(MoveCodec.encodeArchiveEnd(end)));
  }

  static Optional<CatalogChange.Builder> next(
      CatalogView view, NodeStates states, ObservedCluster observed) {
    return view.getGroupsList().stream()
        .filter(GroupRecord::hasChange)
        .filter(group -> states.isDone(group.getGroupId(), group.getChange()))
        .findFirst()
        .map(JobSteps::changed)
        .or(
            () ->
                view.getJobsList().stream()
                    .filter(job -> job.getRestartsCount() > 0)
                    .filter(job -> isNextNode(job, view, states, observed))
                    .findFirst()
                    .map(job -> restarted(job, states)))
        .or(() -> view.getJobsList().stream().flatMap(job -> copied(job, states)).findFirst())
        .or(() -> raised(view, states))
        .map(event -> CatalogChange.newBuilder().setAdvanceJob(event));
  }

  /**
   * The next scheduled backup that is due, by the wall clock, while fewer than {@code parallel}
   * backups and restores run. A gap in the archive also triggers one, since point-in-time restores
   * after the gap need a new backup. The gap is recorded first, because only the leader that found
   * it reports it.
   *
   * @param handingOver tenants whose handover comes first, since backups that follow each other
   *     without a gap would starve it
   */
  public static Optional<CatalogChange.Builder> nextBackup(
      TenantDirectory tenants,
      NodeStates states,
      Set<Integer> handingOver,
      int parallel,
      long nowMs,
      long monotonicMs) {
    CatalogView view = tenants.view();
    long gapAtMs = view.getCluster().getBackupStore().getArchiveGapAtMs();
    if (states.archiveGapAtMs() > gapAtMs) {
      return Optional.of(
          CatalogChange.newBuilder()
              .setRecordArchiveGap(
                  RecordArchiveGapRequest.newBuilder().setAtMs(states.archiveGapAtMs())));
    }
    List<JobRecord> running = view.getJobsList().stream().filter(JobRecord::hasBackup).toList();
    if (running.size() >= parallel) {
      return Optional.empty();
    }
    return view.getTenantsList().stream()
        .filter(tenant -> tenant.hasBackupSchedule() && tenant.getRemoveAtMs() == 0)
        .filter(tenant -> !LostShards.isDamaged(tenant))
        .filter(tenant -> isDue(tenant.getBackupSchedule(), gapAtMs, nowMs))
        .filter(
            tenant ->
                tenant.getShards() == 0
                    ? handingOver.isEmpty()
                    : !handingOver.contains(tenant.getTenantId()))
        // A schedule of every minute must not starve the others.
        .sorted(Comparator.comparingLong(tenant -> tenant.getBackupSchedule().getLastAtMs()))
        .filter(
            tenant ->
                running.stream()
                    .noneMatch(
                        job ->
                            BackupWorks.copies(job, tenant)
                                || BackupWorks.last(job).getSource().equals(tenant.getName())))
        // A tenant with an unavailable group can't be backed up, and must not block the others.
        .filter(tenant -> groupsOf(tenant, tenants).allMatch(id -> states.isLed(id, monotonicMs)))
        .findFirst()
        // The cluster's backup runs alone, and keeps its turn while it waits.
        .filter(tenant -> tenant.getShards() > 0 || running.isEmpty())
        .map(tenant -> CreateBackupRequest.newBuilder().setTenant(tenant.getName()))
        .map(backup -> CatalogChange.newBuilder().setCreateBackup(backup.setScheduled(true)));
  }

  private static Stream<String> groupsOf(TenantRecord tenant, TenantDirectory tenants) {
    return tenant.getShards() == 0
        ? tenants.view().getGroupsList().stream().map(GroupRecord::getGroupId)
        : tenants.groups(tenant.getTenantId()).stream();
  }

  private static boolean isDue(BackupSchedule schedule, long gapAtMs, long nowMs) {
    // The gap's time is by another node's clock: wait until it has passed here too, so that it
    // triggers only one backup.
    return schedule.getNextAtMs() <= nowMs
        || (schedule.getLastAtMs() < gapAtMs && gapAtMs <= nowMs);
  }

  private static AdvanceJobRequest changed(GroupRecord group) {
    AdvanceJobRequest.Builder event =
        AdvanceJobRequest.newBuilder().setJobId(group.getChange().getJobId());
    event.getChangedBuilder().setGroupId(group.getGroupId()).setEpoch(group.getChange().getEpoch());
    return event.build();
  }

  private static Optional<AdvanceJobRequest> raised(CatalogView view, NodeStates states) {
    return view.getJobsList().stream()
        .filter(
            job -> job.getRaising() && states.hasEveryGroupReached(job.getRevisionFloor(), view))
        .findFirst()
        .map(
            job -> AdvanceJobRequest.newBuilder().setJobId(job.getJobId()).setRaised(true).build());
  }

  /**
   * A result of a revert's group. A revert that yields makes no progress while a move of its tenant
   * is ready, because its writes would postpone the handover.
   *
   * @param handingOver the tenants whose moves are ready for their handover
   */
  static Optional<AdvanceJobRequest> nextOfReverts(
      CatalogView view, NodeStates states, Set<Integer> handingOver, long nowMs) {
    return view.getJobsList().stream()
        .flatMap(
            job ->
                states.revertStep(job).stream()
                    .filter(
                        step ->
                            !step.getError().isEmpty()
                                || !waitsForHandover(job, view, handingOver, nowMs)))
        .findFirst()
        .map(
            step ->
                AdvanceJobRequest.newBuilder().setJobId(step.getJobId()).setRevert(step).build());
  }

  /** A revert is urgent, so it does not wait for a move that waits for a backup. */
  private static boolean waitsForHandover(
      JobRecord job, CatalogView view, Set<Integer> handingOver, long nowMs) {
    int tenantId = job.getRevert().getScope().getTenantId();
    List<JobRecord> others = view.getJobsList().stream().filter(any -> !any.hasRevert()).toList();
    // The absolute value ends the wait when the clock is set back.
    return job.getRevert().getYields()
        && handingOver.contains(tenantId)
        && MoveWorks.blocker(others, tenantId).isEmpty()
        && Math.abs(nowMs - job.getStartedAtMs()) < MAX_YIELD_MS;
  }

  private static Stream<AdvanceJobRequest> copied(JobRecord job, NodeStates states) {
    return BackupWorks.current(job).getGroupsList().stream()
        .flatMap(groupId -> states.backupStep(groupId, job).stream())
        .map(
            step ->
                AdvanceJobRequest.newBuilder().setJobId(job.getJobId()).setBackup(step).build());
  }

  /** Whether a rolling restart can advance. Not while any member lags: that could cost a quorum. */
  private static boolean isNextNode(
      JobRecord job, CatalogView view, NodeStates states, ObservedCluster observed) {
    long started = states.nodeStartedAtMs(job.getRestarts(0));
    return started != 0
        && started != job.getNodeStartedAtMs()
        // An observation from before the restart would show all members as caught up.
        && started
            == observed
                .getNodesOrDefault(job.getRestarts(0), ObservedNode.getDefaultInstance())
                .getStartedAtMs()
        && view.getGroupsList().stream()
            .map(GroupRecord::getGroupId)
            .allMatch(
                id ->
                    observed.containsGroups(id)
                        && observed.getGroupsOrThrow(id).getMembersList().stream()
                            .allMatch(ObservedMember::getCaughtUp));
  }

  private static AdvanceJobRequest restarted(JobRecord job, NodeStates states) {
    AdvanceJobRequest.Builder event = AdvanceJobRequest.newBuilder().setJobId(job.getJobId());
    event
        .getRestartedBuilder()
        .setNodeId(job.getRestarts(0))
        .setNodeStartedAtMs(states.nodeStartedAtMs(job.getRestarts(0)));
    return event.build();
  }
}
