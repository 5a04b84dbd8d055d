package io.quorate.storage.move;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveStatus;
import io.quorate.internal.v1.ShardInventory;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.FormatLevel;
import io.quorate.storage.catalog.CatalogFeed;
import io.quorate.storage.group.Group;
import io.quorate.storage.health.NodeStates;
import io.quorate.storage.rpc.GrpcFailure;
import io.quorate.storage.rpc.internal.CatalogService;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link MoveRepair} after each recovery, and when a node first leads {@code meta} after
 * one, until nothing is left to do. {@link #tick} is for the reconciler thread.
 */
final class MoveRepairs {
  private static final Logger LOG = LoggerFactory.getLogger(MoveRepairs.class);
  private static final long CALL_MS = 3_000;

  private final MoveCalls calls;
  private final CatalogFeed feed;
  private final CatalogService catalog;
  private final NodeStates states;
  private final Executor threads;
  private CompletableFuture<?> round = CompletableFuture.completedFuture(true);
  private volatile long repaired;
  private volatile Set<String> awaited = Set.of();

  MoveRepairs(
      MoveCalls calls,
      CatalogFeed feed,
      CatalogService catalog,
      NodeStates states,
      Executor threads) {
    this.states = states;
    this.calls = calls;
    this.feed = feed;
    this.catalog = catalog;
    this.threads = threads;
  }

  /** A sum that every recovery changes. */
  private static long recoveries(CatalogView view) {
    return view.getCluster().getRecoveredAtMs()
        + view.getGroupsList().stream()
            .mapToLong(group -> group.getRevisionFloor() + group.getChange().getRevisionFloor())
            .sum();
  }

  boolean isPending(CatalogView view) {
    return recoveries(view) != repaired && FormatLevel.MOVES.isActiveIn(view);
  }

  void tick(Group meta, CatalogView view) {
    if (!isPending(view) || !round.isDone()) {
      return;
    }
    round =
        CompletableFuture.runAsync(
                () -> {
                  if (repair(meta, view)) {
                    repaired = recoveries(view);
                  }
                },
                threads)
            .exceptionally(
                error -> {
                  LOG.warn(
                      "routes not checked after a recovery, retrying error={}",
                      GrpcFailure.unwrap(error).toString());
                  return null;
                });
  }

  /** Returns whether routes and groups agree. */
  private boolean repair(Group meta, CatalogView view) {
    Map<String, ShardInventory> inventories = inventories(view);
    MoveRepair repair =
        new MoveRepair(
            feed.tenants(),
            inventories,
            states.ledGroups(TimeUnit.NANOSECONDS.toMillis(System.nanoTime())));
    if (repair.hasChangedSince(view)) {
      return false;
    }
    Set<String> missing = repair.missing();
    if (!missing.isEmpty() && !missing.equals(awaited)) {
      LOG.warn(
          "the check of routes after a recovery waits for groups that have no leader or no catalog record groups={}",
          missing);
    }
    awaited = missing;
    List<ShardRangeRecord> claims = repair.claims();
    for (ShardRangeRecord claim : claims) {
      LOG.warn(
          "restoring a route that the catalog has lost tenant={} shards={}-{} group={}",
          claim.getTenantId(),
          claim.getFirstShard(),
          claim.getLastShard(),
          claim.getGroupId());
      var unused =
          catalog
              .change(meta, CatalogChange.newBuilder().setClaimShards(claim))
              .toCompletableFuture()
              .join();
    }
    boolean isSettled = claims.isEmpty() && repair.isConclusive();
    for (MoveCall command : repair.commands()) {
      MoveStatus status = calls.call(command, CALL_MS).toCompletableFuture().join().getStatus();
      // A group ignores a release that is older than its last move; repeating it would not help.
      isSettled &=
          command.getCommand().hasResolveSource() && status.getPhase() == MovePhase.MOVE_PHASE_DONE;
    }
    return isSettled;
  }

  private Map<String, ShardInventory> inventories(CatalogView view) {
    Map<String, ShardInventory> inventories = new ConcurrentSkipListMap<>();
    CompletableFuture.allOf(
            view.getGroupsList().stream()
                .map(GroupRecord::getGroupId)
                .filter(groupId -> !groupId.equals(CatalogKeys.GROUP))
                .map(
                    groupId ->
                        calls
                            .call(
                                MoveCall.newBuilder()
                                    .setGroupId(groupId)
                                    .setInventory(true)
                                    .build(),
                                CALL_MS)
                            .thenAccept(reply -> inventories.put(groupId, reply.getInventory()))
                            .exceptionally(
                                error -> {
                                  LOG.debug("no inventory group={}", groupId, error);
                                  return null;
                                })
                            .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .join();
    return inventories;
  }
}
