package io.quorate.storage.control.autopilot;

import static io.quorate.storage.control.autopilot.Autopilot.rounded;
import static io.quorate.storage.control.autopilot.Autopilot.waiting;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.MembershipJob;
import io.quorate.proto.time.TimeSpan;
import io.quorate.storage.control.autopilot.Autopilot.Verdict;
import io.quorate.storage.control.autopilot.ReplicaLayout.Host;
import io.quorate.storage.control.autopilot.ReplicaLayout.PlacedGroup;
import io.quorate.storage.control.autopilot.ReplicaLayout.Relocation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Replaces the replicas of a node that don't serve, whether or not the node replies.
 *
 * @param replaceAfterMs the sum of outages at which a replica is replaced
 */
record Replacement(CatalogView view, ReplicaLayout layout, long replaceAfterMs, long nowMs) {
  /**
   * As many as a job runs at once. Later relocations are planned later, when the node may be back.
   */
  private static final int RELOCATIONS_PER_JOB = 3;

  /** The replicas of a node may go down at different times; a small difference is not shown. */
  private static final long SHOWN_DIFFERENCE_MS = 60_000;

  /** The job for a node, or why there is none yet; empty if it has nothing to replace. */
  Optional<Verdict> next(Host host) {
    List<PlacedGroup> down =
        host.groups.stream()
            .filter(host::isDown)
            .filter(group -> !isNew(host, group) || isBeingRepaired(host, group))
            .toList();
    return down.isEmpty() ? Optional.empty() : Optional.of(replace(host, down));
  }

  private Verdict replace(Host host, List<PlacedGroup> down) {
    String trouble = trouble(host, down);
    if (host.record.getMaintenance()) {
      return waiting("%s, but is in maintenance", trouble);
    }
    List<PlacedGroup> repairable =
        down.stream()
            .filter(group -> group.isIdle() || isBeingRepaired(host, group))
            .filter(PlacedGroup::hasCaughtUpQuorum)
            .toList();
    if (repairable.isEmpty()) {
      return waiting(
          "%s, and its groups are being changed or lack a quorum that has caught up; see quorate cluster health",
          trouble);
    }
    List<PlacedGroup> placeable =
        repairable.stream().filter(group -> bestRelocation(group, host).isPresent()).toList();
    if (placeable.isEmpty()) {
      return waiting("%s, and no other node can take its replicas; %s", trouble, remedy(host));
    }
    List<PlacedGroup> due =
        placeable.stream().filter(group -> host.downMs(group) >= replaceAfterMs).toList();
    return due.isEmpty()
        ? waiting(
            "%s, and is replaced after %s", outage(host, placeable), TimeSpan.text(replaceAfterMs))
        : job(host, due);
  }

  private String remedy(Host down) {
    return layout.hosts.values().stream()
        .filter(host -> host.isUp && host.isDrained() && !host.id().equals(down.id()))
        .findFirst()
        .map(host ->
            "%s was drained: use it again with quorate cluster maintenance %s --end, or add a node"
                .formatted(host.id(), host.id()))
        .orElse("add a node, or free disk space");
  }

  /** A node on which a replica has just failed gets no other before the waiting time has passed. */
  private Optional<Relocation> bestRelocation(PlacedGroup group, Host from) {
    return layout
        .bestRelocation(group, from, ReplicaBalance.LOW_DISK)
        .filter(relocation ->
            !ReplicaLayout.isWithin(
                replaceAfterMs, relocation.to().record.getAvoidedAtMs(), nowMs));
  }

  private Verdict job(Host host, List<PlacedGroup> due) {
    // A job can take over only one other.
    Optional<PlacedGroup> repaired = due.stream().filter(group -> !group.isIdle()).findFirst();
    List<Relocation> relocations = new ArrayList<>();
    repaired.map(List::of).orElse(due).stream()
        .sorted(Comparator.comparingLong(PlacedGroup::bytes).reversed())
        .forEachOrdered(group ->
            bestRelocation(group, host)
                .ifPresent(relocation -> {
                  relocation.to().take(group);
                  relocations.add(relocation);
                }));
    // Large groups were placed first. Small ones, and above all meta, are repaired first.
    Collections.reverse(relocations);
    return Autopilot.job(
        ChangeMembersRequest.newBuilder()
            .setKind(MembershipJob.DRAIN)
            .setTarget("node/" + host.id())
            .setFailedNode(host.isSilent() ? "" : host.id())
            .setReplacesJobId(
                repaired.map(group -> group.record().getChange().getJobId()).orElse(0L)),
        relocations.stream().limit(RELOCATIONS_PER_JOB).toList(),
        outage(host, due));
  }

  private static boolean isNew(Host host, PlacedGroup group) {
    return Memberships.added(group.record().getChange()).contains(host.id());
  }

  /** Whether a repair copies the replica to this node again. On a failed disk, it never ends. */
  private boolean isBeingRepaired(Host host, PlacedGroup group) {
    return isNew(host, group)
        && MembershipJob.repairOf(group.record().getChange(), view).isPresent();
  }

  private static String trouble(Host host, List<PlacedGroup> down) {
    if (host.observed.getRestarting()) {
      return host.id() + " " + Autopilot.RESTARTING;
    }
    return host.id() + (host.isSilent() ? " is silent" : " does not serve " + named(down));
  }

  private static String outage(Host host, List<PlacedGroup> down) {
    long downMs = down.stream().mapToLong(host::downMs).max().orElseThrow();
    String total = ", and has not served for %s in total".formatted(rounded(downMs));
    if (host.observed.getRestarting()) {
      return trouble(host, down) + total;
    } else if (!host.isSilent()) {
      return "%s has not served %s for %s".formatted(host.id(), named(down), rounded(downMs));
    }
    long silentMs = host.observed.getSilentMs();
    String silence = host.id() + " has been silent for ";
    return downMs - silentMs < SHOWN_DIFFERENCE_MS
        ? silence + rounded(Math.max(silentMs, downMs))
        : silence + rounded(silentMs) + total;
  }

  private static String named(List<PlacedGroup> groups) {
    return groups.size() == 1 ? groups.get(0).id() : groups.size() + " of its groups";
  }
}
