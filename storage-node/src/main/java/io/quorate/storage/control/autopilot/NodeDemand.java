package io.quorate.storage.control.autopilot;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.model.catalog.Memberships;
import io.quorate.storage.control.autopilot.ReplicaLayout.Host;
import io.quorate.storage.control.autopilot.ReplicaLayout.PlacedGroup;
import java.util.List;

/** How many nodes the cluster lacks, as a signal for an autoscaler. Pure. */
public final class NodeDemand {
  private NodeDemand() {}

  /**
   * Returns how many more nodes would give each replica a node, and leave the disks room for
   * balancing. A node that is down counts until the autopilot would replace it. Only the replicas'
   * own sizes count, because further nodes don't help against other files on a disk.
   *
   * <p>It is at least 1 during a {@link LoadDemand}.
   */
  public static int missing(CatalogView view, ObservedCluster observed) {
    ReplicaLayout layout = new ReplicaLayout(view, observed);
    List<Host> usable = usable(layout, Autopilot.of(observed));
    double nodeBytes =
        (1 - ReplicaBalance.ROOMY_DISK)
            * usable.stream()
                .mapToLong(host -> host.observed.getDiskTotalBytes())
                .filter(bytes -> bytes > 0)
                .average()
                .orElse(Double.POSITIVE_INFINITY);
    int largestGroup = 0;
    double nodesForData = 0;
    for (PlacedGroup group : layout.groups) {
      // During a change, a group has both its old and its new members.
      int replicas =
          group.record().hasChange()
              ? Memberships.all(group.record().getChange().getWanted()).size()
              : group.record().getReplicasCount();
      largestGroup = Math.max(largestGroup, replicas);
      // A replica can't be spread over several nodes.
      nodesForData += replicas * Math.min(1, group.diskBytes() / nodeBytes);
    }
    int forLoad = observed.getOverloadedNodes() > 0 ? 1 : 0;
    return Math.max(forLoad, Math.max(largestGroup, (int) Math.ceil(nodesForData)) - usable.size());
  }

  /** What a new leader of {@code meta} knows before it has observed the nodes. */
  public static int missing(CatalogView view) {
    return view.getCluster().getOverloadedNodes() > 0 ? 1 : 0;
  }

  static List<Host> usable(ReplicaLayout layout, Autopilot autopilot) {
    return layout.hosts.values().stream()
        .filter(host -> !host.isDrained() && !isLost(host, autopilot.replaceAfterMs()))
        .toList();
  }

  private static boolean isLost(Host host, long replaceAfterMs) {
    return !host.record.getMaintenance() && host.observed.getSilentMs() >= replaceAfterMs;
  }
}
