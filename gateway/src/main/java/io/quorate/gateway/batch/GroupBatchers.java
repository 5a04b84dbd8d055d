package io.quorate.gateway.batch;

import io.quorate.model.catalog.PausingJobs;
import io.quorate.model.routing.GroupRoute;
import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.GroupLeader;
import io.quorate.proto.grpc.NearestReplica;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The batchers of one event loop, by group and type. It passes operations between them when routes
 * change, and drops those of removed groups. On its event loop only.
 */
final class GroupBatchers {
  private final GroupBatcher.Shared shared;
  private final ResponseSizes values = new ResponseSizes();
  private final ResponseSizes pages = new ResponseSizes();
  private final ResponseSizes outcomes = new ResponseSizes();
  private final ResponseSizes leases = new ResponseSizes();
  private final Map<String, Group> groups = new HashMap<>();

  private final class Group {
    final GroupLeader leader = new GroupLeader();
    final NearestReplica nearest = new NearestReplica();
    final GroupSharing sharing = new GroupSharing();
    final GroupDelay delay = new GroupDelay();
    final FrameTags tags = new FrameTags(shared, leader);

    /** The common batchers by their types, and those of one tenant by their flows. */
    final Map<Object, GroupBatcher<?, ?>> batchers = new LinkedHashMap<>();

    boolean idle() {
      return batchers.values().stream().allMatch(GroupBatcher::idle);
    }
  }

  GroupBatchers(GroupBatcher.Shared shared) {
    this.shared = shared;
  }

  private Group group(String groupId) {
    return groups.computeIfAbsent(groupId, _ -> new Group());
  }

  GroupLeader leader(GroupRoute route) {
    return group(route.groupId()).leader;
  }

  ResponseSizes values() {
    return values;
  }

  /** Response sizes are estimated separately for writes, gets, scans and leases. */
  ResponseSizes sizes(BatchType<?, ?> type) {
    if (type.traits().writes()) {
      return outcomes;
    } else if (type == ReadBatches.LEASES) {
      return leases;
    }
    return type.traits().isAlone() ? pages : values;
  }

  @SuppressWarnings("unchecked") // A type's batcher has operations of that type.
  <O, R> void submit(GroupRoute route, BatchType<O, R> type, PendingOperation<O, R> pending) {
    Group group = group(route.groupId());
    boolean isCommon = group.sharing.admitsToCommon(type, pending);
    GroupBatcher<O, R> batcher =
        (GroupBatcher<O, R>)
            group.batchers.computeIfAbsent(
                isCommon ? type : new GroupSharing.Flow(type, pending.tenantId),
                _ ->
                    new GroupBatcher<>(
                        route,
                        type,
                        shared,
                        group.leader,
                        group.nearest,
                        group.sharing,
                        group.delay,
                        group.tags,
                        !isCommon,
                        sizes(type),
                        new Rerouting<>(type)));
    batcher.submit(route, pending);
  }

  /** Whether no batcher has operations queued or in flight. */
  boolean idle() {
    return groups.values().stream().allMatch(Group::idle);
  }

  /** Fails the operations that are past their deadline. */
  void sweep(long nowNanos) {
    // Iterate over copies: a completion handler may submit an operation that adds a group.
    for (String groupId : List.copyOf(groups.keySet())) {
      Group group = group(groupId);
      List.copyOf(group.batchers.values()).forEach(batcher -> batcher.sweep(nowNanos));
      group.batchers.values().removeIf(GroupBatcher::isDisposable);
      if (!shared.routing().table().hasGroup(groupId) && group.idle()) {
        group.batchers.values().forEach(GroupBatcher::close);
        groups.remove(groupId);
      }
    }
  }

  private final class Rerouting<O, R> implements GroupBatcher.Rerouter<O, R> {
    private final BatchType<O, R> type;

    Rerouting(BatchType<O, R> type) {
      this.type = type;
    }

    @Override
    public void reroute(List<PendingOperation<O, R>> operations, int attempt) {
      shared.routing().suspectStale();
      LoopTimer timer = shared.timer();
      // The sweep does not see these operations, so wake up by the earliest deadline.
      long now = timer.nanoTime();
      long firstEnds = operations.stream().mapToLong(p -> p.deadlineNanos - now).min().orElse(0);
      timer.schedule(
          Math.min(timer.backoffMs(attempt + 2), Math.max(1, firstEnds / 1_000_000 + 1)),
          () -> operations.forEach(this::resubmit));
    }

    @Override
    public void resubmit(PendingOperation<O, R> pending) {
      if (pending.done()) {
        return;
      }
      if (pending.overdue(shared.timer().nanoTime())) {
        pending.fail(
            ErrorCode.STALE_EPOCH,
            shared
                .routing()
                .table()
                .pausingJob(pending.tenantId)
                .map(PausingJobs::describe)
                .orElse("timed out waiting for an up-to-date route to the shard; retry later"));
        return;
      }
      try {
        RoutingTable table = shared.routing().table();
        GroupRoute route =
            pending.groupOf(table.tenant(pending.tenantId), type.shardOf(pending.operation));
        pending.operation = type.withEpoch(pending.operation, table.epoch());
        submit(route, type, pending);
      } catch (QuorateException e) {
        pending.fail(e.code(), e.detail());
      }
    }
  }
}
