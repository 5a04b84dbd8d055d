package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests that move the shards of tenants between groups, while they serve. */
public interface MoveRequests {
  @AdminRoute(
      value = "GET /admin/v1/tenants/{tenant}/shards",
      summary = "Show which groups have a tenant's shards")
  record ListShards(@Schema(example = "default") String tenant)
      implements AdminRequest<List<ShardRange>> {}

  /** Adjacent shards of a tenant in one group. */
  record ShardRange(
      int firstShard,
      int lastShard,
      String group,
      @Schema(value = "When they moved there", format = "date-time") @Nullable String movedAt) {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/tenants/{tenant}:move",
      summary = "Move a tenant's shards to a group",
      description = "The tenant keeps serving. Its requests pause briefly at each handover.")
  record MoveTenant(
      @Schema(example = "default") String tenant,
      @Schema(value = "The group that gets the shards", example = "g1") String to,
      @Schema("One shard, or a range such as `0-7`; absent: all") @Nullable String shards,
      @Schema(value = MemberRequests.DRY_RUN, example = "true") boolean dryRun,
      @JobPriority @Nullable String priority,
      @Schema(MemberRequests.PLAN_ID) @Nullable String planId)
      implements AdminRequest<MovePlan> {
    /** Creates a request without a plan id, so the current plan is used. */
    public MoveTenant(
        String tenant,
        String to,
        @Nullable String shards,
        boolean dryRun,
        @Nullable String priority) {
      this(tenant, to, shards, dryRun, priority, null);
    }
  }

  @RequiredPermission(Permission.TENANT_MANAGE)
  @AdminRoute(
      value = "POST /admin/v1/tenants/{tenant}:share-groups",
      summary = "Lift the reservation of a tenant's dedicated groups",
      description = "Its shards stay where they are. Other tenants can then get shards there.")
  record ShareGroups(@Schema(example = "default") String tenant)
      implements AdminRequest<TenantInfo> {}

  @RequiredPermission(Permission.TENANT_MANAGE)
  @AdminRoute(
      value = "POST /admin/v1/tenants/{tenant}:reserve-groups",
      summary = "Reserve the groups that have a tenant's shards",
      description =
          "Other tenants get no further shards there. Their current shards stay until you move them.")
  record ReserveGroups(@Schema(example = "default") String tenant)
      implements AdminRequest<TenantInfo> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/groups/{group}:remove",
      summary = "Move all shards out of a group, and remove it",
      description = "The nodes delete its replicas, and its id is not used again.")
  record RemoveGroup(
      @Schema(example = "g1") String group,
      @Schema("The group that gets the shards; absent: one is chosen for each tenant")
          @Nullable String to,
      @Schema(value = MemberRequests.DRY_RUN, example = "true") boolean dryRun,
      @JobPriority @Nullable String priority,
      @Schema(MemberRequests.PLAN_ID) @Nullable String planId)
      implements AdminRequest<MovePlan> {}

  /** What a job will move. */
  record MovePlan(
      @Schema("The first 100 moves, in their order") List<PlannedShards> moves,
      int totalMoves,
      @Schema("An estimate of the keys and values that are copied") long copyBytes,
      List<String> warnings,
      @Schema("null for a dry run, and if the shards are already there") @Nullable JobInfo job,
      @Schema("Pass it as `plan_id` to run exactly this plan or nothing")
          @Nullable String planId) {}

  /** Shards that are handed over together. */
  record PlannedShards(
      String tenant, int firstShard, int lastShard, String from, String to, long sizeBytes) {}
}
