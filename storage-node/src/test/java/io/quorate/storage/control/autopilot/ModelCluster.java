package io.quorate.storage.control.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedNode;
import io.quorate.internal.v1.SaveAutopilotRequest;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.storage.platform.config.SharedSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A cluster in which the autopilot's relocations succeed at once. It checks each relocation by
 * rules of its own.
 */
final class ModelCluster {
  static final long MINUTE_MS = 60_000;
  static final long GIB = 1L << 30;
  static final GroupCapacity CAPACITY = new GroupCapacity(512 << 20, 10_000);
  static final Map<String, Long> SETTINGS =
      Map.of(
          SharedSettings.REPLACE_AFTER,
          15 * MINUTE_MS,
          SharedSettings.BALANCE_AFTER,
          5 * MINUTE_MS,
          SharedSettings.GROUP_BYTES,
          CAPACITY.bytes(),
          SharedSettings.GROUP_OPERATIONS,
          CAPACITY.operationsPerSecond());

  final ClusterRecord.Builder record = ClusterRecord.newBuilder();
  final Map<String, NodeRecord.Builder> nodes = new LinkedHashMap<>();
  final Map<String, GroupRecord.Builder> groups = new LinkedHashMap<>();
  final Map<String, Long> sizes = new HashMap<>();
  final Map<String, Long> loads = new HashMap<>();
  final Map<String, Long> disks = new HashMap<>();

  /** By group, the loads of tenants with one shard each. They add to the group's load. */
  final Map<String, List<Long>> tenantLoads = new LinkedHashMap<>();

  final List<JobRecord> jobs = new ArrayList<>();
  final Set<String> down = new HashSet<>();

  /** Nodes that only the controller can't reach. */
  final Set<String> unreachable = new HashSet<>();

  /** Replicas, such as g1@n2, that have stopped on a node that replies. */
  final Set<String> failed = new HashSet<>();

  final Set<String> diverged = new HashSet<>();

  /** By node, how often its process has restarted. */
  final Map<String, Long> restarts = new HashMap<>();

  String reason = "";
  int saves;
  long nowMs = MINUTE_MS;
  private ObservationHistory history = new ObservationHistory();

  /** The new leader of {@code meta} knows only the catalog. */
  void elect() {
    history = new ObservationHistory();
  }

  void failDisk(String nodeId) {
    groups.keySet().forEach(groupId -> failed.add(groupId + "@" + nodeId));
  }

  private boolean runs(String groupId, String nodeId) {
    String replica = groupId + "@" + nodeId;
    return !down.contains(nodeId) && !failed.contains(replica) && !diverged.contains(replica);
  }

  String addNode(String zone) {
    String id = "n" + (nodes.size() + 1);
    nodes.put(id, NodeRecord.newBuilder().setNodeId(id).setZone(zone));
    return id;
  }

  void addGroup(long bytes, List<String> voters) {
    String id = "g" + (groups.size() + 1);
    groups.put(id, GroupRecord.newBuilder().setGroupId(id).addAllReplicas(voters));
    sizes.put(id, bytes);
  }

  Map<String, Long> bytesByNode() {
    Map<String, Long> bytes = new HashMap<>();
    nodes.keySet().forEach(id -> bytes.put(id, 0L));
    groups.forEach((id, group) ->
        group.getReplicasList().forEach(node -> bytes.merge(node, sizes.get(id), Long::sum)));
    return bytes;
  }

  CatalogView view() {
    CatalogView.Builder view = CatalogView.newBuilder().setCluster(record).addAllJobs(jobs);
    nodes.values().forEach(view::addNodes);
    groups.values().forEach(view::addGroups);
    tenantLoads.forEach((groupId, shares) -> {
      for (int i = 0; i < shares.size(); i++) {
        int id = tenantId(groupId, i);
        view.addTenantsBuilder().setTenantId(id).setName("t" + id).setShards(1);
        view.addRoutesBuilder().setTenantId(id).setGroupId(groupId);
      }
    });
    return view.build();
  }

  private static int tenantId(String groupId, int index) {
    return 100 * Integer.parseInt(groupId.substring(1)) + index;
  }

  ObservedCluster observe() {
    ObservedCluster.Builder seen =
        ObservedCluster.newBuilder().setAtMs(nowMs).putAllAutopilotSettings(SETTINGS);
    Map<String, ObservedNode.Builder> replies = new HashMap<>();
    bytesByNode()
        .forEach((id, bytes) -> {
          long disk = disks.getOrDefault(id, 10_000 * GIB);
          if (!down.contains(id) && !unreachable.contains(id)) {
            replies.put(
                id,
                ObservedNode.newBuilder()
                    .setStartedAtMs(1 + restarts.getOrDefault(id, 0L))
                    .setDiskTotalBytes(disk)
                    .setDiskFreeBytes(disk - 3 * bytes));
          }
        });
    groups.forEach((id, group) -> {
      boolean hasQuorum = spareVoters(id, group.getReplicasList()) >= 0;
      // The groups differ in load.
      ObservedGroup.Builder one =
          ObservedGroup.newBuilder()
              .setWithoutQuorum(!hasQuorum)
              .setDataBytes(sizes.get(id))
              .setSizeBytes(sizes.get(id))
              .setLoad(loads.getOrDefault(id, 0L))
              .setLogLastIndex(nowMs * (id.hashCode() % 5));
      for (long load : tenantLoads.getOrDefault(id, List.of())) {
        int tenantId = tenantId(id, one.getTenantsCount());
        one.setLoad(one.getLoad() + load).addTenantsBuilder().setTenantId(tenantId).setLoad(load);
      }
      for (String node : group.getReplicasList()) {
        boolean isHeard = hasQuorum && runs(id, node);
        if (replies.containsKey(node) && runs(id, node)) {
          replies.get(node).addRunningGroups(id);
        } else if (replies.containsKey(node) && diverged.contains(id + "@" + node)) {
          replies.get(node).addDivergedGroups(id);
        }
        one.addMembersBuilder()
            .setNodeId(node)
            .setHeard(isHeard)
            .setCaughtUp(isHeard && !unreachable.contains(node));
      }
      seen.putGroups(id, one.build());
    });
    replies.forEach((id, node) -> seen.addReachableNodes(id).putNodes(id, node.build()));
    return seen.build();
  }

  /** Lets half a minute pass, and decides. */
  Optional<CatalogChange> decide() {
    nowMs += MINUTE_MS / 2;
    CatalogView view = view();
    history.noteJobs(view, nowMs);
    ObservedCluster observed = history.add(view, observe(), nowMs);
    Autopilot.Verdict verdict = Autopilot.of(observed).next(view, observed);
    reason = verdict.reason();
    if (verdict.change().isEmpty()) {
      history.unsaved(view).ifPresent(this::save);
    }
    return verdict.change();
  }

  /** As {@link #observe}, with the outages that the leader of {@code meta} has added up. */
  ObservedCluster observeWithOutages() {
    return history.add(view(), observe(), nowMs);
  }

  private void save(SaveAutopilotRequest request) {
    saves++;
    record
        .putAllAutopilotSettings(request.getSettingsMap())
        .setOverloadedNodes(request.getOverloadedNodes());
    request.getOutagesMap().forEach((id, outages) -> nodes.get(id).setOutages(outages));
  }

  /** Decides once, makes the relocations, and returns their number. */
  int step() {
    ChangeMembersRequest job =
        decide().orElse(CatalogChange.getDefaultInstance()).getChangeMembers();
    job.getStepsList().forEach(this::apply);
    if (!job.getFailedNode().isEmpty()) {
      nodes.get(job.getFailedNode()).setAvoidedAtMs(nowMs);
    }
    return job.getStepsCount();
  }

  /**
   * Runs until nothing has been relocated for so many minutes, and returns the number of
   * relocations.
   */
  int settle(int quietMinutes) {
    int relocations = 0;
    for (long lastMs = nowMs; nowMs - lastMs < quietMinutes * MINUTE_MS; ) {
      int relocated = step();
      relocations += relocated;
      lastMs = relocated > 0 ? nowMs : lastMs;
      assertThat(relocations)
          .as("relocations without an end")
          .isLessThanOrEqualTo(5 * groups.size());
    }
    return relocations;
  }

  private void apply(WantedMembers step) {
    GroupRecord.Builder group = groups.get(step.getGroupId());
    List<String> before = List.copyOf(group.getReplicasList());
    List<String> after = step.getVotersList();
    assertThat(step.getSurvivor()).isEmpty();
    assertThat(after).doesNotHaveDuplicates().hasSameSizeAs(before);
    assertThat(after.stream().filter(node -> !before.contains(node))).singleElement().isNotIn(down);
    assertThat(spareVoters(step.getGroupId(), before))
        .as(reason)
        .isBetween(0L, spareVoters(step.getGroupId(), after));
    assertThat(survivorsOfAZone(after)).as(reason).isGreaterThanOrEqualTo(survivorsOfAZone(before));
    group.clearReplicas().addAllReplicas(after);
  }

  private long spareVoters(String groupId, List<String> voters) {
    return voters.stream().filter(node -> runs(groupId, node)).count() - (voters.size() / 2 + 1);
  }

  /** The running voters that remain if the worst zone fails. */
  long survivorsOfAZone(List<String> voters) {
    List<String> zones =
        voters.stream()
            .filter(node -> !down.contains(node))
            .map(node -> nodes.get(node).getZone())
            .toList();
    return zones.size()
        - (long)
            zones.stream().mapToInt(zone -> Collections.frequency(zones, zone)).max().orElse(0);
  }
}
