package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.MoveRequests.ListShards;
import io.quorate.client.admin.MoveRequests.MovePlan;
import io.quorate.client.admin.MoveRequests.MoveTenant;
import io.quorate.client.admin.MoveRequests.RemoveGroup;
import io.quorate.client.admin.MoveRequests.ShardRange;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.health.ClusterView;
import io.quorate.gateway.audit.AuditTrail;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.MoveTenantRequest;
import io.quorate.internal.v1.MoveWork;
import io.quorate.internal.v1.RemoveGroupRequest;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.JobPriorities;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Job;
import io.quorate.model.placement.GroupChoice;
import io.quorate.model.plan.MovePlanner;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Actions that move shards. A dry run at the catalog validates a request before it is planned. One
 * per event loop.
 */
public record MoveActions(
    CatalogSource catalogs,
    CatalogClient client,
    AuditTrail trail,
    Supplier<Future<ClusterView>> newestViews) {
  private static final Pattern SHARDS = Pattern.compile("([0-9]{1,5})(?:-([0-9]{1,5}))?");

  public void mount(ActionRoutes routes) {
    routes.serve(
        ListShards.class, call -> client.catchUp().map(current -> shards(call.request().tenant())));
    routes.serve(MoveTenant.class, this::move);
    routes.serve(RemoveGroup.class, this::remove);
  }

  private List<ShardRangeRecord> routes(String name) {
    TenantRecord tenant =
        catalogs
            .tenants()
            .find(name)
            .orElseThrow(() -> ErrorCode.NOT_FOUND.error("there is no such tenant"));
    return catalogs.tenants().routes(tenant.getTenantId()).stream()
        .sorted(Comparator.comparingInt(ShardRangeRecord::getFirstShard))
        .toList();
  }

  private List<ShardRange> shards(String tenant) {
    return routes(tenant).stream()
        .map(route ->
            new ShardRange(
                route.getFirstShard(),
                route.getLastShard(),
                route.getGroupId(),
                Timestamps.orNull(MoveWorks.lastHandover(route).getAtMs())))
        .toList();
  }

  private Future<MovePlan> move(Call<MoveTenant> call) {
    MoveTenant wanted = call.request();
    MoveTenantRequest.Builder request =
        MoveTenantRequest.newBuilder()
            .setTenant(wanted.tenant())
            .setTarget(wanted.to())
            .setPlanId(Objects.requireNonNullElse(wanted.planId(), ""))
            .setPriority(JobPriorities.parse(wanted.priority()));
    if (wanted.shards() != null) {
      Matcher range = SHARDS.matcher(wanted.shards());
      if (!range.matches()) {
        throw QuorateException.invalid(
            "shards", "invalid shards: give one shard or one range, such as 3 or 0-7");
      }
      request
          .setFirstShard(Integer.parseInt(range.group(1)))
          .setLastShard(
              Integer.parseInt(Objects.requireNonNullElse(range.group(2), range.group(1))));
    }
    return plan(
            call,
            CatalogChange.newBuilder().setMoveTenant(request),
            work -> MoveWorks.remaining(work, routes(wanted.tenant())))
        .onFailure(call.auditRejection(trail, "tenant.move", "tenant/" + wanted.tenant()))
        .compose(plan ->
            plan.totalMoves() == 0
                ? Future.succeededFuture(plan)
                : begin(
                    call,
                    plan,
                    CatalogChange.newBuilder()
                        .setMoveTenant(request.setCopyBytes(plan.copyBytes()))));
  }

  private Future<MovePlan> remove(Call<RemoveGroup> call) {
    RemoveGroup wanted = call.request();
    RemoveGroupRequest.Builder request =
        RemoveGroupRequest.newBuilder()
            .setGroupId(wanted.group())
            .setTarget(Objects.requireNonNullElse(wanted.to(), ""))
            .setPlanId(Objects.requireNonNullElse(wanted.planId(), ""))
            .setPriority(JobPriorities.parse(wanted.priority()));
    return plan(
            call,
            CatalogChange.newBuilder().setRemoveGroup(request),
            work ->
                new GroupChoice(
                        catalogs.tenants(),
                        catalogs.current().getGroupsList(),
                        new Claims(List.of()))
                    .evacuation(work.getRemovedGroup(), work.getTarget(), Integer.MAX_VALUE))
        .onFailure(call.auditRejection(trail, "group.remove", "group/" + wanted.group()))
        .compose(plan ->
            begin(
                call,
                plan,
                CatalogChange.newBuilder().setRemoveGroup(request.setCopyBytes(plan.copyBytes()))));
  }

  private Future<MovePlan> plan(
      Call<?> call, CatalogChange.Builder change, Function<MoveWork, List<ShardMove>> moves) {
    FormatLevel.MOVES.require(catalogs.current(), "moving shards");
    return client
        .dryRun(call.actor(), change)
        .compose(checked -> client.catchUp().map(checked))
        .compose(checked -> {
          MoveWork work = checked.getJob().getMove();
          Future<ClusterView> view = newestViews.get();
          Future<UsageTotals> usage =
              client.usage(work.getRemovedGroup().isEmpty() ? work.getCurrent().getTenantId() : 0);
          return Future.all(view, usage)
              .map(both ->
                  new MovePlanner(
                          catalogs.tenants(),
                          view.result().observation().observed(),
                          usage.result())
                      .plan(moves.apply(work), work.getRemovedGroup()));
        });
  }

  private Future<MovePlan> begin(Call<?> call, MovePlan plan, CatalogChange.Builder change) {
    return call.request().dryRun()
        ? Future.succeededFuture(plan)
        : client
            .change(call.actor(), change)
            .map(begun ->
                new MovePlan(
                    plan.moves(),
                    plan.totalMoves(),
                    plan.copyBytes(),
                    plan.warnings(),
                    Job.of(begun.getJob()).info(),
                    plan.planId()));
  }
}
