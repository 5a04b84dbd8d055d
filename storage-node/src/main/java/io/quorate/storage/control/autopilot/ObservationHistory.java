package io.quorate.storage.control.autopilot;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeOutages;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedMember;
import io.quorate.internal.v1.ObservedNode;
import io.quorate.internal.v1.SaveAutopilotRequest;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Use;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Adds to an observation what only a series of them shows: outages, stability and load. A new
 * leader continues with the outages and the {@link LoadDemand} that the catalog has, and measures
 * stability and load again. A pause of this process counts as no time. Not thread-safe.
 */
public final class ObservationHistory {
  private static final long MAX_GAP_MS = 30_000;
  private static final double LOAD_WINDOW_MS = 60_000;

  /** Keeps a transaction small. The other nodes follow after the next observation. */
  private static final int NODES_PER_SAVE = 100;

  private Map<String, NodeOutages> outages = Map.of();

  /** By node that is heard, when its process started; 0 if that is not known. */
  private Map<String, Long> starts = Map.of();

  /** By group. Rounding it in each round would lose a small load. */
  private Map<String, Double> entriesPerSecond = Map.of();

  private List<Long> moveJobs = List.of();
  private ObservedCluster last = ObservedCluster.getDefaultInstance();
  private LoadDemand demand = LoadDemand.NONE;
  private long lastAtMs;
  private long stableSinceMs;
  private long shardsStableSinceMs;

  /**
   * Restarts the time of stability while an operator changes members, or a change is being
   * cancelled. A move of shards only delays the next such move, when it begins and when it ends.
   */
  public void noteJobs(CatalogView view, long nowMs) {
    if (view.getJobsList().stream()
        .filter(job -> job.getAutopilotReason().isEmpty() || job.getCancelledAtMs() > 0)
        .anyMatch(job -> Autopilot.isChangingMembers(job, last))) {
      stableSinceMs = nowMs;
    }
    List<Long> moving =
        Claims.of(view).holders(Use.MOVE, Use.GROUP_REMOVAL).stream()
            .map(JobRecord::getJobId)
            .toList();
    if (!moving.equals(moveJobs)) {
      moveJobs = moving;
      shardsStableSinceMs = nowMs;
    }
  }

  /** Completes the next observation. The time is monotonic. */
  public ObservedCluster add(CatalogView view, ObservedCluster seen, long nowMs) {
    if (outages.isEmpty()) {
      demand = new LoadDemand(view.getCluster().getOverloadedNodes(), 0);
    }
    boolean continues = !outages.isEmpty() && nowMs - lastAtMs <= MAX_GAP_MS;
    long elapsedMs = continues ? nowMs - lastAtMs : 0;
    ObservedCluster.Builder next = seen.toBuilder();
    boolean haveNodesChanged = addNodes(view, seen, elapsedMs, next);
    if (haveNodesChanged || !continues) {
      stableSinceMs = nowMs;
    }
    addGroups(view, seen, elapsedMs, next);
    lastAtMs = nowMs;
    next.setStableMs(nowMs - stableSinceMs)
        .setShardsStableMs(nowMs - Math.max(stableSinceMs, shardsStableSinceMs));
    demand = demand.next(view, next.build(), elapsedMs);
    last = next.setOverloadedNodes(demand.overloadedNodes()).build();
    return last;
  }

  /** What the catalog lacks of the last observation, and the next leader would need. */
  public Optional<SaveAutopilotRequest> unsaved(CatalogView view) {
    // A leader of an earlier version would leave saved outages behind, without expiring them.
    if (outages.isEmpty() || !FormatLevel.MOVE_CONTINUITY.isActiveIn(view)) {
      return Optional.empty();
    }
    OutageRules rules = new OutageRules(Autopilot.of(last).replaceAfterMs());
    SaveAutopilotRequest.Builder save =
        SaveAutopilotRequest.newBuilder().putAllSettings(last.getAutopilotSettingsMap());
    if (FormatLevel.FLEET.isActiveIn(view)) {
      save.setOverloadedNodes(demand.overloadedNodes());
    }
    for (NodeRecord node : view.getNodesList()) {
      NodeOutages current = outages.getOrDefault(node.getNodeId(), node.getOutages());
      if (save.getOutagesCount() < NODES_PER_SAVE
          && rules.needsSaving(node.getOutages(), current)) {
        save.putOutages(node.getNodeId(), current);
      }
    }
    return save.getOutagesCount() == 0
            && save.getOverloadedNodes() == view.getCluster().getOverloadedNodes()
            && save.getSettingsMap().equals(view.getCluster().getAutopilotSettingsMap())
        ? Optional.empty()
        : Optional.of(save.build());
  }

  /** Returns whether a node has started or stopped, other than one that keeps doing so. */
  private boolean addNodes(
      CatalogView view, ObservedCluster seen, long elapsedMs, ObservedCluster.Builder next) {
    OutageRules rules = new OutageRules(Autopilot.of(seen).replaceAfterMs());
    Set<String> heard = heard(seen);
    Map<String, Map<String, Boolean>> serving = serving(view, seen);
    Map<String, NodeOutages> nextOutages = new HashMap<>();
    Map<String, Long> nextStarts = new HashMap<>();
    boolean hasChanged = false;
    for (NodeRecord record : view.getNodesList()) {
      String nodeId = record.getNodeId();
      ObservedNode node = seen.getNodesOrDefault(nodeId, ObservedNode.getDefaultInstance());
      long lastStartMs = starts.getOrDefault(nodeId, 0L);
      // A busy node may miss a status request.
      long startMs = seen.containsNodes(nodeId) ? node.getStartedAtMs() : lastStartMs;
      OutageRules.Sample sample =
          new OutageRules.Sample(
              heard.contains(nodeId),
              lastStartMs != 0 && startMs != lastStartMs,
              serving.getOrDefault(nodeId, Map.of()),
              elapsedMs);
      NodeOutages now = rules.next(outages.getOrDefault(nodeId, record.getOutages()), sample);
      nextOutages.put(nodeId, now);
      if (sample.isHeard()) {
        nextStarts.put(nodeId, startMs);
      }
      hasChanged |=
          !OutageRules.isRestarting(now)
              && (sample.hasRestarted() || sample.isHeard() != starts.containsKey(nodeId));
      next.putNodes(nodeId, withOutages(node, now, sample));
    }
    outages = nextOutages;
    starts = nextStarts;
    return hasChanged;
  }

  private static ObservedNode withOutages(
      ObservedNode node, NodeOutages outages, OutageRules.Sample sample) {
    ObservedNode.Builder next = node.toBuilder().setRestarting(OutageRules.isRestarting(outages));
    if (outages.hasSilentMs()) {
      next.setSilentMs(outages.getSilentMs());
    }
    sample
        .serves()
        .forEach((groupId, serves) -> {
          if (!serves) {
            next.putDownMs(groupId, outages.getReplicasOrThrow(groupId).getDownMs());
          }
        });
    return next.build();
  }

  /** The nodes that reply to the controller, or to the leader of any group. */
  private static Set<String> heard(ObservedCluster seen) {
    Set<String> heard = new HashSet<>(seen.getReachableNodesList());
    seen.getRejectedNodesList().forEach(heard::remove);
    seen.getGroupsMap().values().stream()
        .flatMap(group -> group.getMembersList().stream())
        .filter(ObservedMember::getHeard)
        .forEach(member -> heard.add(member.getNodeId()));
    return heard;
  }

  /**
   * By node and group, whether a replica runs and its leader reaches it. If only the controller
   * can't reach a node, the leader's word counts. A diverged replica is left out and so has no
   * outage, because its replacement could hide a bug.
   */
  private static Map<String, Map<String, Boolean>> serving(CatalogView view, ObservedCluster seen) {
    Map<String, Map<String, Boolean>> serving = new HashMap<>();
    for (GroupRecord group : view.getGroupsList()) {
      String groupId = group.getGroupId();
      Map<String, ObservedMember> members =
          seen.getGroupsOrThrow(groupId).getMembersList().stream()
              .collect(Collectors.toMap(ObservedMember::getNodeId, member -> member));
      for (String nodeId : group.getReplicasList()) {
        ObservedMember member = members.getOrDefault(nodeId, ObservedMember.getDefaultInstance());
        ObservedNode node = seen.getNodesOrDefault(nodeId, ObservedNode.getDefaultInstance());
        boolean serves =
            seen.containsNodes(nodeId)
                ? node.getRunningGroupsList().contains(groupId) && !member.getCutOff()
                : member.getHeard();
        if (!node.getDivergedGroupsList().contains(groupId)) {
          serving.computeIfAbsent(nodeId, any -> new HashMap<>()).put(groupId, serves);
        }
      }
    }
    return serving;
  }

  private void addGroups(
      CatalogView view, ObservedCluster seen, long elapsedMs, ObservedCluster.Builder next) {
    Map<String, Double> averages = new HashMap<>();
    GroupCapacity capacity = Autopilot.of(seen).capacity();
    for (GroupRecord record : view.getGroupsList()) {
      String groupId = record.getGroupId();
      ObservedGroup group = seen.getGroupsOrThrow(groupId);
      ObservedGroup before = last.getGroupsOrDefault(groupId, group);
      boolean isStalled = record.hasChange() && group.getCopyProgress() == before.getCopyProgress();
      long entries =
          before.getWithoutQuorum() || elapsedMs == 0
              ? 0
              : Math.max(0, group.getLogLastIndex() - before.getLogLastIndex());
      double average =
          (entriesPerSecond.getOrDefault(groupId, 0.0) * LOAD_WINDOW_MS + entries * 1_000)
              / (LOAD_WINDOW_MS + elapsedMs);
      averages.put(groupId, average);
      next.putGroups(
          groupId,
          group.toBuilder()
              .setEntriesPerSecond(Math.round(average))
              .setStalledMs(isStalled ? before.getStalledMs() + elapsedMs : 0)
              .setOverloadedMs(
                  capacity.isRelieved(group)
                      ? 0
                      : before.getOverloadedMs() + (capacity.isOverloaded(group) ? elapsedMs : 0))
              .build());
    }
    entriesPerSecond = averages;
  }
}
