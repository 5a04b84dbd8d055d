package io.quorate.gateway.admin.tenant;

import io.quorate.client.admin.RetainedHistory;
import io.quorate.gateway.admin.action.NodeFanOut;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.MeasureHistoryRequest;
import io.quorate.internal.v1.MeasureHistoryResponse;
import io.quorate.internal.v1.MeasureHistoryResponse.GroupHistory;
import io.quorate.internal.v1.TenantWork;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Has the leaders of a tenant's groups measure its history and its work. One per event loop. */
public record HistoryProbe(NodeClient nodes) {
  /**
   * What the leaders have reported.
   *
   * @param history the sum over all groups; empty unless every leader replies in time
   * @param work by group
   */
  record Measured(Optional<RetainedHistory> history, Map<String, TenantWork> work) {}

  Future<Measured> measure(TenantDirectory tenants, int tenantId) {
    CatalogView catalog = tenants.view();
    List<String> groups = tenants.groups(tenantId);
    List<String> members =
        catalog.getGroupsList().stream()
            .filter(group -> groups.contains(group.getGroupId()))
            .flatMap(group -> group.getReplicasList().stream())
            .distinct()
            .toList();
    MeasureHistoryRequest request =
        MeasureHistoryRequest.newBuilder().setTenantId(tenantId).addAllGroupIds(groups).build();
    return NodeFanOut.askUntil(
            members,
            nodes,
            Methods.NODE_MEASURE_HISTORY,
            node -> request,
            replies -> sum(groups, replies).isPresent())
        .map(replies -> new Measured(sum(groups, replies.values()), work(replies.values())));
  }

  private static Map<String, TenantWork> work(Collection<MeasureHistoryResponse> replies) {
    Map<String, TenantWork> byGroup = new TreeMap<>();
    replies.forEach(reply -> byGroup.putAll(reply.getWorkMap()));
    return byGroup;
  }

  private static Optional<RetainedHistory> sum(
      List<String> groups, Collection<MeasureHistoryResponse> replies) {
    // During an election, two nodes may reply for one group.
    Map<String, GroupHistory> byGroup = new HashMap<>();
    replies.forEach(reply -> byGroup.putAll(reply.getGroupsMap()));
    if (!byGroup.keySet().containsAll(groups)) {
      return Optional.empty();
    }
    long bytes = byGroup.values().stream().mapToLong(GroupHistory::getBytes).sum();
    long sinceMs = byGroup.values().stream().mapToLong(GroupHistory::getStartMs).max().orElse(0);
    return Optional.of(new RetainedHistory(bytes, sinceMs == 0 ? null : Timestamps.of(sinceMs)));
  }
}
