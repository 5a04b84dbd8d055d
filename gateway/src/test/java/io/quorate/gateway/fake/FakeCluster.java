package io.quorate.gateway.fake;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.testreport.ReservedPort;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Storage nodes with shared groups in memory: what the edge sees of a cluster, without Raft. */
public final class FakeCluster implements AutoCloseable {
  public static final String SECRET = "a-secret-of-the-cluster";
  public static final int TENANT = 2;
  public static final int OTHER_TENANT = 3;

  private final Vertx vertx;
  private final FakeNodes services;
  private final List<FakeNode> nodes = new ArrayList<>();
  private final Map<String, FakeGroup> groups = new LinkedHashMap<>();
  private volatile CatalogView view;

  /** Serves a cluster on ports, with a catalog that the caller completes. */
  public FakeCluster(Vertx vertx, TestCluster state, Consumer<CatalogView.Builder> catalog) {
    this.vertx = vertx;
    this.services = new FakeNodes(state);
    CatalogView.Builder first = state.catalog().toBuilder().setRevision(1).clearRoutes();
    for (NodeRecord.Builder record : first.getNodesBuilderList()) {
      FakeNode node = new FakeNode(record.getNodeId(), this, vertx);
      node.start(ReservedPort.next());
      nodes.add(node);
      record.setAddress("127.0.0.1:" + node.port());
    }
    state.groups.stream().skip(1).forEach(id -> groups.put(id, new FakeGroup()));
    catalog.accept(first);
    view = first.build();
    view.getRoutesList()
        .forEach(route ->
            group(route.getGroupId())
                .own(route.getTenantId(), route.getFirstShard(), route.getEpoch()));
  }

  /** Groups g1..gN, led by the nodes in turn; each tenant's shards spread over the groups. */
  public static FakeCluster start(
      Vertx vertx, int nodeCount, int groupCount, int shards, SigningKeyRecord... keys) {
    TestCluster state = new TestCluster(nodeCount, groupCount, nodeCount);
    for (int i = 0; i < groupCount; i++) {
      state.lead("g" + (1 + i), "n" + (1 + i % nodeCount));
    }
    return new FakeCluster(
        vertx,
        state,
        view -> {
          view.setEpoch(1).addAllSigningKeys(List.of(keys)).clearTenants();
          for (int tenant : new int[] {TENANT, OTHER_TENANT}) {
            view.addTenantsBuilder().setTenantId(tenant).setName("t" + tenant).setShards(shards);
            for (int shard = 0; shard < shards; shard++) {
              view.addRoutes(route(tenant, shard, "g" + (1 + shard % groupCount), 1));
            }
          }
        });
  }

  /** What the nodes serve besides frames and the catalog's stream. */
  public FakeNodes services() {
    return services;
  }

  public CatalogView view() {
    return view;
  }

  public FakeGroup group(String groupId) {
    return groups.get(groupId);
  }

  public List<FakeNode> nodes() {
    return nodes;
  }

  public FakeNode node(String nodeId) {
    return nodes.stream().filter(node -> node.id().equals(nodeId)).findFirst().orElseThrow();
  }

  public String leaderOf(String groupId) {
    return services.cluster.leaderOf(groupId);
  }

  /** An empty node id: nobody leads. */
  public void lead(String groupId, String nodeId) {
    services.cluster.lead(groupId, nodeId);
  }

  /** Publishes a catalog in which all nodes have this level. */
  public void raiseTo(FormatLevel level) {
    view =
        view.toBuilder()
            .setRevision(view.getRevision() + 1)
            .setCluster(view.getCluster().toBuilder().setFormatLevel(level.number()))
            .build();
    nodes.forEach(node -> node.publish(view));
  }

  /** Moves a shard, and tells the watchers unless they shall find out themselves. */
  public void move(int tenantId, int shard, String from, String to, boolean publish) {
    long epoch = view.getEpoch() + 1;
    group(from).moveTo(group(to), tenantId, shard, epoch);
    CatalogView.Builder next = view.toBuilder().setRevision(view.getRevision() + 1).setEpoch(epoch);
    for (int i = 0; i < next.getRoutesCount(); i++) {
      ShardRangeRecord route = next.getRoutes(i);
      if (route.getTenantId() == tenantId && route.getFirstShard() == shard) {
        next.setRoutes(
            i,
            route(tenantId, shard, to, epoch).toBuilder()
                .addHandovers(
                    Handover.newBuilder()
                        .setEpoch(epoch)
                        .setTarget(to)
                        .setTargetRevision(group(to).revision())));
      }
    }
    view = next.build();
    if (publish) {
      nodes.forEach(node -> node.publish(view));
    }
  }

  @Override
  public void close() {
    nodes.forEach(FakeNode::kill);
  }

  public Vertx vertx() {
    return vertx;
  }

  private static ShardRangeRecord route(int tenantId, int shard, String group, long epoch) {
    return ShardRangeRecord.newBuilder()
        .setTenantId(tenantId)
        .setFirstShard(shard)
        .setLastShard(shard)
        .setGroupId(group)
        .setEpoch(epoch)
        .build();
  }
}
