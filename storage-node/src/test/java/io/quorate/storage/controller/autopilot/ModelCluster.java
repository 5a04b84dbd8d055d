package io.quorate.storage.controller.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedNode;
import io.quorate.internal.v1.WantedMembers;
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
 * A cluster in which the autopilot's moves succeed at once. It checks each move by rules of its
 * own.
 */
final class ModelCluster {
  static final long MINUTE_MS = 60_000;
  static final long GIB = 1L << 30;
  static final GroupCapacity CAPACITY = new GroupCapacity(512 << 20, 10_000);
  private static final Autopilot AUTOPILOT = new Autopilot(15 * MINUTE_MS, 5 * MINUTE_MS, CAPACITY);

  final Map<String, NodeRecord.Builder> nodes = new LinkedHashMap<>();
  final Map<String, GroupRecord.Builder> groups = new LinkedHashMap<>();
  final Map<String, Long> sizes = new HashMap<>();
  final Map<String, Long> disks = new HashMap<>();
  final List<JobRecord> jobs = new ArrayList<>();
  final Set<String> down = new HashSet<>();

  /** Nodes that only the controller can't reach. */
  final Set<String> unreachable = new HashSet<>();

  ObservationHistory history = new ObservationHistory();
  String reason = "";
  private long nowMs;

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
    groups.forEach(
        (id, group) ->
            group.getReplicasList().forEach(node -> bytes.merge(node, sizes.get(id), Long::sum)));
    return bytes;
  }

  CatalogView view() {
    CatalogView.Builder view = CatalogView.newBuilder().addAllJobs(jobs);
    nodes.values().forEach(view::addNodes);
    groups.values().forEach(view::addGroups);
    return view.build();
  }

  ObservedCluster observe() {
    ObservedCluster.Builder seen = ObservedCluster.newBuilder();
    bytesByNode()
        .forEach(
            (id, bytes) -> {
              long disk = disks.getOrDefault(id, 10_000 * GIB);
              if (!down.contains(id) && !unreachable.contains(id)) {
                seen.addReachableNodes(id)
                    .putNodes(
                        id,
                        ObservedNode.newBuilder()
                            .setDiskTotalBytes(disk)
                            .setDiskFreeBytes(disk - 3 * bytes)
                            .build());
              }
            });
    groups.forEach(
        (id, group) -> {
          boolean hasQuorum = spareVoters(group.getReplicasList()) >= 0;
          // The groups differ in load.
          ObservedGroup.Builder one =
              ObservedGroup.newBuilder()
                  .setWithoutQuorum(!hasQuorum)
                  .setDataBytes(sizes.get(id))
                  .setSizeBytes(sizes.get(id))
                  .setLogLastIndex(nowMs * (id.hashCode() % 5));
          for (String node : group.getReplicasList()) {
            boolean isHeard = hasQuorum && !down.contains(node);
            one.addMembersBuilder()
                .setNodeId(node)
                .setHeard(isHeard)
                .setCaughtUp(isHeard && !unreachable.contains(node));
          }
          seen.putGroups(id, one.build());
        });
    return seen.build();
  }

  /** Lets half a minute pass, and decides. */
  Optional<CatalogChange> decide() {
    nowMs += MINUTE_MS / 2;
    CatalogView view = view();
    history.noteJobs(view, nowMs);
    Autopilot.Verdict verdict = AUTOPILOT.next(view, history.add(view, observe(), nowMs));
    reason = verdict.reason();
    return verdict.change();
  }

  /** Runs until nothing has moved for so many minutes, and returns the number of moves. */
  int settle(int quietMinutes) {
    int moves = 0;
    for (long lastMs = nowMs; nowMs - lastMs < quietMinutes * MINUTE_MS; ) {
      for (WantedMembers step :
          decide().orElse(CatalogChange.getDefaultInstance()).getChangeMembers().getStepsList()) {
        apply(step);
        lastMs = nowMs;
        assertThat(++moves).as("moves without an end").isLessThanOrEqualTo(5 * groups.size());
      }
    }
    return moves;
  }

  private void apply(WantedMembers step) {
    GroupRecord.Builder group = groups.get(step.getGroupId());
    List<String> before = List.copyOf(group.getReplicasList());
    List<String> after = step.getVotersList();
    assertThat(step.getSurvivor()).isEmpty();
    assertThat(after).doesNotHaveDuplicates().hasSameSizeAs(before);
    assertThat(after.stream().filter(node -> !before.contains(node))).singleElement().isNotIn(down);
    assertThat(spareVoters(before)).as(reason).isBetween(0L, spareVoters(after));
    assertThat(survivorsOfAZone(after)).as(reason).isGreaterThanOrEqualTo(survivorsOfAZone(before));
    group.clearReplicas().addAllReplicas(after);
  }

  private long spareVoters(List<String> voters) {
    return voters.stream().filter(node -> !down.contains(node)).count() - (voters.size() / 2 + 1);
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
