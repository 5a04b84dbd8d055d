package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.GroupChangeRequest;
import io.quorate.client.admin.GroupPlan;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.AddMember;
import io.quorate.client.admin.MemberRequests.CreateGroup;
import io.quorate.client.admin.MemberRequests.DemoteMember;
import io.quorate.client.admin.MemberRequests.DrainNode;
import io.quorate.client.admin.MemberRequests.PromoteMember;
import io.quorate.client.admin.MemberRequests.RecoverGroup;
import io.quorate.client.admin.MemberRequests.RejoinNode;
import io.quorate.client.admin.MemberRequests.RemoveMember;
import io.quorate.client.admin.MemberRequests.RepairMember;
import io.quorate.client.admin.MemberRequests.ReplaceMember;
import io.quorate.client.admin.MemberRequests.SetVoters;
import io.quorate.client.admin.MembershipPlan;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.health.ClusterView;
import io.quorate.gateway.admin.health.HealthState;
import io.quorate.gateway.admin.health.LossAssessment;
import io.quorate.gateway.audit.AuditTrail;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.MembersPlanRequest;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.JobPriorities;
import io.quorate.model.health.ClusterObservation;
import io.quorate.model.job.Job;
import io.quorate.model.job.MembershipJob;
import io.quorate.model.plan.MembershipPlanner;
import io.quorate.model.plan.MembershipPlanner.Result;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Actions that plan and change the members of groups. One per event loop.
 *
 * @param views supplies a recent view of the cluster
 * @param newestViews supplies a view probed after the call, for plans, which may name a node that
 *     has just joined
 */
public record MemberActions(
    CatalogSource catalogs,
    CatalogClient client,
    AuditTrail trail,
    Supplier<Future<ClusterView>> views,
    Supplier<Future<ClusterView>> newestViews) {

  private static final int PLAN_ID_BYTES = 16;

  public void mount(ActionRoutes routes) {
    serve(
        routes,
        AddMember.class,
        q ->
            request("member.add", q.node(), null)
                .setLearner(q.learner())
                .addAllMoreNodeIds(Objects.requireNonNullElse(q.moreNodes(), List.of())));
    serve(routes, RemoveMember.class, q -> request("member.remove", q.node(), null));
    serve(routes, PromoteMember.class, q -> request("member.promote", q.node(), null));
    serve(routes, DemoteMember.class, q -> request("member.demote", q.node(), null));
    serve(routes, ReplaceMember.class, q -> request("member.replace", q.node(), q.with()));
    serve(routes, RepairMember.class, q -> request("member.repair", q.node(), null));
    serve(routes, RecoverGroup.class, q -> request("group.recover", "", null));
    routes.serve(CreateGroup.class, this::createGroup);
    routes.serve(DrainNode.class, this::drain);
    routes.serve(RejoinNode.class, this::rejoin);
    routes.serve(SetVoters.class, this::setVoters);
  }

  private <Q extends GroupChangeRequest> void serve(
      ActionRoutes routes, Class<Q> type, Function<Q, MembersPlanRequest.Builder> toRequest) {
    routes.serve(
        type,
        call -> {
          Q change = call.request();
          return change(
              call,
              toRequest.apply(change).addGroupIds(change.group()),
              change.planId(),
              change.priority());
        });
  }

  private Future<MembershipPlan> drain(Call<DrainNode> call) {
    DrainNode drain = call.request();
    var request = request("node.drain", drain.node(), drain.with()).addAllGroupIds(drain.groups());
    return change(call, request, drain.planId(), drain.priority());
  }

  private Future<MembershipPlan> rejoin(Call<RejoinNode> call) {
    RejoinNode rejoin = call.request();
    var request = request(MembershipJob.REJOIN, rejoin.node(), null);
    return change(call, request, rejoin.planId(), rejoin.priority());
  }

  private Future<MembershipPlan> setVoters(Call<SetVoters> call) {
    SetVoters wanted = call.request();
    var request =
        request(MembershipJob.VOTERS, "", null)
            .setVoterCount(wanted.voters())
            .addAllGroupIds(wanted.groups());
    return change(call, request, wanted.planId(), wanted.priority());
  }

  private static MembersPlanRequest.Builder request(
      String kind, String node, @Nullable String replacement) {
    var request = MembersPlanRequest.newBuilder().setKind(kind).setNodeId(node);
    return replacement == null ? request : request.setReplacement(replacement);
  }

  private Future<Result> plan(MembersPlanRequest.Builder request) {
    return newestViews
        .get()
        .compose(view ->
            request.getKind().equals("group.recover")
                ? withCurrentCatalog(view)
                : Future.succeededFuture(view))
        .map(view -> plan(request, view.observation()));
  }

  /** Runs the planner, and adds to the plan of a recovery what its survivor lacks. */
  private Result plan(MembersPlanRequest.Builder request, ClusterObservation seen) {
    if (request.getKind().equals(MembershipJob.REJOIN)) {
      seen.statusOf(request.getNodeId())
          .filter(status -> status.getNodeId().equals(request.getNodeId()))
          .filter(status -> status.getClusterId().isEmpty() || !seen.isOfAnotherCluster(status))
          .ifPresent(status -> request.setIncarnation(status.getIncarnation()));
    }
    Result planned =
        MembershipPlanner.plan(catalogs.current(), request.setObserved(seen.observed()).build());
    return planned.change().getChangeMembers().getStepsList().stream()
        .map(WantedMembers::getSurvivor)
        .filter(survivor -> !survivor.isEmpty())
        .findFirst()
        .map(survivor -> LossAssessment.warned(planned.groups().get(0), survivor, seen))
        .map(warned -> new Result(List.of(warned), planned.change()))
        .orElse(planned);
  }

  /** Just after the recovery of {@code meta}, this gateway may still have the lost catalog. */
  private Future<ClusterView> withCurrentCatalog(ClusterView view) {
    return view.group(CatalogKeys.GROUP)
            .filter(meta -> !HealthState.isWithoutQuorum(meta))
            .isEmpty()
        ? Future.succeededFuture(view)
        : client.catchUp().compose(current -> newestViews.get());
  }

  private Future<MembershipPlan> change(
      Call<?> call,
      MembersPlanRequest.Builder request,
      @Nullable String planId,
      @Nullable String priority) {
    String target =
        call.request() instanceof GroupChangeRequest ofGroup
            ? "group/" + ofGroup.group()
            : request.getNodeId().isEmpty() ? "cluster" : "node/" + request.getNodeId();
    return plan(request)
        .onFailure(call.auditRejection(trail, request.getKind(), target))
        .compose(reply -> {
          List<GroupPlan> plans = reply.groups();
          String current = idOf(reply.change().getChangeMembers());
          if (planId != null && !planId.equals(current)) {
            throw ErrorCode.CONFLICT.error(
                "invalid plan_id: members or nodes have changed since the plan was shown, and nothing was done; repeat the command");
          }
          CatalogChange.Builder change = reply.change().toBuilder();
          change
              .getChangeMembersBuilder()
              .setPriority(JobPriorities.parse(priority))
              .setCopyBytes(plans.stream().mapToLong(GroupPlan::copyBytes).sum());
          return plans.isEmpty() && !change.getChangeMembers().hasRejoining()
              ? Future.succeededFuture(new MembershipPlan(plans, null, current))
              : decided(call, change)
                  .map(job -> new MembershipPlan(plans, job.orElse(null), current));
        });
  }

  /** The plan id: a hash of the steps and of the members that they start from. */
  private static String idOf(ChangeMembersRequest request) {
    ChangeMembersRequest.Builder named = request.toBuilder().clearPlannedFor();
    request
        .getPlannedForList()
        .forEach(group ->
            named
                .addPlannedForBuilder()
                .addAllReplicas(group.getReplicasList())
                .addAllLearners(group.getLearnersList()));
    return HexFormat.of().formatHex(Sha256.of(named.build().toByteArray()), 0, PLAN_ID_BYTES);
  }

  /** Submits the change and returns the job that it started; empty for a dry run. */
  private Future<Optional<JobInfo>> decided(Call<?> call, CatalogChange.Builder change) {
    if (!call.request().dryRun()) {
      return client
          .change(call.actor(), change)
          .map(begun -> Optional.of(Job.of(begun.getJob()).info()));
    }
    return client
        .dryRun(call.actor(), change)
        .<Optional<JobInfo>>map(Optional.empty())
        .recover(Problems.handling(ErrorCode.INVALID_ARGUMENT, this::unlessNodesLackDryRuns));
  }

  /**
   * Only nodes from before the format levels can lack dry runs, and reject them as invalid. The
   * planner's checks have passed, so their plan is shown.
   */
  private Future<Optional<JobInfo>> unlessNodesLackDryRuns(Throwable rejection) {
    return views
        .get()
        .compose(view ->
            FormatLevel.RECOVERY.isActiveIn(view.observation().catalog())
                ? Future.failedFuture(rejection)
                : Future.succeededFuture(Optional.empty()));
  }

  private Future<MembershipPlan> createGroup(Call<CreateGroup> call) {
    return plan(request("group.create", "", null).addAllVoters(call.request().nodes()))
        .onFailure(call.auditRejection(trail, "group.create", "group"))
        .compose(reply ->
            call.submit(client, reply.change().toBuilder())
                .map(created -> named(reply.groups().get(0), created.getGroup().getGroupId())))
        .map(plan -> new MembershipPlan(List.of(plan), null));
  }

  /** Adds the id that the catalog has assigned to the plan of a new group. */
  private static GroupPlan named(GroupPlan plan, String groupId) {
    return new GroupPlan(
        groupId, plan.voters(), plan.learners(), 0, plan.failuresTolerated(), 0, plan.warnings());
  }
}
