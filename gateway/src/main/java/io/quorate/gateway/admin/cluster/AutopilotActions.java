package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.AutopilotRequests.AutopilotPlan;
import io.quorate.client.admin.AutopilotRequests.AutopilotStatus;
import io.quorate.client.admin.AutopilotRequests.DisableAutopilot;
import io.quorate.client.admin.AutopilotRequests.DisableBalancing;
import io.quorate.client.admin.AutopilotRequests.EnableAutopilot;
import io.quorate.client.admin.AutopilotRequests.EnableBalancing;
import io.quorate.client.admin.AutopilotRequests.GetAutopilot;
import io.quorate.client.admin.AutopilotRequests.GetAutopilotPlan;
import io.quorate.client.admin.JobInfo;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.job.Job;
import io.quorate.proto.admin.ApiJson;
import io.vertx.core.Future;
import java.util.List;

/** Actions on the autopilot, which runs at the catalog's leader. */
public record AutopilotActions(CatalogSource catalogs, CatalogClient client) {
  private static final int MAX_STEPS = 50;
  private static final int MAX_JOBS = 20;

  public void mount(ActionRoutes routes) {
    routes.serve(GetAutopilot.class, call -> status());
    routes.serve(
        GetAutopilotPlan.class,
        call ->
            leader()
                .autopilot(MAX_STEPS)
                .map(reply -> ApiJson.decode(reply.getPlan(), AutopilotPlan.class)));
    routes.serve(EnableAutopilot.class, call -> set(call, true));
    routes.serve(DisableAutopilot.class, call -> set(call, false));
    routes.serve(EnableBalancing.class, call -> setBalancing(call, true));
    routes.serve(DisableBalancing.class, call -> setBalancing(call, false));
  }

  private CatalogClient leader() {
    FormatLevel.SELF_SERVICE.require(catalogs.current(), "the autopilot");
    return client;
  }

  private Future<Void> set(Call<?> call, boolean isOn) {
    return leader()
        .change(call.actor(), CatalogChange.newBuilder().setSetAutopilot(isOn))
        .mapEmpty();
  }

  private Future<Void> setBalancing(Call<?> call, boolean isOn) {
    FormatLevel.MOVE_CONTINUITY.require(catalogs.current(), "switching the balancing");
    return client.change(call.actor(), CatalogChange.newBuilder().setSetBalancing(isOn)).mapEmpty();
  }

  private Future<AutopilotStatus> status() {
    CatalogView view = catalogs.current();
    return leader()
        .autopilot(0)
        .compose(reply ->
            ownJobs(view)
                .map(jobs ->
                    new AutopilotStatus(
                        view.getCluster().getAutopilot(),
                        reply.getState(),
                        jobs,
                        view.getCluster().getBalancingDisabled())));
  }

  private Future<List<JobInfo>> ownJobs(CatalogView view) {
    return JobActions.withEnded(
            client, view.getJobsList(), job -> !job.getAutopilotReason().isEmpty())
        .map(jobs -> jobs.stream().limit(MAX_JOBS).map(Job::of).map(Job::info).toList());
  }
}
