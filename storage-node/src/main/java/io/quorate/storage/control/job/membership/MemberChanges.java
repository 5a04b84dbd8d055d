package io.quorate.storage.control.job.membership;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.JobRecordOrBuilder;
import io.quorate.internal.v1.NodeState.LedGroup;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedMember;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Job;
import io.quorate.model.job.MembershipJob;
import io.quorate.model.job.Use;
import io.quorate.storage.control.admin.topology.AutopilotRules;
import io.quorate.storage.control.admin.topology.NodeChanges;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import io.quorate.storage.control.job.Deadline;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.control.job.JobKind;
import io.quorate.storage.control.job.Jobs;
import io.quorate.storage.control.job.raise.LostHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Membership changes of groups, as jobs. The catalog records a group's desired members; its leader
 * applies them through Raft. A group is changed by one job at a time, and a job changes a few
 * groups at a time, since each change copies the group's state. Pure.
 */
public final class MemberChanges implements JobKind {
  private static final int GROUPS_AT_A_TIME = 3;

  /** By then, a client has stopped retrying a cancellation whose response was lost. */
  private static final long LONG_CANCELLATION_MS = 10_000;

  @Override
  public boolean owns(JobRecord job) {
    return Job.of(job) instanceof MembershipJob;
  }

  @Override
  public Optional<JobRecord> begin(CatalogChange change, CatalogTransaction catalog) {
    return change.hasChangeMembers()
        ? Optional.of(start(change.getChangeMembers(), catalog))
        : Optional.empty();
  }

  private static JobRecord start(ChangeMembersRequest request, CatalogTransaction catalog) {
    catalog.describe(request.getKind(), request.getTarget());
    for (WantedMembers step : request.getStepsList()) {
      catalog.detail(step.getGroupId() + ".voters", String.join(",", step.getVotersList()));
      if (step.getLearnersCount() > 0) {
        catalog.detail(step.getGroupId() + ".learners", String.join(",", step.getLearnersList()));
      }
      NodeChanges.requireMembers(step, catalog);
      if (!step.getSurvivor().isEmpty()) {
        NodeChanges.markLost(catalog.group(step.getGroupId()), step.getSurvivor(), catalog);
      }
    }
    AutopilotRules.beforeMembersChange(request, catalog);
    LostHistory.beforeMembersChange(request, catalog);
    Set<String> lost =
        request.getStepsList().stream()
            .filter(step -> !step.getSurvivor().isEmpty())
            .map(WantedMembers::getGroupId)
            .collect(Collectors.toCollection(HashSet::new));
    if (request.getReplacesJobId() != 0) {
      JobRecord replaced = Jobs.requireRunning(request.getReplacesJobId(), catalog);
      lost.addAll(replaced.getChangingList());
    }
    List<JobRecord> running = catalog.writtenJobs();
    running.forEach(other -> takeOver(lost, other, catalog));
    request.getPlannedForList().stream()
        .filter(planned -> !lost.contains(planned.getGroupId()))
        .forEach(planned -> requireUnchanged(planned, new Claims(running), catalog));
    JobRecord.Builder job =
        Jobs.create(request.getPriority(), catalog)
            .setCopyBytes(request.getCopyBytes())
            .setAutopilotReason(request.getAutopilotReason())
            .setDescription(
                MemberChangeText.of(
                    request.getStepsList(), groupId -> catalog.group(groupId).getReplicasList()))
            .addAllSteps(request.getStepsList());
    if (request.hasRejoining()) {
      FormatLevels.require(FormatLevel.OPERATIONS, "rejoining a node", catalog);
      job.setRejoining(request.getRejoining());
    }
    LostHistory.warnOfRecovery(request, job, catalog);
    beginSteps(job, catalog);
    return Jobs.save(job, catalog);
  }

  /**
   * Cancels the recoveries of data groups, in a catalog that went back. They may have ended in the
   * lost epochs, and a survivor that reset its group again would split it.
   */
  @Override
  public void catalogWentBack(CatalogTransaction catalog) {
    List<JobRecord> running = catalog.writtenJobs();
    Set<String> recovering =
        Stream.concat(
                catalog.groups().stream().map(group -> group.getChange().getWanted()),
                MembershipJob.pendingSteps(running))
            .filter(step -> !step.getSurvivor().isEmpty())
            .map(WantedMembers::getGroupId)
            .filter(groupId -> !groupId.equals(CatalogKeys.GROUP))
            .collect(Collectors.toSet());
    running.forEach(job -> takeOver(recovering, job, catalog));
    for (String groupId : recovering) {
      catalog.put(catalog.group(groupId).toBuilder().clearChange().build());
    }
  }

  /** Takes a group that no longer exists out of the jobs that change its members. */
  public static void giveUp(String groupId, CatalogTransaction catalog) {
    catalog.writtenJobs().forEach(job -> takeOver(Set.of(groupId), job, catalog));
  }

  /** Removes groups from a job that can't make progress on them, such as those without a quorum. */
  private static void takeOver(Set<String> lost, JobRecord job, CatalogTransaction catalog) {
    List<String> changing =
        job.getChangingList().stream().filter(groupId -> !lost.contains(groupId)).toList();
    List<WantedMembers> steps =
        job.getStepsList().stream().filter(step -> !lost.contains(step.getGroupId())).toList();
    if (changing.size() + steps.size() < job.getChangingCount() + job.getStepsCount()) {
      JobRecord.Builder rest = job.toBuilder().clearChanging().clearSteps();
      if (changing.isEmpty() && steps.isEmpty()) {
        // Otherwise the job continues with its other groups, and can still be cancelled.
        rest.setResult("cancelled");
      }
      rest.addAllChanging(changing).addAllSteps(steps);
      beginSteps(rest, catalog);
      var _ = Jobs.save(rest, catalog);
    }
  }

  private static void requireUnchanged(
      GroupRecord planned, Claims running, CatalogTransaction catalog) {
    String groupId = planned.getGroupId();
    running.require(Claim.group(Use.MEMBER_CHANGE, groupId));
    GroupRecord group = catalog.group(groupId);
    if (!Set.copyOf(planned.getReplicasList()).equals(Set.copyOf(group.getReplicasList()))
        || !Set.copyOf(planned.getLearnersList()).equals(Set.copyOf(group.getLearnersList()))) {
      throw conflict(
          "the members of group %s have changed since this was planned: plan again"
              .formatted(groupId));
    }
  }

  /** Starts the next change of each idle group, up to the concurrency limit. */
  private static void beginSteps(JobRecord.Builder job, CatalogTransaction catalog) {
    NodeRejoin.acceptIfDue(job, catalog);
    List<WantedMembers> later = new ArrayList<>();
    Set<String> taken = new HashSet<>(job.getChangingList());
    for (WantedMembers step : job.getStepsList()) {
      boolean isFirst = taken.add(step.getGroupId());
      if (isFirst
          && job.getChangingCount() < GROUPS_AT_A_TIME
          && !NodeRejoin.holdsBack(job, step)) {
        job.addChanging(step.getGroupId());
        begin(step, job, catalog);
      } else {
        later.add(step);
      }
    }
    job.clearSteps().addAllSteps(later);
  }

  private static void begin(
      WantedMembers wanted, JobRecordOrBuilder job, CatalogTransaction catalog) {
    GroupRecord group = catalog.group(wanted.getGroupId());
    long epoch = CatalogNumbers.nextEpoch(catalog);
    GroupChange.Builder change =
        GroupChange.newBuilder()
            .setJobId(job.getJobId())
            .setEpoch(epoch)
            .setWanted(wanted)
            .setBefore(Memberships.of(group));
    if (!wanted.getSurvivor().isEmpty()) {
      change
          .setRevisionFloor(LostHistory.recoveryFloor(group, catalog))
          .setPreviousRecoveredEpoch(group.getRecoveredEpoch())
          // The survivor's replica may be older than an epoch of the change that this one replaces.
          .setSurvivorJoinedEpoch(
              group.hasChange() ? 0 : group.getJoinedOrDefault(wanted.getSurvivor(), 0));
    }
    if (job.getKind().equals(MembershipJob.REPAIR)
        && wanted.getVotersCount() + wanted.getLearnersCount() > group.getReplicasCount()) {
      // The old replica is deleted, so a rollback would leave the group one member short.
      change.setOther(wanted);
    }
    GroupRecord.Builder next = group.toBuilder().setChange(change);
    // Below this level, no repair of routes would assign the shards that the survivor lacks.
    if (!wanted.getSurvivor().isEmpty() && FormatLevels.isActive(FormatLevel.MOVES, catalog)) {
      next.setRecoveredEpoch(epoch);
    }
    // A node deletes a replica that is older than its joined epoch. It must keep one from the lost
    // epochs, which may have a vote, and a survivor must keep whichever it has.
    long joinedEpoch = group.getKnownEpoch() == 0 ? epoch : group.getKnownEpoch();
    Memberships.all(wanted).stream()
        .filter(nodeId -> !group.getReplicasList().contains(nodeId))
        .forEach(nodeId -> next.addReplicas(nodeId).putJoined(nodeId, joinedEpoch));
    next.removeJoined(wanted.getSurvivor());
    catalog.put(next.build());
  }

  /**
   * Rolls the groups of a cancelled job back to their former members, unless those are lost. The
   * next cancellation reverses the direction, since a former member may be down.
   */
  @Override
  public void cancel(JobRecord.Builder job, CatalogTransaction catalog) {
    job.clearSteps().clearRejoining();
    for (String groupId : job.getChangingList()) {
      GroupRecord.Builder group = catalog.group(groupId).toBuilder();
      GroupChange.Builder change = group.getChangeBuilder();
      if (!change.getWanted().getSurvivor().isEmpty()) {
        continue;
      }
      WantedMembers now = change.getWanted();
      WantedMembers next = change.hasOther() ? change.getOther() : change.getBefore();
      change
          .setWanted(next)
          .setOther(next.equals(now) ? change.getBefore() : now)
          .setEpoch(CatalogNumbers.nextEpoch(catalog));
      catalog.put(group.build());
    }
  }

  /** A cancellation can be repeated if it is stuck, because its members can't be reached. */
  @Override
  public boolean mayCancel(JobRecord job, long nowMs) {
    // The absolute value ends the wait when the clock is set back.
    return job.getResult().isEmpty()
        || (job.getChangingCount() > 0
            && Math.abs(nowMs - job.getCancelledAtMs()) > LONG_CANCELLATION_MS);
  }

  /** A recovery has no former members to return to. */
  @Override
  public Optional<Deadline> deadline(JobRecord job) {
    return JobKind.super.deadline(job).filter(any -> !job.getKind().equals(MembershipJob.RECOVERY));
  }

  /** A new member that has caught up applies the group's writes, which is no progress. */
  @Override
  public long workDone(JobRecord job, JobContext context) {
    long work = 0;
    for (GroupRecord group : context.view().getGroupsList()) {
      ObservedGroup seen =
          context
              .observed()
              .getGroupsOrDefault(group.getGroupId(), ObservedGroup.getDefaultInstance());
      if (group.getChange().getJobId() == job.getJobId()) {
        List<String> added = Memberships.added(group.getChange());
        work +=
            seen.getMembersList().stream()
                .filter(member -> added.contains(member.getNodeId()) && !member.getCaughtUp())
                .mapToLong(ObservedMember::getCopyProgress)
                .sum();
      }
    }
    return work;
  }

  /** Marks the nodes to which a cancelled job of the autopilot was adding replicas. */
  @Override
  public void saved(JobRecord job, CatalogTransaction catalog) {
    if (!job.getAutopilotReason().isEmpty() && job.getCancelledAtMs() > 0) {
      for (String groupId : job.getChangingList()) {
        GroupRecord group = catalog.group(groupId);
        List<String> before = Memberships.all(group.getChange().getBefore());
        group.getReplicasList().stream()
            .filter(nodeId -> !before.contains(nodeId))
            .forEach(target -> AutopilotRules.avoid(target, catalog));
      }
    }
  }

  @Override
  public boolean hasWork(JobRecord job) {
    return job.getChangingCount() + job.getStepsCount() > 0;
  }

  @Override
  public Optional<AdvanceJobRequest.Builder> nextEvent(JobRecord job, JobContext context) {
    for (GroupRecord group : context.view().getGroupsList()) {
      GroupChange change = group.getChange();
      if (change.getJobId() != job.getJobId()) {
        continue;
      }
      String rejection = context.states().rejectionOf(change);
      Optional<LedGroup> done = context.states().completionOf(group.getGroupId(), change);
      if (!rejection.isEmpty() || done.isPresent()) {
        AdvanceJobRequest.Builder event = AdvanceJobRequest.newBuilder();
        event
            .getChangedBuilder()
            .setGroupId(group.getGroupId())
            .setEpoch(change.getEpoch())
            .setTerm(done.map(LedGroup::getTerm).orElse(0L))
            .setRejection(rejection);
        return Optional.of(event);
      }
    }
    return Optional.empty();
  }

  /**
   * Records that a group has reached its desired membership, or that its survivor has rejected a
   * recovery.
   */
  @Override
  public void advance(
      AdvanceJobRequest request, JobRecord.Builder job, CatalogTransaction catalog) {
    AdvanceJobRequest.GroupChanged event = request.getChanged();
    GroupRecord group = catalog.group(event.getGroupId());
    if (group.getChange().getEpoch() != event.getEpoch()
        || group.getChange().getJobId() != job.getJobId()) {
      throw conflict("the change was cancelled meanwhile");
    }
    catalog.put(
        event.getRejection().isEmpty()
            ? changed(group, event.getTerm())
            : RejectedRecovery.undo(group, event.getRejection(), job));
    // Nodes only delete a removed replica if the catalog's epoch is newer than the replica's.
    var _ = CatalogNumbers.nextEpoch(catalog);
    List<String> others = Memberships.without(job.getChangingList(), event.getGroupId());
    job.clearChanging().addAllChanging(others);
    beginSteps(job, catalog);
  }

  private static GroupRecord changed(GroupRecord group, long term) {
    WantedMembers members = group.getChange().getWanted();
    Set<String> replicas = new LinkedHashSet<>(Memberships.all(members));
    Map<String, Long> joined = new HashMap<>(group.getJoinedMap());
    joined.keySet().retainAll(replicas);
    return group.toBuilder()
        .clearChange()
        .clearKnownEpoch()
        .clearReplicas()
        .addAllReplicas(replicas)
        .clearLearners()
        .addAllLearners(members.getLearnersList())
        .clearJoined()
        .putAllJoined(joined)
        .setTermFloor(Math.max(group.getTermFloor(), term))
        .setRevisionFloor(Memberships.revisionFloor(group))
        .build();
  }
}
