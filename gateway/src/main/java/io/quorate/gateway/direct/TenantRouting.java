package io.quorate.gateway.direct;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Set;
import java.util.TreeSet;

/** A tenant's view of the routing table: only the placement of its own shards. Pure. */
final class TenantRouting {
  private TenantRouting() {}

  /**
   * Extracts a tenant's routes from a catalog.
   *
   * @throws QuorateException UNAVAILABLE for a tenant that this catalog does not have (yet)
   */
  static JsonObject of(TenantDirectory tenants, int tenantId) {
    CatalogView view = tenants.view();
    TenantRecord tenant =
        tenants
            .find(tenantId)
            .filter(known -> known.getShards() > 0)
            .orElseThrow(() ->
                ErrorCode.UNAVAILABLE.error(
                    "the routing table has no entry for this tenant; retry in a few seconds"));
    JsonArray ranges = new JsonArray();
    Set<String> groupIds = new TreeSet<>();
    for (ShardRangeRecord range : tenants.routes(tenantId)) {
      groupIds.add(range.getGroupId());
      ranges.add(
          new JsonObject()
              .put("first_shard", range.getFirstShard())
              .put("last_shard", range.getLastShard())
              .put("group_id", range.getGroupId()));
    }
    JsonArray groups = new JsonArray();
    Set<String> nodeIds = new TreeSet<>();
    for (GroupRecord group : view.getGroupsList()) {
      if (groupIds.contains(group.getGroupId())) {
        nodeIds.addAll(group.getReplicasList());
        groups.add(
            new JsonObject()
                .put("group_id", group.getGroupId())
                .put("replicas", new JsonArray(group.getReplicasList())));
      }
    }
    return new JsonObject()
        .put("direct", true)
        .put("epoch", view.getEpoch())
        .put("shards", tenant.getShards())
        .put("ranges", ranges)
        .put("groups", groups)
        .put("nodes", nodes(view, nodeIds));
  }

  private static JsonArray nodes(CatalogView view, Set<String> nodeIds) {
    JsonArray nodes = new JsonArray();
    for (NodeRecord node : view.getNodesList()) {
      if (nodeIds.contains(node.getNodeId())) {
        nodes.add(
            new JsonObject().put("node_id", node.getNodeId()).put("address", node.getAddress()));
      }
    }
    return nodes;
  }
}
