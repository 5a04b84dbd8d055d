package io.quorate.storage.control.autopilot;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.MoveTenantRequest;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedTenant;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Use;
import io.quorate.model.placement.GroupChoice;
import io.quorate.model.placement.Placement;
import io.quorate.storage.control.autopilot.ReplicaLayout.Host;
import io.quorate.storage.control.autopilot.ReplicaLayout.PlacedGroup;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Relieves groups that have too much data or load: it gives a hot tenant a group of its own, moves
 * shards to lighter groups, and adds a group when none is light enough.
 *
 * <p>It does not oscillate, because a target stays clearly lighter than its source was. Data and
 * load are not known by shard, so the weight of a part of a tenant is a guess. A tenant is
 * therefore only split into further groups, and never merged.
 */
final class ShardBalance {
  /** After a move, the target has at most this part of the source's former weight. */
  private static final double MAX_TARGET_WEIGHT = 0.8;

  /** A move takes at least this part of its source's weight. */
  private static final double MIN_MOVED_WEIGHT = 0.02;

  /** Small groups batch their writes badly, so there are at most two for each node. */
  private static final int GROUPS_PER_NODE = 2;

  private static final int MAX_DATA_GROUPS = 999;

  /** One less than the catalog allows, so that an operator can still start a move. */
  private static final int MAX_RUNNING_MOVES = 3;

  /** From this share of writes that span shards, a split adds more log entries than it spreads. */
  private static final int SPANNING_PERCENT = 10;

  private final ReplicaLayout layout;
  private final ObservedCluster observed;
  private final TenantDirectory tenants;
  private final GroupCapacity capacity;
  private final long holdMs;
  private final List<PlacedGroup> targets;

  /** Shards of one tenant that can leave a group together. */
  private record Piece(
      PlacedGroup source,
      TenantRecord tenant,
      ShardRangeRecord route,
      int count,
      ObservedTenant share,
      double part) {
    long bytes() {
      return (long) (part * share.getDataBytes());
    }
  }

  private ShardBalance(
      CatalogView view,
      ObservedCluster observed,
      ReplicaLayout layout,
      GroupCapacity capacity,
      long holdMs) {
    this.layout = layout;
    this.observed = observed;
    this.tenants = TenantDirectory.of(view);
    this.capacity = capacity;
    this.holdMs = holdMs;
    List<String> shared = new GroupChoice(tenants, view.getGroupsList(), Claims.of(view)).shared();
    this.targets =
        layout.groups.stream()
            .filter(group -> shared.contains(group.id()) && isSettled(group))
            .sorted(Comparator.comparingDouble(this::weight))
            .toList();
  }

  /**
   * The next action, if a group needs one.
   *
   * @param holdMs how long a tenant is left alone after an operator's move or a failed one, and
   *     shards don't return to their last group
   */
  static Optional<Autopilot.Verdict> next(
      CatalogView view,
      ObservedCluster observed,
      ReplicaLayout layout,
      GroupCapacity capacity,
      long holdMs) {
    List<PlacedGroup> full =
        layout.groups.stream()
            .filter(group -> isSettled(group) && capacity.isExceededBy(group.observed()))
            .toList();
    Claims claims = Claims.of(view);
    if (full.isEmpty()
        || !FormatLevel.MOVES.isActiveIn(view)
        || claims.holders(Use.MOVE).size() >= MAX_RUNNING_MOVES
        // The catalog rejects other moves during the removal of a group.
        || claims.isHeld(Use.GROUP_REMOVAL)) {
      return Optional.empty();
    }
    ShardBalance balance = new ShardBalance(view, observed, layout, capacity, holdMs);
    return full.stream()
        .sorted(Comparator.<PlacedGroup>comparingDouble(balance::weight).reversed())
        .flatMap(group -> balance.relieve(group).stream())
        .findFirst();
  }

  /** Whether {@link #next} has an action for a group, once it is that group's turn. */
  static boolean canRelieve(
      String groupId,
      CatalogView view,
      ObservedCluster observed,
      GroupCapacity capacity,
      long holdMs) {
    ReplicaLayout layout = new ReplicaLayout(view, observed);
    ShardBalance balance = new ShardBalance(view, observed, layout, capacity, holdMs);
    return FormatLevel.MOVES.isActiveIn(view)
        && layout.groups.stream()
            .anyMatch(group -> group.id().equals(groupId) && balance.relieve(group).isPresent());
  }

  private Optional<Autopilot.Verdict> relieve(PlacedGroup group) {
    return isolate(group).or(() -> spread(group));
  }

  private static boolean isSettled(PlacedGroup group) {
    return group.isHealthy() && !group.movesShards();
  }

  private Optional<Autopilot.Verdict> isolate(PlacedGroup source) {
    return pieces(source).stream()
        .filter(piece ->
            piece.part() == 1
                && GroupCapacity.load(piece.share()) > capacity.operationsPerSecond()
                && shards(source) > piece.count()
                && source.record().getHotTenantId() != piece.tenant().getTenantId())
        .max(Comparator.comparingLong(piece -> GroupCapacity.load(piece.share())))
        .flatMap(hot -> {
          String reason =
              "tenant %s causes the work of %s operations a second in %s, which it shares"
                  .formatted(hot.tenant().getName(), GroupCapacity.load(hot.share()), source.id());
          return targets.stream()
              .filter(target -> shards(target) == 0 && mayTake(target, hot))
              .findFirst()
              .map(target -> move(hot, target, true, reason))
              .or(() -> addGroup(hot, reason));
        });
  }

  private Optional<Autopilot.Verdict> spread(PlacedGroup source) {
    ObservedGroup seen = source.observed();
    String reason =
        seen.getDataBytes() > capacity.bytes()
            ? "%s has %s MiB of keys and values".formatted(source.id(), seen.getDataBytes() >> 20)
            : "%s does the work of %s operations a second"
                .formatted(source.id(), GroupCapacity.load(seen));
    List<Piece> pieces = pieces(source);
    // A target that exceeds its capacity would need a move of its own, so it is the last choice.
    return moveToLighter(pieces, source, 1, reason)
        .or(() -> best(pieces.stream(), source, 0).flatMap(piece -> addGroup(piece, reason)))
        .or(() -> moveToLighter(pieces, source, Double.MAX_VALUE, reason));
  }

  private Optional<Autopilot.Verdict> moveToLighter(
      List<Piece> pieces, PlacedGroup source, double maxWeight, String reason) {
    return targets.stream()
        .flatMap(target ->
            best(pieces.stream().filter(piece -> mayTake(target, piece)), source, weight(target))
                .filter(piece -> shards(target) == 0 || weight(target) + weight(piece) <= maxWeight)
                .map(piece -> move(piece, target, false, reason))
                .stream())
        .findFirst();
  }

  /** The piece that comes closest to making both groups equal. Only a large tenant is split. */
  private Optional<Piece> best(Stream<Piece> pieces, PlacedGroup source, double targetWeight) {
    double weight = weight(source);
    return pieces
        .filter(piece -> piece.part() == 1 || maySplit(piece))
        .filter(piece ->
            weight(piece) >= MIN_MOVED_WEIGHT * weight
                && targetWeight + weight(piece) <= MAX_TARGET_WEIGHT * weight)
        .min(
            Comparator.comparingDouble(
                piece -> Math.abs((weight - targetWeight) / 2 - weight(piece))));
  }

  private boolean maySplit(Piece piece) {
    return isLarge(piece.share(), capacity)
        && !staysTogether(piece.share(), piece.source().observed(), capacity);
  }

  private static boolean isLarge(ObservedTenant share, GroupCapacity capacity) {
    return capacity.weight(share.getDataBytes(), GroupCapacity.load(share)) >= 0.5;
  }

  /** A tenant with many transactions over several shards is split only for its data. */
  private static boolean staysTogether(
      ObservedTenant share, ObservedGroup group, GroupCapacity capacity) {
    return share.getSpanningPercent() >= SPANNING_PERCENT
        && (group.getDataBytes() <= capacity.bytes()
            || share.getDataBytes() < capacity.bytes() / 2);
  }

  /** Says why a group that exceeds its capacity is not relieved. */
  static String obstacle(PlacedGroup group, CatalogView view, GroupCapacity capacity) {
    return group.observed().getTenantsList().stream()
        .filter(
            share -> isLarge(share, capacity) && staysTogether(share, group.observed(), capacity))
        .flatMap(share ->
            view.getTenantsList().stream()
                .filter(tenant -> tenant.getTenantId() == share.getTenantId())
                .map(tenant ->
                    "tenant %s is not split for load, because %s%% of its writes span shards"
                        .formatted(tenant.getName(), share.getSpanningPercent())))
        .findFirst()
        .orElse("none of its shards can move now");
  }

  /** Each range of the group's larger tenants, and its first half, quarter and so on. */
  private List<Piece> pieces(PlacedGroup source) {
    List<Piece> pieces = new ArrayList<>();
    for (ObservedTenant share : source.observed().getTenantsList()) {
      TenantRecord tenant = tenants.find(share.getTenantId()).filter(this::isMovable).orElse(null);
      if (tenant == null) {
        continue;
      }
      List<ShardRangeRecord> routes = ranges(tenant, source);
      int all = routes.stream().mapToInt(TenantDirectory::shards).sum();
      for (ShardRangeRecord route : routes) {
        for (int count = TenantDirectory.shards(route); count > 0; count /= 2) {
          pieces.add(new Piece(source, tenant, route, count, share, (double) count / all));
        }
      }
    }
    return pieces;
  }

  /** A tenant's routes to a group. Neighbours are joined, with the history of the newer one. */
  private List<ShardRangeRecord> ranges(TenantRecord tenant, PlacedGroup group) {
    Deque<ShardRangeRecord> ranges = new ArrayDeque<>();
    tenants.routes(tenant.getTenantId()).stream()
        .filter(route -> route.getGroupId().equals(group.id()))
        .sorted(Comparator.comparingInt(ShardRangeRecord::getFirstShard))
        .forEach(route -> {
          ShardRangeRecord first =
              !ranges.isEmpty() && ranges.getLast().getLastShard() + 1 == route.getFirstShard()
                  ? ranges.removeLast()
                  : route;
          ranges.add(
              (first.getEpoch() > route.getEpoch() ? first : route)
                  .toBuilder()
                      .setFirstShard(first.getFirstShard())
                      .setLastShard(route.getLastShard())
                      .build());
        });
    return List.copyOf(ranges);
  }

  private boolean isMovable(TenantRecord tenant) {
    return tenant.getAllowedGroupsCount() == 0
        && !tenant.getSuspended()
        && tenant.getRemoveAtMs() == 0
        && !ReplicaLayout.isWithin(holdMs, tenant.getHeldAtMs(), observed.getAtMs())
        && Claims.of(tenants.view()).allows(Claim.tenant(Use.MOVE, tenant))
        && Claims.of(tenants.view()).allows(Claim.tenant(Use.HANDOVER, tenant));
  }

  private boolean mayTake(PlacedGroup target, Piece piece) {
    Handover last = MoveWorks.lastHandover(piece.route());
    boolean returns =
        last.getSource().equals(target.id())
            && Math.abs(observed.getAtMs() - last.getAtMs()) < holdMs;

    return !returns
        && (shards(target) == 0
            || !MoveWorks.lengthensRevisions(piece.source().record(), target.record()))
        && !tenants.groups(piece.tenant().getTenantId()).contains(target.id())
        && target.observed().getFailuresTolerated()
            >= piece.source().observed().getFailuresTolerated()
        && target.hosts().stream().allMatch(host -> hasRoom(host, piece));
  }

  private static boolean hasRoom(Host host, Piece piece) {
    return host.hasFree(ReplicaBalance.ROOMY_DISK, ReplicaLayout.COPIES_ON_DISK * piece.bytes());
  }

  private static Autopilot.Verdict move(
      Piece piece, PlacedGroup target, boolean isolates, String reason) {
    int first = piece.route().getFirstShard();
    MoveTenantRequest.Builder move =
        MoveTenantRequest.newBuilder()
            .setTenant(piece.tenant().getName())
            .setTarget(target.id())
            .setFirstShard(first)
            .setLastShard(first + piece.count() - 1)
            .setCopyBytes(piece.bytes())
            .setIsolates(isolates)
            .setAutopilotReason(reason);
    return Autopilot.Verdict.of(CatalogChange.newBuilder().setMoveTenant(move), reason);
  }

  /** A group with as many voters as the piece has now, unless an empty one exists. */
  private Optional<Autopilot.Verdict> addGroup(Piece piece, String reason) {
    List<Host> hosts =
        layout.hosts.values().stream()
            .filter(host -> host.isAvailable() && !host.isAvoided() && hasRoom(host, piece))
            .toList();
    GroupRecord source = piece.source().record();
    int count = source.getReplicasCount() - source.getLearnersCount();
    if (hosts.size() < count
        || layout.groups.size() - 1 >= Math.min(MAX_DATA_GROUPS, GROUPS_PER_NODE * hosts.size())
        || layout.groups.stream()
            .anyMatch(group ->
                shards(group) == 0
                    && !group.movesShards()
                    && !group.id().equals(CatalogKeys.GROUP)
                    && !tenants.reservedGroups().contains(group.id()))) {
      return Optional.empty();
    }
    Map<String, Integer> replicas =
        hosts.stream().collect(Collectors.toMap(Host::id, host -> host.groups.size()));
    List<String> voters = new ArrayList<>();
    while (voters.size() < count) {
      voters.add(
          Placement.replica(
              List.copyOf(replicas.keySet()),
              voters,
              id -> Objects.requireNonNull(layout.hosts.get(id)).record.getZone(),
              replicas));
    }
    CatalogChange.Builder change = CatalogChange.newBuilder();
    change.getCreateGroupBuilder().addAllVoters(voters).setAutopilotReason(reason);
    return Optional.of(Autopilot.Verdict.of(change, reason));
  }

  private int shards(PlacedGroup group) {
    return tenants.shardsByGroup().getOrDefault(group.id(), 0);
  }

  private double weight(PlacedGroup group) {
    return capacity.weight(group.observed().getDataBytes(), GroupCapacity.load(group.observed()));
  }

  private double weight(Piece piece) {
    return piece.part()
        * capacity.weight(piece.share().getDataBytes(), GroupCapacity.load(piece.share()));
  }
}
