package io.quorate.storage.control.job.move;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.ShardInventory;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.control.catalog.CatalogService;
import io.quorate.storage.data.group.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link MoveRepair} after each recovery, and when a node first leads {@code meta} after
 * one, until nothing is left to do. {@link #tick} is for the reconciler thread.
 */
final class MoveRepairRunner {
  private static final Logger LOG = LoggerFactory.getLogger(MoveRepairRunner.class);
  private static final long CALL_MS = 3_000;

  private final MoveCalls calls;
  private final CatalogFeed feed;
  private final CatalogService catalog;
  private final NodeStates states;
  private final Executor threads;
  private CompletableFuture<?> round = CompletableFuture.completedFuture(true);
  private volatile long repaired;

  /** The catalog of the last round, if that has found all shards outside the removed groups. */
  private volatile @Nullable CatalogView removalAllowedAt;

  private volatile Set<String> awaited = Set.of();

  MoveRepairRunner(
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

  /** Whether a group that is being removed may own shards that the catalog has lost. */
  boolean blocksRemoval(CatalogView view) {
    CatalogView checked = removalAllowedAt;
    return isPending(view)
        && (checked == null
            || checked.getEpoch() != view.getEpoch()
            || recoveries(checked) != recoveries(view));
  }

  private boolean isPending(CatalogView view) {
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
            .exceptionally(error -> {
              LOG.warn(
                  "routes not checked after a recovery, retrying error={}",
                  GrpcFailure.unwrap(error).toString());
              return null;
            });
  }

  /** Returns whether routes and groups agree. */
  private boolean repair(Group meta, CatalogView view) {
    Map<String, ShardInventory> inventories = inventories(view);
    long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    MoveRepair repair =
        new MoveRepair(
            new ClusterInventory(
                feed.tenants(),
                inventories,
                new ClusterInventory.Reports(
                    states.hasHadTimeForReports(nowMs),
                    states.ledGroups(nowMs),
                    states.lostRemovals(view))));
    if (repair.hasChangedSince(view)) {
      return false;
    }
    Set<String> missing = repair.cluster().missing;
    if (!missing.isEmpty() && !missing.equals(awaited)) {
      LOG.warn(
          "the check of routes after a recovery waits for groups that have no leader or no catalog record groups={}",
          missing);
    }
    awaited = missing;
    boolean isIdle =
        repair.run(
            change -> correct(meta, change),
            command -> {
              var _ = calls.call(command, CALL_MS).toCompletableFuture().join();
            });
    removalAllowedAt = isIdle && repair.allowsRemoval() ? view : null;
    return isIdle && repair.isConclusive();
  }

  private void correct(Group meta, CatalogChange.Builder change) {
    ShardRangeRecord claim = change.getClaimShards();
    if (change.hasForgetGroup()) {
      LOG.warn("repeating a removal that the catalog has lost group={}", change.getForgetGroup());
    } else if (claim.getHandoversCount() > 0) {
      LOG.warn(
          "correcting a route after a recovery tenant={} shards={}-{} group={} keys_lost={}",
          claim.getTenantId(),
          claim.getFirstShard(),
          claim.getLastShard(),
          claim.getGroupId(),
          MoveWorks.lastHandover(claim).getLost());
    }
    var _ = catalog.change(meta, change).toCompletableFuture().join();
  }

  private Map<String, ShardInventory> inventories(CatalogView view) {
    Map<String, ShardInventory> inventories = new ConcurrentSkipListMap<>();
    List<CompletableFuture<?>> replies = new ArrayList<>();
    for (String groupId : Memberships.dataGroupIds(view.getGroupsList())) {
      replies.add(
          calls
              .call(MoveCall.newBuilder().setGroupId(groupId).setInventory(true).build(), CALL_MS)
              .thenAccept(reply -> inventories.put(groupId, reply.getInventory()))
              .exceptionally(error -> {
                LOG.debug("no inventory group={}", groupId, error);
                return null;
              })
              .toCompletableFuture());
    }
    replies.forEach(CompletableFuture::join);
    return inventories;
  }
}
