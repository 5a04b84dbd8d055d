package io.quorate.storage.cluster.health;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.runtime.clock.ClockPoll;
import io.quorate.storage.data.group.DeletionSpace;
import io.quorate.storage.data.group.Group;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The free space on the disks of a group's replicas. It limits the history of deleted keys by the
 * fullest disk, in which the data groups of a node get equal shares, and all writes by the disks
 * that a quorum needs. The same reports say whether a replica lacks memory for request ids.
 *
 * <p>Followers poll too, so that a new leader knows the disks. A node with ample space gets a long
 * poll, and its report counts as current while that is pending. A replica that is down does not
 * count. One thread ticks, and any thread reads.
 */
public final class ReplicaDisks {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaDisks.class);

  /** What a store may grow by between two ticks. */
  private static final long GROWTH_BYTES = 256L << 20;

  /** A node that is busy for a while keeps its last report. */
  private static final int MAX_REPORT_AGE_TICKS = 30;

  /** A node that has not reported for longer may be down, so no quorum counts on its space. */
  private static final int RECENT_TICKS = 5;

  /** More than a disk takes between two ticks, or while a dead connection goes unnoticed. */
  private static final long AMPLE_BYTES = 8 * GROWTH_BYTES;

  /** A long poll ends when the free space has changed by this part of it. */
  private static final int CHANGED_PART = 128;

  private static final long TIMEOUT_MS = 2_000;
  private static final long LONG_POLL_TIMEOUT_MS = 150_000;

  private final String selfId;
  private final NodeDisks disk;
  private final Supplier<Optional<CatalogView>> catalog;
  private final ClockPoll.Nodes nodes;
  private final Map<String, CompletableFuture<?>> longPolls = new HashMap<>();
  private final Map<String, Report> reports = new ConcurrentHashMap<>();
  private volatile Map<String, Measured> measured = Map.of();
  private volatile boolean isActive;
  private volatile long ticks;

  /**
   * @param groups whose replicas serve on the node
   * @param assigned also those whose replicas are still starting, and must then apply what they
   *     have missed
   */
  private record Report(
      NodeStatus status,
      long tick,
      Set<String> groups,
      Set<String> assigned,
      DeletionSpace space,
      long aboveReserveBytes,
      long ownFreeBytes,
      boolean lacksRequestIdMemory) {
    Report confirmed(long atTick, long ownFreeBytesNow) {
      return new Report(
          status,
          atTick,
          groups,
          assigned,
          space,
          aboveReserveBytes,
          ownFreeBytesNow,
          lacksRequestIdMemory);
    }

    /** The space above the reserve, less what this node has written since the report. */
    long leftBytes(long ownFreeBytesNow) {
      return aboveReserveBytes - Math.max(0, ownFreeBytes - ownFreeBytesNow);
    }
  }

  /**
   * @param quorumBytes how much the followers that a quorum needs can store above their reserves
   * @param ownFreeBytes this node's free space at that time
   */
  private record Measured(
      long storeBytes,
      DeletionSpace ofPeers,
      long quorumBytes,
      long ownFreeBytes,
      boolean lacksRequestIdMemory) {}

  public ReplicaDisks(
      String selfId,
      NodeDisks disk,
      Supplier<Optional<CatalogView>> catalog,
      ClockPoll.Nodes nodes) {
    this.selfId = selfId;
    this.disk = disk;
    this.catalog = catalog;
    this.nodes = nodes;
  }

  /** A group's space; unlimited if all its keys would fit twice, or the format level is too low. */
  public DeletionSpace spaceOf(String groupId) {
    Map<String, Measured> all = measured;
    Measured group = all.get(groupId);
    DeletionSpace own = disk.spaceForDeletions(all.size());
    if (group == null) {
      return isActive ? own : DeletionSpace.UNLIMITED;
    }
    DeletionSpace space = own.min(group.ofPeers());
    // Under a version rule, a deleted value is copied to the history and to a kept version.
    return space.shareBytes() > 2 * group.storeBytes() + GROWTH_BYTES
        ? DeletionSpace.UNLIMITED
        : space;
  }

  /**
   * Whether more data would fill the disk of this node, or of a follower that a quorum needs. All
   * replicas store the same writes, so this node's disk shows what was written since their reports.
   */
  public boolean isFull(String groupId) {
    Measured group = measured.get(groupId);
    return disk.getAsBoolean()
        || (group != null
            && group.quorumBytes() < Math.max(0, group.ownFreeBytes() - disk.data().freeBytes()));
  }

  /** What the fullest disk of a group's running replicas has above its reserve; can be negative. */
  public long aboveReserveBytes(String groupId) {
    DiskSpace own = disk.tightest();
    return reports.values().stream()
        .filter(report -> report.assigned().contains(groupId))
        .mapToLong(Report::aboveReserveBytes)
        .reduce(own.freeBytes() - DiskSpace.reserveBytes(own.totalBytes()), Math::min);
  }

  /** Whether another replica of a group has no memory for the request ids of busy tenants. */
  public boolean lacksRequestIdMemory(String groupId) {
    Measured group = measured.get(groupId);
    return group != null && group.lacksRequestIdMemory();
  }

  /** Polls the other nodes of this node's groups; to be called every second. */
  public void tick(List<Group> serving) {
    tick(
        serving.stream()
            .filter(group -> !group.isMeta())
            .collect(
                Collectors.toMap(Group::groupId, group -> group.machine().upkeep().sizeBytes())));
  }

  /** As {@link #tick(List)}, with the size of each data group's store. */
  void tick(Map<String, Long> storeBytes) {
    Optional<CatalogView> view = catalog.get().filter(FormatLevel.LONG_RUNNING::isActiveIn);
    if (view.isEmpty()) {
      return;
    }
    isActive = true;
    long tick = ticks + 1;
    ticks = tick;
    longPolls.values().removeIf(CompletableFuture::isDone);
    reports.values().removeIf(report -> ticks - report.tick() > MAX_REPORT_AGE_TICKS);
    measured =
        storeBytes.entrySet().stream()
            .collect(
                Collectors.toMap(
                    Map.Entry::getKey,
                    store -> measure(store.getKey(), store.getValue(), view.get())));
    measured.keySet().stream()
        .flatMap(groupId -> Memberships.group(view.get(), groupId).stream())
        .flatMap(group -> group.getReplicasList().stream())
        .filter(nodeId -> !nodeId.equals(selfId))
        .distinct()
        .forEach(nodeId -> poll(nodeId, tick));
  }

  private Measured measure(String groupId, long storeBytes, CatalogView view) {
    List<String> voters =
        Memberships.group(view, groupId)
            .map(record -> List.copyOf(Memberships.of(record).getVotersList()))
            .orElse(List.of());
    long ownFreeBytes = disk.data().freeBytes();
    return new Measured(
        storeBytes,
        reports.values().stream()
            .filter(report -> report.assigned().contains(groupId))
            .map(Report::space)
            .reduce(DeletionSpace.UNLIMITED, DeletionSpace::min),
        quorumBytes(groupId, voters, ownFreeBytes),
        ownFreeBytes,
        reports.values().stream()
            .anyMatch(
                report -> report.groups().contains(groupId) && report.lacksRequestIdMemory()));
  }

  /** The space of the emptiest followers that make a majority together with this node. */
  private long quorumBytes(String groupId, List<String> voters, long ownFreeBytes) {
    return voters.stream()
        .map(reports::get)
        .filter(report -> report != null && report.groups().contains(groupId))
        .filter(report -> ticks - report.tick() <= RECENT_TICKS || report.aboveReserveBytes() < 0)
        .map(report -> report.leftBytes(ownFreeBytes))
        .sorted(Comparator.reverseOrder())
        .limit(voters.size() / 2)
        .reduce(Long.MAX_VALUE, Math::min);
  }

  /** Whether a report differs enough from an earlier one to end a long poll. */
  static boolean isOutdated(NodeStatus known, NodeStatus current) {
    return Math.abs(current.getDiskFreeBytes() - known.getDiskFreeBytes())
            > known.getDiskFreeBytes() / CHANGED_PART
        || !current.getReplicasList().equals(known.getReplicasList());
  }

  private void poll(String nodeId, long tick) {
    Report last = reports.get(nodeId);
    StatusRequest.Builder request = StatusRequest.newBuilder().setDiskOnly(true);
    if (last == null || last.tick() < tick - 1 || last.aboveReserveBytes() < AMPLE_BYTES) {
      var _ =
          nodes
              .status(nodeId, request.build(), TIMEOUT_MS)
              .whenComplete((status, error) -> replied(nodeId, status, error));
    } else if (longPolls.containsKey(nodeId)) {
      reports.replace(nodeId, last, last.confirmed(tick, disk.data().freeBytes()));
    } else {
      reports.replace(nodeId, last, last.confirmed(tick, last.ownFreeBytes()));
      longPolls.put(
          nodeId,
          nodes
              .status(nodeId, request.setKnown(last.status()).build(), LONG_POLL_TIMEOUT_MS)
              .whenComplete((status, error) -> {
                if (error != null) {
                  // The node may have been silent for as long as it takes to notice a dead
                  // connection.
                  reports.computeIfPresent(
                      nodeId, (id, old) -> old.confirmed(ticks - RECENT_TICKS, old.ownFreeBytes()));
                }
                replied(nodeId, status, error);
              })
              .toCompletableFuture());
    }
  }

  private void replied(String nodeId, @Nullable NodeStatus status, @Nullable Throwable error) {
    if (status == null) {
      LOG.debug("free disk space unknown node={}", nodeId, error);
    } else if (status.getDiskTotalBytes() > 0) {
      reports.put(nodeId, reportOf(nodeId, status, ticks));
    }
  }

  private Report reportOf(String nodeId, NodeStatus status, long tick) {
    Set<String> groups =
        status.getReplicasList().stream()
            .map(ReplicaStatus::getGroupId)
            .filter(groupId -> !groupId.equals(CatalogKeys.GROUP))
            .collect(Collectors.toSet());
    Set<String> assigned = new HashSet<>(groups);
    catalog.get().stream()
        .flatMap(view -> view.getGroupsList().stream())
        .filter(group -> group.getReplicasList().contains(nodeId))
        .map(GroupRecord::getGroupId)
        .forEach(assigned::add);
    assigned.remove(CatalogKeys.GROUP);
    return new Report(
        status,
        tick,
        groups,
        assigned,
        DiskSpace.spaceForDeletions(
            status.getDiskFreeBytes(), status.getDiskTotalBytes(), assigned.size()),
        status.getDiskFreeBytes() - DiskSpace.reserveBytes(status.getDiskTotalBytes()),
        disk.data().freeBytes(),
        status.getReplicasList().stream().anyMatch(ReplicaStatus::getLacksRequestIdMemory));
  }
}
