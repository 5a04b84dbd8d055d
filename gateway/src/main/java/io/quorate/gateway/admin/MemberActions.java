package io.quorate.gateway.admin;

import io.quorate.client.admin.GroupChangeRequest;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.GroupPlan;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.JoinTokenInfo;
import io.quorate.client.admin.MemberRequests.AddMember;
import io.quorate.client.admin.MemberRequests.CancelJob;
import io.quorate.client.admin.MemberRequests.CreateGroup;
import io.quorate.client.admin.MemberRequests.CreateJoinToken;
import io.quorate.client.admin.MemberRequests.DemoteMember;
import io.quorate.client.admin.MemberRequests.DrainNode;
import io.quorate.client.admin.MemberRequests.GetJob;
import io.quorate.client.admin.MemberRequests.ListJobs;
import io.quorate.client.admin.MemberRequests.PromoteMember;
import io.quorate.client.admin.MemberRequests.RaiseRevisions;
import io.quorate.client.admin.MemberRequests.RecoverGroup;
import io.quorate.client.admin.MemberRequests.RemoveMember;
import io.quorate.client.admin.MemberRequests.RemoveNode;
import io.quorate.client.admin.MemberRequests.RepairMember;
import io.quorate.client.admin.MemberRequests.ReplaceMember;
import io.quorate.client.admin.MemberRequests.RestartNodes;
import io.quorate.client.admin.MemberRequests.UpdateNode;
import io.quorate.client.admin.MembershipPlan;
import io.quorate.gateway.admin.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.json.Timestamps;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CancelJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.CreateGroupRequest;
import io.quorate.internal.v1.CreateJoinTokenRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RaiseRevisionsRequest;
import io.quorate.internal.v1.RemoveNodeRequest;
import io.quorate.internal.v1.RestartNodesRequest;
import io.quorate.internal.v1.UpdateNodeRequest;
import io.quorate.proto.auth.Principal;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.time.TimeSpan;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Actions on members of groups and on nodes, and the jobs that do them. One per event loop.
 *
 * @param views supplies a recent view of the cluster
 * @param newestViews supplies a view probed after the call, for plans, which may name a node that
 *     has just joined
 */
record MemberActions(
    CatalogSource catalogs,
    CatalogClient client,
    Supplier<Future<ClusterView>> views,
    Supplier<Future<ClusterView>> newestViews) {

  private static final int PLAN_ID_BYTES = 16;

  void mount(ActionRoutes routes) {
    serve(routes, AddMember.class, "member.add", (q, plan) -> plan.add(q.node(), q.learner()));
    serve(routes, RemoveMember.class, "member.remove", (q, plan) -> plan.remove(q.node()));
    serve(routes, PromoteMember.class, "member.promote", (q, plan) -> plan.vote(q.node(), false));
    serve(routes, DemoteMember.class, "member.demote", (q, plan) -> plan.vote(q.node(), true));
    serve(
        routes,
        ReplaceMember.class,
        "member.replace",
        (q, plan) -> plan.replace(q.node(), q.with()));
    serve(routes, RepairMember.class, "member.repair", (q, plan) -> plan.repair(q.node()));
    serve(routes, RecoverGroup.class, "group.recover", (q, plan) -> plan.recover());
    routes.serve(RaiseRevisions.class, this::raiseRevisions);
    routes.serve(CreateGroup.class, this::createGroup);
    routes.serve(DrainNode.class, this::drain);
    routes.serve(UpdateNode.class, call -> update(call).mapEmpty());
    routes.serve(RemoveNode.class, call -> remove(call).mapEmpty());
    routes.serve(CreateJoinToken.class, this::createJoinToken);
    routes.serve(RestartNodes.class, this::restart);
    routes.serve(ListJobs.class, call -> jobs());
    routes.serve(GetJob.class, call -> job(call.caller(), call.request().job()));
    routes.serve(CancelJob.class, this::cancel);
  }

  private <Q extends GroupChangeRequest> void serve(
      ActionRoutes routes,
      Class<Q> type,
      String kind,
      BiFunction<Q, MembershipPlanner, MembershipPlanner.Change> planning) {
    routes.serve(
        type,
        call ->
            change(
                call,
                kind,
                "group/" + call.request().group(),
                List.of(call.request().group()),
                call.request().planId(),
                plan -> planning.apply(call.request(), plan)));
  }

  private Future<MembershipPlan> drain(Call<DrainNode> call) {
    DrainNode drain = call.request();
    return newestViews
        .get()
        .compose(
            view -> {
              if (view.node(drain.node()).isEmpty()) {
                throw ErrorCode.NODE_NOT_FOUND.error("there is no node " + drain.node());
              }
              return change(
                  call,
                  "node.drain",
                  "node/" + drain.node(),
                  drain.groups().isEmpty() ? groupsOf(drain.node()) : drain.groups(),
                  drain.planId(),
                  plan -> plan.drain(drain.node(), drain.with()));
            });
  }

  private List<String> groupsOf(String nodeId) {
    return catalogs.current().getGroupsList().stream()
        .filter(group -> group.getReplicasList().contains(nodeId))
        .map(GroupRecord::getGroupId)
        .toList();
  }

  private Future<MembershipPlan> change(
      Call<?> call,
      String kind,
      String target,
      List<String> groupIds,
      @Nullable String planId,
      Function<MembershipPlanner, MembershipPlanner.Change> planning) {
    return newestViews
        .get()
        .compose(
            view -> {
              Map<String, Integer> replicas = replicas();
              List<GroupPlan> plans = new ArrayList<>();
              ChangeMembersRequest.Builder request =
                  ChangeMembersRequest.newBuilder().setKind(kind).setTarget(target);
              for (String groupId : groupIds) {
                GroupRecord group = group(groupId);
                GroupInfo state = view.group(groupId).orElseThrow(() -> noGroup(groupId));
                var change = planning.apply(new MembershipPlanner(view, group, state, replicas));
                plans.add(change.plan());
                request.addAllSteps(change.steps()).addPlannedFor(group);
              }
              String present = idOf(request);
              if (planId != null && !planId.equals(present)) {
                throw ErrorCode.CONFLICT.error(
                    "invalid plan_id: members or nodes have changed since the plan was shown, and nothing was done; repeat the command");
              }
              return plans.isEmpty()
                  ? Future.succeededFuture(new MembershipPlan(plans, null, present))
                  : decided(call, CatalogChange.newBuilder().setChangeMembers(request))
                      .map(job -> new MembershipPlan(plans, job.orElse(null), present));
            });
  }

  /** The plan id: a hash of the steps and of the members that they start from. */
  private static String idOf(ChangeMembersRequest.Builder request) {
    ChangeMembersRequest.Builder named = request.clone().clearPlannedFor();
    request
        .getPlannedForList()
        .forEach(
            group ->
                named
                    .addPlannedForBuilder()
                    .addAllReplicas(group.getReplicasList())
                    .addAllLearners(group.getLearnersList()));
    return HexFormat.of().formatHex(Sha256.of(named.build().toByteArray()), 0, PLAN_ID_BYTES);
  }

  /** Submits the change and returns the job that it started; empty for a dry run. */
  private Future<Optional<JobInfo>> decided(Call<?> call, CatalogChange.Builder change) {
    return call.request().dryRun()
        ? client
            .dryRun(call.actor(), change)
            .<Optional<JobInfo>>map(Optional.empty())
            // Older nodes don't support dry runs; the gateway's own checks have passed.
            .recover(
                Problems.on(ErrorCode.INVALID_ARGUMENT, Future.succeededFuture(Optional.empty())))
        : client
            .change(call.actor(), change)
            .map(begun -> Optional.of(JobAssessment.info(begun.getJob())));
  }

  private Map<String, Integer> replicas() {
    Map<String, Integer> replicas = new HashMap<>();
    catalogs
        .current()
        .getGroupsList()
        .forEach(group -> group.getReplicasList().forEach(n -> replicas.merge(n, 1, Integer::sum)));
    return replicas;
  }

  private GroupRecord group(String groupId) {
    return catalogs.current().getGroupsList().stream()
        .filter(record -> record.getGroupId().equals(groupId))
        .findFirst()
        .orElseThrow(() -> noGroup(groupId));
  }

  static QuorateException noGroup(String groupId) {
    return ErrorCode.NOT_FOUND.error(
        "there is no group %s: see quorate cluster groups".formatted(groupId));
  }

  private Future<CatalogChanged> update(Call<UpdateNode> call) {
    UpdateNodeRequest update =
        UpdateNodeRequest.newBuilder()
            .setNodeId(call.request().node())
            .setMaintenance(call.request().maintenance())
            .build();
    return changed(call, CatalogChange.newBuilder().setUpdateNode(update));
  }

  private Future<CatalogChanged> remove(Call<RemoveNode> call) {
    RemoveNodeRequest remove =
        RemoveNodeRequest.newBuilder().setNodeId(call.request().node()).build();
    return changed(call, CatalogChange.newBuilder().setRemoveNode(remove));
  }

  private Future<CatalogChanged> changed(Call<?> call, CatalogChange.Builder change) {
    return call.request().dryRun()
        ? client.dryRun(call.actor(), change)
        : client.change(call.actor(), change);
  }

  private Future<MembershipPlan> createGroup(Call<CreateGroup> call) {
    return newestViews
        .get()
        .compose(
            view -> {
              List<String> voters =
                  MembershipPlanner.ofNewGroup(view, "", replicas()).first(call.request().nodes());
              CreateGroupRequest create =
                  CreateGroupRequest.newBuilder().addAllVoters(voters).build();
              return changed(call, CatalogChange.newBuilder().setCreateGroup(create))
                  .map(CatalogChanged::getGroup)
                  .map(
                      group ->
                          MembershipPlanner.ofNewGroup(view, group.getGroupId(), Map.of())
                              .creation(voters))
                  .map(plan -> new MembershipPlan(List.of(plan), null));
            });
  }

  private Future<JoinTokenInfo> createJoinToken(Call<CreateJoinToken> call) {
    CreateJoinTokenRequest.Builder create = CreateJoinTokenRequest.newBuilder();
    String ttl = call.request().ttl();
    if (ttl != null) {
      create.setTtlMs(TimeSpan.parseMs(ttl).orElseThrow());
    }
    return client
        .change(call.actor(), CatalogChange.newBuilder().setCreateJoinToken(create))
        .map(changed -> changed.getJoinToken())
        .map(made -> new JoinTokenInfo(made.getToken(), Timestamps.of(made.getExpiresAtMs())));
  }

  private Future<JobInfo> restart(Call<RestartNodes> call) {
    RestartNodesRequest restart =
        RestartNodesRequest.newBuilder().addAllNodeIds(call.request().nodes()).build();
    return changed(call, CatalogChange.newBuilder().setRestartNodes(restart))
        .map(CatalogChanged::getJob)
        .map(job -> call.request().dryRun() ? JobAssessment.planned(job) : JobAssessment.info(job));
  }

  private Future<JobInfo> raiseRevisions(Call<RaiseRevisions> call) {
    return newestViews
        .get()
        .map(view -> view.groups().stream().mapToLong(GroupInfo::revision).max().orElse(0))
        .map(highest -> RaiseRevisionsRequest.newBuilder().setHighestRevision(highest))
        .compose(raise -> changed(call, CatalogChange.newBuilder().setRaiseRevisions(raise)))
        .map(CatalogChanged::getJob)
        .map(job -> call.request().dryRun() ? JobAssessment.planned(job) : JobAssessment.info(job));
  }

  private Future<List<JobInfo>> jobs() {
    return views
        .get()
        .compose(
            view ->
                client
                    .all(CatalogKeys.ENDED_JOBS, JobRecord.parser())
                    .map(
                        ended ->
                            JobAssessment.newestFirst(
                                view.jobs(), ended.stream().map(JobAssessment::info).toList())));
  }

  /** Looks up a job among the running, then the ended ones: jobs move only in that direction. */
  Future<JobInfo> job(Principal caller, String name) {
    long jobId = number(name);
    return client
        .get(CatalogKeys.runningJob(jobId), JobRecord.parser())
        .compose(
            running ->
                running.isPresent()
                    ? Future.succeededFuture(running)
                    : client.get(CatalogKeys.endedJob(jobId), JobRecord.parser()))
        .compose(
            found -> {
              JobRecord job =
                  found
                      .filter(any -> TenantActions.maySee(caller, any.getBackup().getTenant()))
                      .orElseThrow(MemberActions::noJob);
              if (job.getEndedAtMs() > 0) {
                return client.hasEnded(jobId).map(shown -> JobAssessment.info(job));
              }
              return !caller.isStaff()
                  ? Future.succeededFuture(JobAssessment.info(job))
                  : views
                      .get()
                      .map(view -> view.job(jobId).orElseGet(() -> JobAssessment.info(job)));
            });
  }

  private Future<JobInfo> cancel(Call<CancelJob> call) {
    CancelJobRequest cancel =
        CancelJobRequest.newBuilder().setJobId(number(call.request().job())).build();
    return changed(call, CatalogChange.newBuilder().setCancelJob(cancel))
        .map(changed -> JobAssessment.info(changed.getJob()));
  }

  private static long number(String jobId) {
    try {
      return Long.parseUnsignedLong(jobId);
    } catch (NumberFormatException e) {
      throw noJob();
    }
  }

  private static QuorateException noJob() {
    return ErrorCode.NOT_FOUND.error("there is no such job");
  }
}
