package io.quorate.storage.controller.autopilot;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedMember;
import io.quorate.internal.v1.ObservedNode;
import io.quorate.proto.catalog.Memberships;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Adds to an observation what only a series of them shows: silence, stability and load. All times
 * start again with a new leader, and after a pause of this process. Not thread-safe.
 */
public final class ObservationHistory {
  private static final long MAX_GAP_MS = 30_000;
  private static final long AVOIDED_MS = 3_600_000;
  private static final long HELD_MS = 7 * 86_400_000L;
  private static final double LOAD_WINDOW_MS = 60_000;

  private final Map<String, Long> silentSinceMs = new HashMap<>();
  private final Map<String, Long> cancelledAtMs = new HashMap<>();
  private ObservedCluster last = ObservedCluster.getDefaultInstance();
  private Map<String, Long> lastStarts = Map.of();
  private final Map<Integer, Long> heldSinceMs = new HashMap<>();
  private long lastAtMs;
  private long stableSinceMs;

  /**
   * Starts the time of stability again while an operator changes members, or has cancelled a
   * change.
   */
  public void noteJobs(CatalogView view, long nowMs) {
    noteMoves(view, nowMs);
    view.getJobsList().stream()
        .filter(job -> job.getCancelledAtMs() > 0 && !job.getAutopilotReason().isEmpty())
        .flatMap(job -> job.getChangingList().stream())
        .flatMap(id -> Memberships.group(view, id).stream())
        .flatMap(
            group ->
                group.getReplicasList().stream()
                    .filter(id -> !Memberships.all(group.getChange().getBefore()).contains(id)))
        .forEach(target -> cancelledAtMs.put(target, nowMs));
    cancelledAtMs.values().removeIf(atMs -> nowMs - atMs >= AVOIDED_MS);
    if (view.getJobsList().stream()
        .anyMatch(
            job ->
                job.getChangingCount() > 0
                    && (job.getAutopilotReason().isEmpty() || job.getCancelledAtMs() > 0))) {
      stableSinceMs = nowMs;
    }
  }

  /** Any move of shards starts the time of stability again, which limits their rate. */
  private void noteMoves(CatalogView view, long nowMs) {
    for (JobRecord job : view.getJobsList()) {
      if (job.hasMove()) {
        stableSinceMs = nowMs;
        if (job.getAutopilotReason().isEmpty() || !job.getResult().isEmpty()) {
          heldSinceMs.put(job.getMove().getCurrent().getTenantId(), nowMs);
        }
      }
    }
  }

  /** Completes the next observation. The time is monotonic. */
  public ObservedCluster add(CatalogView view, ObservedCluster seen, long nowMs) {
    if (nowMs - lastAtMs > MAX_GAP_MS) {
      silentSinceMs.clear();
      lastStarts = Map.of();
    }
    Set<String> heard = new HashSet<>(seen.getReachableNodesList());
    seen.getRejectedNodesList().forEach(heard::remove);
    seen.getGroupsMap().values().stream()
        .flatMap(group -> group.getMembersList().stream())
        .filter(ObservedMember::getHeard)
        .forEach(member -> heard.add(member.getNodeId()));
    ObservedCluster.Builder next = seen.toBuilder();
    Map<String, Long> starts = new HashMap<>();
    silentSinceMs.keySet().retainAll(Set.copyOf(Memberships.nodeIds(view)));
    for (NodeRecord record : view.getNodesList()) {
      String nodeId = record.getNodeId();
      ObservedNode node = seen.getNodesOrDefault(nodeId, ObservedNode.getDefaultInstance());
      if (heard.contains(nodeId)) {
        silentSinceMs.remove(nodeId);
        next.putNodes(
            nodeId, node.toBuilder().setAvoided(cancelledAtMs.containsKey(nodeId)).build());
        // A busy node may miss a status request.
        starts.put(
            nodeId,
            seen.containsNodes(nodeId)
                ? node.getStartedAtMs()
                : lastStarts.getOrDefault(nodeId, 0L));
      } else {
        next.putNodes(
            nodeId,
            node.toBuilder()
                .setSilentMs(nowMs - silentSinceMs.computeIfAbsent(nodeId, first -> nowMs))
                .build());
      }
    }
    if (!starts.equals(lastStarts)) {
      stableSinceMs = nowMs;
    }
    view.getGroupsList()
        .forEach(
            group ->
                next.putGroups(
                    group.getGroupId(),
                    withTrends(
                        group, seen.getGroupsOrThrow(group.getGroupId()), nowMs - lastAtMs)));
    heldSinceMs.values().removeIf(sinceMs -> nowMs - sinceMs > HELD_MS);
    heldSinceMs.forEach((tenantId, sinceMs) -> next.putHeldTenants(tenantId, nowMs - sinceMs));
    lastStarts = starts;
    lastAtMs = nowMs;
    last = next.setStableMs(nowMs - stableSinceMs).build();
    return last;
  }

  private ObservedGroup withTrends(GroupRecord record, ObservedGroup group, long elapsedMs) {
    ObservedGroup before = last.getGroupsOrDefault(record.getGroupId(), group);
    boolean isStalled =
        record.hasChange()
            && group.getCopyProgress() == before.getCopyProgress()
            && elapsedMs >= 0
            && elapsedMs <= MAX_GAP_MS;
    long entries =
        before.getWithoutQuorum()
            ? 0
            : Math.max(0, group.getLogLastIndex() - before.getLogLastIndex());
    double average =
        (before.getEntriesPerSecond() * LOAD_WINDOW_MS + entries * 1_000)
            / (LOAD_WINDOW_MS + Math.max(0, elapsedMs));
    return group.toBuilder()
        .setEntriesPerSecond((long) average)
        .setStalledMs(isStalled ? before.getStalledMs() + elapsedMs : 0)
        .build();
  }
}
