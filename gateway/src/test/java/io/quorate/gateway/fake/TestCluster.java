package io.quorate.gateway.fake;

import io.quorate.gateway.admin.health.ClusterView;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MemberStatus;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.health.ClusterObservation;
import io.quorate.model.health.ClusterObservation.NodeAnswer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The catalog and the nodes' statuses of a healthy cluster, to which a test does one thing. The
 * nodes n1, n2 and so on lead the groups meta, g1 and so on in turn.
 */
public final class TestCluster {
  public static final String ID = "c-1";
  public static final long NOW_MS = 1_000_000;
  public static final TenantRecord TENANT =
      TenantRecord.newBuilder()
          .setTenantId(2)
          .setName("default")
          .setShards(16)
          .setCreatedAtMs(1_000)
          .build();

  public final Map<String, NodeStatus.Builder> nodes = new LinkedHashMap<>();
  public final List<String> groups = new ArrayList<>(List.of("meta"));

  public long roundTripMs;
  private final Map<String, String> zones;
  private final Map<String, List<String>> members = new LinkedHashMap<>();
  private final Map<String, String> leaders = new ConcurrentHashMap<>();
  private final Map<String, NodeStatus.Builder> created = new LinkedHashMap<>();

  public TestCluster(int size) {
    this(size, Map.of());
  }

  public TestCluster(int size, Map<String, String> zones) {
    this(size, zones, 1, size);
  }

  /** A cluster whose groups have so many replicas each, on consecutive nodes. */
  public TestCluster(int size, int dataGroups, int replicas) {
    this(size, Map.of(), dataGroups, replicas);
  }

  private TestCluster(int size, Map<String, String> zones, int dataGroups, int replicas) {
    this.zones = zones;
    for (int i = 1; i <= size; i++) {
      String id = "n" + i;
      nodes.put(
          id,
          NodeStatus.newBuilder()
              .setNodeId(id)
              .setAddress("127.0.0.1:710" + i)
              .setVersion("0.1.0")
              .setUptimeMs(5_000)
              .setClusterId(ID)
              .setDiskFreeBytes(60)
              .setDiskTotalBytes(100));
    }
    created.putAll(nodes);
    IntStream.rangeClosed(1, dataGroups).forEach(i -> groups.add("g" + i));
    for (int i = 0; i < groups.size(); i++) {
      String group = groups.get(i);
      members.put(
          group,
          IntStream.range(i, i + replicas).mapToObj(n -> "n" + (1 + n % size)).sorted().toList());
      members.get(group).forEach(id -> nodes.get(id).addReplicas(replica(group)));
      lead(group, "n" + (1 + i % size));
    }
  }

  private static ReplicaStatus.Builder replica(String group) {
    return ReplicaStatus.newBuilder()
        .setGroupId(group)
        .setTerm(2)
        .setCommittedIndex(100)
        .setAppliedIndex(100)
        .setLogFirstIndex(1)
        .setLogLastIndex(100)
        .setRevision(90)
        .setKeys(5)
        .setChecksum(0xabcL);
  }

  /** The leader's node id; empty if nobody leads. */
  public String leaderOf(String group) {
    return leaders.getOrDefault(group, "");
  }

  /** Makes a node the leader, in the same term. With an empty node id, nobody leads. */
  public synchronized void lead(String group, String leader) {
    leaders.put(group, leader);
    replicas(group, replica -> replica.setLeaderId(leader).setRole("follower").clearMembers());
    if (!leader.isEmpty()) {
      ReplicaStatus.Builder replica = replicaOn(created.get(leader), group).setRole("leader");
      for (String member : members.get(group)) {
        replica.addMembers(
            MemberStatus.newBuilder()
                .setNodeId(member)
                .setMatchIndex(replica.getLogLastIndex())
                .setNextIndex(replica.getLogLastIndex() + 1)
                .setAlive(true));
      }
    }
  }

  /** Changes all replicas of a group. */
  public synchronized void replicas(String group, Consumer<ReplicaStatus.Builder> change) {
    members.get(group).forEach(id -> change.accept(replicaOn(created.get(id), group)));
  }

  private static ReplicaStatus.Builder replicaOn(NodeStatus.Builder node, String group) {
    return node.getReplicasBuilderList().stream()
        .filter(replica -> replica.getGroupId().equals(group))
        .findFirst()
        .orElseThrow();
  }

  synchronized NodeStatus status(String id) {
    return nodes.get(id).build();
  }

  public TestCluster silence(String... ids) {
    for (String id : ids) {
      nodes.put(id, null);
    }
    return this;
  }

  public synchronized TestCluster node(String id, Consumer<NodeStatus.Builder> change) {
    change.accept(nodes.get(id));
    return this;
  }

  public TestCluster replica(String group, String id, Consumer<ReplicaStatus.Builder> change) {
    return node(id, node -> change.accept(replicaOn(node, group)));
  }

  /** What the leader says of a member. */
  public TestCluster member(
      String group, String leader, int index, Consumer<MemberStatus.Builder> change) {
    return replica(group, leader, replica -> change.accept(replica.getMembersBuilder(index)));
  }

  public CatalogView catalog() {
    CatalogView.Builder catalog =
        CatalogView.newBuilder()
            .setEpoch(3)
            .setCluster(ClusterRecord.newBuilder().setClusterId(ID).setName("test"))
            .addTenants(TENANT)
            .addRoutes(ShardRangeRecord.newBuilder().setTenantId(2).setGroupId("g1"));
    for (String id : nodes.keySet()) {
      catalog.addNodes(
          NodeRecord.newBuilder()
              .setNodeId(id)
              .setAddress("host:" + id)
              .setZone(zones.getOrDefault(id, "")));
    }
    for (String group : groups) {
      catalog.addGroups(record(group));
    }
    return catalog.build();
  }

  /** The catalog agrees with the leader about the members. */
  private GroupRecord record(String group) {
    GroupRecord.Builder record = GroupRecord.newBuilder().setGroupId(group);
    created.get(leaderOf(group)).getReplicasList().stream()
        .filter(replica -> replica.getGroupId().equals(group))
        .flatMap(replica -> replica.getMembersList().stream())
        .forEach(member -> {
          record.addReplicas(member.getNodeId());
          if (member.getLearner()) {
            record.addLearners(member.getNodeId());
          }
        });
    return (record.getReplicasCount() == 0 ? record.addAllReplicas(members.get(group)) : record)
        .build();
  }

  /** The view with a catalog that a test has changed. */
  public ClusterView view(Consumer<CatalogView.Builder> change) {
    ClusterObservation seen = observe();
    CatalogView.Builder catalog = seen.catalog().toBuilder();
    change.accept(catalog);
    return ClusterView.assess(new ClusterObservation(seen.at(), catalog.build(), seen.nodes()));
  }

  public ClusterObservation observe() {
    Map<String, NodeAnswer> answers = new LinkedHashMap<>();
    nodes.forEach((id, status) ->
        answers.put(
            id,
            status == null
                ? new NodeAnswer.Silent("no response within 700 ms")
                : new NodeAnswer.Answered(status.build(), NOW_MS, roundTripMs)));
    return new ClusterObservation(Instant.EPOCH, catalog(), answers);
  }

  public ClusterView view() {
    return ClusterView.assess(observe());
  }
}
