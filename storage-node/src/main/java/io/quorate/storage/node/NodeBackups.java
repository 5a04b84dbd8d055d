package io.quorate.storage.node;

import io.quorate.internal.v1.Finding;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.storage.backup.Archiver;
import io.quorate.storage.backup.BackupStore;
import io.quorate.storage.catalog.CatalogFeed;
import io.quorate.storage.config.NodeConfig;
import io.quorate.storage.controller.backup.BackupCopier;
import io.quorate.storage.controller.backup.BackupFindings;
import io.quorate.storage.controller.backup.BackupPreparation;
import io.quorate.storage.controller.backup.BackupSteps;
import io.quorate.storage.controller.backup.BackupStoreWatch;
import io.quorate.storage.controller.backup.BackupWitness;
import io.quorate.storage.controller.backup.RestoreStart;
import io.quorate.storage.cut.Cuts;
import io.quorate.storage.group.Groups;
import io.quorate.storage.health.DiskSpace;
import io.quorate.storage.health.NodeStates;
import io.quorate.storage.rpc.client.PeerCalls;
import io.quorate.storage.rpc.internal.CatalogService;
import io.quorate.storage.throttle.BackgroundThrottle;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Wires a node's part in backups: its store, the steps of jobs, and the archive. */
final class NodeBackups {
  final BackupStore store;
  final BackupSteps steps;
  final Archiver archiver;
  final BackupStoreWatch watch;
  private final CatalogFeed feed;
  private final Groups groups;

  /**
   * The parts of the node that backups use.
   *
   * @param recordCutSoon makes the next periodic cut be recorded
   */
  record Surroundings(
      CatalogFeed feed,
      Groups groups,
      NodeStates states,
      CatalogService catalog,
      Cuts cuts,
      Runnable recordCutSoon,
      PeerCalls peers) {}

  /**
   * Opens the configured store.
   *
   * @param throttle limits backups and the archive
   * @param restores limits restores, which have no rate setting of their own
   */
  NodeBackups(
      NodeConfig config,
      Surroundings node,
      BackgroundThrottle throttle,
      BackgroundThrottle restores,
      DiskSpace disk,
      BooleanSupplier stopping) {
    String nodeId = config.node().id();
    this.feed = node.feed();
    this.groups = node.groups();
    this.store = new BackupStore(config.backup());
    this.archiver = new Archiver(store, config.backup().archiveMs(), throttle, stopping);
    this.watch = new BackupStoreWatch(store, feed, groups, node.states(), node.catalog());
    BackupCopier copier =
        new BackupCopier(
            nodeId,
            store,
            throttle,
            restores,
            new BackupWitness(nodeId, node.peers()),
            new RestoreStart(store, node.catalog(), restores, archiver, node.recordCutSoon()));
    this.steps = new BackupSteps(copier, stopping, disk::isNearlyFull, System::nanoTime);
    var unused =
        feed.subscribe(view -> store.expect(view.getCluster().getBackupStore().getStoreId()));
    node.catalog().prepareBy(new BackupPreparation(feed, node.cuts(), store, watch));
  }

  /** What an operator should know of backups on this node. Thread-safe. */
  List<Finding> findings() {
    long nowMs = System.currentTimeMillis();
    long intervalMs = archiver.intervalMs();
    List<Finding> findings = new ArrayList<>();
    watch.failure().map(BackupFindings::store).ifPresent(findings::add);
    archiver
        .largestLag()
        .flatMap(lag -> BackupFindings.lag(lag, intervalMs))
        .ifPresent(findings::add);
    BackupFindings.rival(archiver.rivalAtMs(), intervalMs, nowMs).ifPresent(findings::add);
    if (groups.serving(CatalogKeys.GROUP).filter(meta -> meta.replica().isLeader()).isPresent()) {
      feed.current()
          .ifPresent(
              view -> findings.addAll(BackupFindings.ofCatalog(view, intervalMs > 0, nowMs)));
    }
    return findings;
  }

  void stop() {
    steps.stop();
    archiver.stop();
    watch.stop();
  }
}
