package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests for the zones in which the leaders of all groups should be. */
public interface ZoneRequests {
  @AdminRoute(
      value = "GET /admin/v1/leader-zones",
      summary = "Show the zones in which leaders should be, and where they are")
  record GetLeaderZones() implements AdminRequest<LeaderZones> {}

  /** The preferred and the actual zones of the leaders. */
  record LeaderZones(
      @Schema("The best first; empty: leaders are spread over all nodes") List<String> zones,
      @Schema("Every zone that has a node") List<ZoneInfo> placement,
      @Schema("For `If-Match` in a change of the zones") @Nullable String etag)
      implements Tagged {}

  /** One zone. */
  record ZoneInfo(
      String zone,
      List<String> nodes,
      @Schema("The groups that its nodes lead") List<String> leads) {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "PUT /admin/v1/leader-zones",
      summary = "Set the zones in which leaders should be",
      description =
          "Each leader, also that of `meta`, moves to the first of these zones with a voter that has caught up. Replicas do not move.",
      status = 204)
  record SetLeaderZones(
      @Schema(value = "Zones of nodes, the best first; empty: no preference", example = "a")
          List<String> zones,
      @Schema(value = Schema.IF_MATCH, maxLength = 1_024) @Nullable String ifMatch)
      implements AdminRequest<Void> {
    /** Creates an unconditional request. */
    public SetLeaderZones(List<String> zones) {
      this(zones, null);
    }
  }
}
