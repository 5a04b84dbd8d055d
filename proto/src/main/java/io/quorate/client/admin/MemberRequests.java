package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Requests for membership changes, and for the jobs that execute them. Each change is planned
 * first; with {@code dry_run} only the plan is returned.
 */
public interface MemberRequests {
  /** The description of {@code dry_run}. */
  String DRY_RUN = "Only return the plan";

  /** The description of {@code dry_run} for changes that are only validated and have no plan. */
  String DRY_CHECK = "Only check whether it is possible";

  /** The description of {@code plan_id}. */
  String PLAN_ID = "The `plan_id` of a dry run; 409 if the plan has changed since";

  /** The description of {@code with}. */
  String WITH =
      "A node without a replica of the group; absent: one in another zone than the group's other"
          + " members, with few replicas";

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/groups/{group}/members",
      summary = "Add nodes to a group",
      description = "A voter copies the group's state before it counts for the quorum.")
  record AddMember(
      @Schema(example = "g1") String group,
      @Schema(value = "A node without a replica of the group", example = "n1") String node,
      @Schema("Add it as a learner, which replicates the log but does not vote") boolean learner,
      @Schema(value = DRY_RUN, example = "true") boolean dryRun,
      @Schema(PLAN_ID) @Nullable String planId,
      @JobPriority @Nullable String priority,
      @Schema("Further nodes, which are added in the same plan") @Nullable List<String> moreNodes)
      implements GroupChangeRequest {

    /** Creates a request for one node. */
    public AddMember(
        String group,
        String node,
        boolean learner,
        boolean dryRun,
        @Nullable String planId,
        @Nullable String priority) {
      this(group, node, learner, dryRun, planId, priority, null);
    }

    /** Creates a request with normal priority. */
    public AddMember(
        String group, String node, boolean learner, boolean dryRun, @Nullable String planId) {
      this(group, node, learner, dryRun, planId, null);
    }
  }

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "DELETE /admin/v1/groups/{group}/members/{node}",
      summary = "Remove a node from a group",
      description = "The node deletes its replica.")
  record RemoveMember(
      @Schema(example = "g1") String group,
      @Schema(example = "n1") String node,
      @Schema(value = DRY_RUN, example = "true") boolean dryRun,
      @Schema(PLAN_ID) @Nullable String planId)
      implements GroupChangeRequest {
    /** Creates a request without a plan id, so the current plan is used. */
    public RemoveMember(String group, String node, boolean dryRun) {
      this(group, node, dryRun, null);
    }
  }

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/groups/{group}/members/{node}:promote",
      summary = "Make a learner a voter")
  record PromoteMember(
      @Schema(example = "g1") String group,
      @Schema(example = "n1") String node,
      @Schema(value = DRY_RUN, example = "true") boolean dryRun,
      @Schema(PLAN_ID) @Nullable String planId)
      implements GroupChangeRequest {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/groups/{group}/members/{node}:demote",
      summary = "Make a voter a learner")
  record DemoteMember(
      @Schema(example = "g1") String group,
      @Schema(example = "n1") String node,
      @Schema(value = DRY_RUN, example = "true") boolean dryRun,
      @Schema(PLAN_ID) @Nullable String planId)
      implements GroupChangeRequest {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/groups/{group}/members/{node}:replace",
      summary = "Replace a node of a group by another",
      description = "The replaced node may be lost. If it comes back, it deletes its replica.")
  record ReplaceMember(
      @Schema(example = "g1") String group,
      @Schema(example = "n1") String node,
      @Schema(WITH) @Nullable String with,
      @Schema(value = DRY_RUN, example = "true") boolean dryRun,
      @Schema(PLAN_ID) @Nullable String planId,
      @JobPriority @Nullable String priority)
      implements GroupChangeRequest {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/groups/{group}/members/{node}:repair",
      summary = "Rebuild a damaged replica from the others",
      description = "The node leaves the group, deletes its replica, and joins the group again.")
  record RepairMember(
      @Schema(example = "g1") String group,
      @Schema(example = "n1") String node,
      @Schema(value = DRY_RUN, example = "true") boolean dryRun,
      @Schema(PLAN_ID) @Nullable String planId,
      @JobPriority @Nullable String priority)
      implements GroupChangeRequest {}

  @RequiredPermission(Permission.CLUSTER_RECOVER)
  @AdminRoute(
      value = "POST /admin/v1/groups/{group}:recover",
      summary = "Recover a group that has lost its quorum permanently",
      description =
          "The group continues from the most up-to-date replica. Writes that only the lost"
              + " replicas had are lost. A group that has a quorum is not changed.")
  record RecoverGroup(
      @Schema(example = "g1") String group,
      @Schema(value = DRY_RUN, example = "true") boolean dryRun,
      @Schema(PLAN_ID) @Nullable String planId)
      implements GroupChangeRequest {}

  @RequiredPermission(Permission.CLUSTER_RECOVER)
  @AdminRoute(
      value = "POST /admin/v1/cluster:raise-revisions",
      summary = "Raise all revisions after the disks of the cluster were rolled back",
      description =
          "Raises the revisions of all groups, the routing epoch, job ids and tenant ids above any"
              + " that were issued before the rollback. All history is compacted, and locks get new"
              + " fencing tokens. The job ends when every group has its new revision.",
      status = 201)
  record RaiseRevisions(
      @Schema(value = "Only return the job, in state `planned`", example = "true") boolean dryRun,
      @Schema(value = "A revision that clients may have seen elsewhere", minimum = 1)
          @Nullable Long above)
      implements AdminRequest<JobInfo> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/groups",
      summary = "Create a group",
      description =
          "The group takes shards of tenants created later, and shards that are moved to it. It"
              + " can be used within seconds.",
      status = 201)
  record CreateGroup(
      @Schema(
              "The voters; empty: as many as the smallest group has and at least three, on nodes with few replicas, in different zones if possible")
          List<String> nodes,
      @Schema(value = DRY_RUN, example = "true") boolean dryRun)
      implements AdminRequest<MembershipPlan> {
    public CreateGroup {
      nodes = Lists.copyOrEmpty(nodes);
    }
  }

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/nodes/{node}:drain",
      summary = "Move the replicas of a node to other nodes",
      description = "The node may be lost. If it comes back, it deletes its replicas.")
  record DrainNode(
      @Schema(example = "n1") String node,
      @Schema(WITH) @Nullable String with,
      @Schema("Move only the replicas of these groups") List<String> groups,
      @Schema(value = DRY_RUN, example = "true") boolean dryRun,
      @Schema(PLAN_ID) @Nullable String planId,
      @JobPriority @Nullable String priority)
      implements AdminRequest<MembershipPlan> {
    public DrainNode {
      groups = Lists.copyOrEmpty(groups).stream().distinct().toList();
    }

    /** Creates a request with normal priority. */
    public DrainNode(
        String node,
        @Nullable String with,
        List<String> groups,
        boolean dryRun,
        @Nullable String planId) {
      this(node, with, groups, dryRun, planId, null);
    }

    /** Creates a request without a plan id, so the current plan is used. */
    public DrainNode(String node, @Nullable String with, List<String> groups, boolean dryRun) {
      this(node, with, groups, dryRun, null);
    }
  }

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/nodes/{node}:rejoin",
      summary = "Bring back a node that has lost its data",
      description =
          "The node must run with a new data directory. It leaves all its groups, and then joins"
              + " them again with new copies. Its old directory is rejected from then on.")
  record RejoinNode(
      @Schema(example = "n1") String node,
      @Schema(value = DRY_RUN, example = "true") boolean dryRun,
      @Schema(PLAN_ID) @Nullable String planId,
      @JobPriority @Nullable String priority)
      implements AdminRequest<MembershipPlan> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/cluster:set-voters",
      summary = "Set the number of voters of all groups",
      description = "Voters that are down are removed first. Learners stay as they are.")
  record SetVoters(
      @Schema(minimum = 1, maximum = 9, example = "3") int voters,
      @Schema("Change only these groups") List<String> groups,
      @Schema(value = DRY_RUN, example = "true") boolean dryRun,
      @Schema(PLAN_ID) @Nullable String planId,
      @JobPriority @Nullable String priority)
      implements AdminRequest<MembershipPlan> {

    public SetVoters {
      groups = Lists.copyOrEmpty(groups).stream().distinct().toList();
    }
  }

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(value = "PATCH /admin/v1/nodes/{node}", summary = "Begin or end a node's maintenance")
  record UpdateNode(
      @Schema(example = "n1") String node,
      @Schema(
              value =
                  "In maintenance, the node leads no group that another node can lead. `false` also ends a drain",
              example = "false")
          boolean maintenance,
      @Schema(DRY_CHECK) boolean dryRun)
      implements AdminRequest<Void> {

    /** Creates a request that is not a dry run. */
    public UpdateNode(String node, boolean maintenance) {
      this(node, maintenance, false);
    }
  }

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/rolling-restarts",
      summary = "Start a rolling restart",
      description =
          "Moves leadership away from one node at a time, and waits for the operator to"
              + " restart it: the job's `restart` names the node. The next node follows when all"
              + " replicas have caught up.",
      status = 201)
  record RestartNodes(
      @Schema("The nodes to restart, in order; empty: all") List<String> nodes,
      @Schema("Only return the job, in state `planned`") boolean dryRun)
      implements AdminRequest<JobInfo> {
    public RestartNodes {
      nodes = Lists.copyOrEmpty(nodes);
    }

    /** Creates a request that is not a dry run. */
    public RestartNodes(List<String> nodes) {
      this(nodes, false);
    }
  }

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/join-tokens",
      summary = "Create a join token for new nodes",
      status = 201)
  record CreateJoinToken(
      @Schema(value = "Default: 1h", minimum = 1, format = Schema.TIME_SPAN) @Nullable String ttl)
      implements AdminRequest<JoinTokenInfo> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "DELETE /admin/v1/nodes/{node}",
      summary = "Remove a node that has no replicas",
      status = 204)
  record RemoveNode(@Schema(example = "n1") String node, @Schema(DRY_CHECK) boolean dryRun)
      implements AdminRequest<Void> {

    /** Creates a request that is not a dry run. */
    public RemoveNode(String node) {
      this(node, false);
    }
  }

  @AdminRoute(value = "GET /admin/v1/jobs", summary = "List the last 1,000 jobs, newest first")
  record ListJobs() implements AdminRequest<List<JobInfo>> {}

  @RequiredPermission(Permission.BACKUP_VIEW)
  @AdminRoute(value = "GET /admin/v1/jobs/{job}", summary = "Show a job")
  record GetJob(@Schema(example = "1") String job) implements AdminRequest<JobInfo> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "PATCH /admin/v1/jobs/{job}",
      summary = "Change the priority of a running job",
      description =
          "For backups, restores and membership changes. All nodes follow the new priority within"
              + " seconds. 409 if the job has ended.")
  record UpdateJob(
      @Schema(example = "1") String job,
      @Schema(
              value = "`low` spares requests and takes longer; `high` never pauses for them",
              values = {JobInfo.LOW, JobInfo.NORMAL, JobInfo.HIGH},
              example = JobInfo.NORMAL)
          String priority)
      implements AdminRequest<JobInfo> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/jobs/{job}:cancel",
      summary = "Cancel a job",
      description =
          "Rolls back what the job has done. A finished job is not changed. If a former"
              + " member of a group is down, a second request, at least ten seconds later,"
              + " completes the group's change instead.")
  record CancelJob(
      @Schema(example = "1") String job,
      @Schema("Only return the job as it would be") boolean dryRun)
      implements AdminRequest<JobInfo> {

    /** Creates a request that is not a dry run. */
    public CancelJob(String job) {
      this(job, false);
    }
  }
}
