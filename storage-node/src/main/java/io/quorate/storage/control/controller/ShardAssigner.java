package io.quorate.storage.control.controller;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.sharing.ListDiff;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.command.Command.AssignShards;
import io.quorate.storage.data.group.Group;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the catalog's shard assignments into the logs of the groups that this node leads. An
 * assignment is idempotent, so a new leader checks all routes, and after that only new ones. On the
 * reconciler thread.
 */
public final class ShardAssigner {
  private static final Logger LOG = LoggerFactory.getLogger(ShardAssigner.class);

  private static final int MAX_IN_FLIGHT = 1_000;

  private final LeaderSpreader spreader;
  private final Map<String, CompletableFuture<Void>> inFlight = new HashMap<>();

  private final Map<String, Owned> owned = new HashMap<>();

  /** The last difference, which the next group usually needs too. */
  private ListDiff<ShardRangeRecord> diff = ListDiff.of(List.of(), List.of());

  /** The routes of a view, of which a group was found to own all its own in a term. */
  private record Owned(long term, List<ShardRangeRecord> routes) {}

  ShardAssigner(LeaderSpreader spreader) {
    this.spreader = spreader;
  }

  /** Whether a replica has applied the assignments of all shards routed to its group. */
  public static boolean ownsItsShards(Group group, CatalogView view) {
    Ownership ownership = group.machine().ownership();
    return missing(group, ownership, view.getRoutesList()).stream()
        .allMatch(route -> isHidden(ownership, route));
  }

  void tick(Group group, GroupRecord record, CatalogView view) {
    CompletableFuture<Void> before = inFlight.get(group.groupId());
    if (!group.replica().isLeader()) {
      owned.remove(group.groupId());
      return;
    }
    if (before != null && !before.isDone()) {
      return;
    }
    Owned wanted = new Owned(group.replica().status().term(), view.getRoutesList());
    Ownership ownership = group.machine().ownership();
    List<ShardRangeRecord> missing =
        missing(group, ownership, unchecked(owned.get(group.groupId()), wanted));
    if (missing.isEmpty()) {
      owned.put(group.groupId(), wanted);
      return;
    }
    // Shards that may have keys are assigned by their move, or by the repair after a recovery.
    List<AssignShards> empty =
        missing.stream()
            .filter(route -> !MoveWorks.needsCopy(route, record) && !isHidden(ownership, route))
            .limit(MAX_IN_FLIGHT)
            .map(route ->
                new AssignShards(
                    route.getTenantId(),
                    route.getFirstShard(),
                    route.getLastShard(),
                    route.getEpoch(),
                    true))
            .toList();
    if (!empty.isEmpty()) {
      assign(group, empty);
    }
  }

  /** Drops the state of a deleted replica, which refers to all routes of an old catalog. */
  void remove(String groupId) {
    owned.remove(groupId);
    inFlight.remove(groupId);
  }

  private void assign(Group group, List<AssignShards> missing) {
    boolean first = group.machine().position().revision() == 0;
    CompletableFuture<?>[] proposals =
        missing.stream()
            .map(assign -> group.propose(assign).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    inFlight.put(
        group.groupId(),
        CompletableFuture.allOf(proposals)
            .whenComplete((done, error) -> {
              if (error != null) {
                LOG.debug("group {}: shards not assigned yet", group.groupId(), error);
              } else {
                LOG.info("group {}: owns {} shard range(s)", group.groupId(), missing.size());
                if (first) {
                  spreader.firstLeaderReady(group.groupId());
                }
              }
            }));
  }

  @SuppressWarnings("ReferenceEquality") // a list is the same object until it changes
  private List<ShardRangeRecord> unchecked(@Nullable Owned known, Owned wanted) {
    if (known == null || known.term() != wanted.term()) {
      return wanted.routes();
    }
    if (known.routes() == wanted.routes()) {
      return List.of();
    }
    if (diff.before() != known.routes() || diff.after() != wanted.routes()) {
      diff = ListDiff.of(known.routes(), wanted.routes());
    }
    return diff.added();
  }

  private static List<ShardRangeRecord> missing(
      Group group, Ownership ownership, List<ShardRangeRecord> routes) {
    return routes.stream()
        .filter(route -> route.getGroupId().equals(group.groupId()))
        .filter(route ->
            shards(route).anyMatch(shard -> ownership.since(route.getTenantId(), shard) == 0))
        .toList();
  }

  /** Whether an unfinished move has yet to adopt or delete rows of the route's shards. */
  private static boolean isHidden(Ownership ownership, ShardRangeRecord route) {
    return shards(route).anyMatch(shard -> ownership.hides(route.getTenantId(), shard));
  }

  private static IntStream shards(ShardRangeRecord route) {
    return IntStream.rangeClosed(route.getFirstShard(), route.getLastShard());
  }
}
