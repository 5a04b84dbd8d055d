package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import java.util.List;

/** Requests for the autopilot, which replaces failed replicas, and spreads replicas and shards. */
public interface AutopilotRequests {
  @AdminRoute(
      value = "GET /admin/v1/autopilot",
      summary = "Show what the autopilot does, and has done")
  record GetAutopilot() implements AdminRequest<AutopilotStatus> {}

  /** The state of the autopilot. */
  record AutopilotStatus(
      boolean enabled,
      @Schema("Why it acts or waits, or would if it were on") String reason,
      @Schema("Its last 20 jobs, newest first") List<JobInfo> jobs,
      @Schema("Whether it only replaces replicas that fail") boolean balancingDisabled) {}

  @AdminRoute(
      value = "GET /admin/v1/autopilot/plan",
      summary = "Show the moves that the autopilot would make",
      description = "As if it and its balancing were on, and its waiting times were over.")
  record GetAutopilotPlan() implements AdminRequest<AutopilotPlan> {}

  /** The next moves, in their order. */
  record AutopilotPlan(List<PlannedMove> moves, @Schema("Why the plan ends") String end) {}

  /** The move of one replica. */
  record PlannedMove(String group, String from, String to, long sizeBytes, String reason) {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/autopilot:enable",
      summary = "Turn the autopilot on",
      status = 204)
  record EnableAutopilot() implements AdminRequest<Void> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/autopilot:disable",
      summary = "Turn the autopilot off",
      description = "A job that it has begun continues.",
      status = 204)
  record DisableAutopilot() implements AdminRequest<Void> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/autopilot/balancing:enable",
      summary = "Let the autopilot balance replicas and shards",
      status = 204)
  record EnableBalancing() implements AdminRequest<Void> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/autopilot/balancing:disable",
      summary = "Let the autopilot only replace replicas that fail",
      description = "A job that it has begun continues.",
      status = 204)
  record DisableBalancing() implements AdminRequest<Void> {}
}
