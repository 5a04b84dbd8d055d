package io.quorate.storage.control.controller;

import io.quorate.internal.v1.BackupStoreRecord;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.NodeState.LedGroup;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.runtime.clock.ClusterClock;
import io.quorate.runtime.settings.KeyFileGuard;
import io.quorate.runtime.settings.LiveConfig;
import io.quorate.storage.background.backup.archive.Archiver;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.StoreProbe;
import io.quorate.storage.background.backup.survey.StoreSurvey;
import io.quorate.storage.background.cut.Cuts;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.client.PeerCalls;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.control.catalog.CatalogService;
import io.quorate.storage.control.job.backup.BackupCopier;
import io.quorate.storage.control.job.backup.BackupFindings;
import io.quorate.storage.control.job.backup.BackupHolds;
import io.quorate.storage.control.job.backup.BackupPreparation;
import io.quorate.storage.control.job.backup.BackupStatusRequests;
import io.quorate.storage.control.job.backup.BackupSteps;
import io.quorate.storage.control.job.backup.BackupStoreMonitor;
import io.quorate.storage.control.job.backup.BackupSurveyor;
import io.quorate.storage.control.job.backup.BackupTestSteps;
import io.quorate.storage.control.job.backup.BackupWitness;
import io.quorate.storage.control.job.backup.InventoryKeeper;
import io.quorate.storage.control.job.backup.OriginGossip;
import io.quorate.storage.control.job.backup.RestorePreviews;
import io.quorate.storage.control.job.backup.RestoreStart;
import io.quorate.storage.control.job.revert.RevertCalls;
import io.quorate.storage.control.job.revert.RevertHolds;
import io.quorate.storage.control.job.revert.RevertService;
import io.quorate.storage.control.job.revert.RevertSteps;
import io.quorate.storage.control.job.step.JobHistory;
import io.quorate.storage.control.job.step.PauseKeeper;
import io.quorate.storage.control.takeover.NodeTakeovers;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Groups;
import io.quorate.storage.data.quota.UsageLedger;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.identity.CopyOrigin;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A node's part in backups and reverts, as the rest of the node uses it: the steps of jobs, the
 * archiver of changes, the monitor of the backup store, and the guard of the key files. The tick
 * methods are for one thread each.
 */
public final class NodeBackups {
  private final BackupStore store;
  private final BackupSteps steps;
  private final BackupTestSteps tests;
  private final BackupSurveyor surveyor;
  private final BackupStatusRequests statusRequests;
  private final RevertSteps reverts;
  private final RestorePreviews previews;
  private final JobHistory history;
  private final PauseKeeper pauses;
  private final Archiver archiver;
  private final BackupStoreMonitor monitor;
  private final KeyFileGuard keyFiles;
  private final CopyOrigin origin;
  private final ClusterClock clock;
  private final OriginGossip gossip;
  private final CatalogFeed feed;
  private final Groups groups;
  private final NodeTakeovers takeovers;

  /**
   * Opens the configured store.
   *
   * @param recordCutSoon triggers the next periodic cut
   * @param pageCalls for calls with large responses
   * @param throttle limits backups and the archive
   * @param restores limits restores and reverts, which have no rate setting of their own
   */
  public NodeBackups(
      LiveConfig<NodeConfig> config,
      CopyOrigin origin,
      NodeTakeovers takeovers,
      ClusterClock clock,
      CatalogFeed feed,
      Groups groups,
      NodeStates states,
      CatalogService catalog,
      Cuts cuts,
      Runnable recordCutSoon,
      PeerCalls peers,
      PeerCalls pageCalls,
      BackgroundThrottle throttle,
      BackgroundThrottle restores,
      UsageLedger usage,
      BooleanSupplier stopping) {
    String nodeId = config.get().node().id();
    this.origin = origin;
    this.clock = clock;
    this.gossip =
        new OriginGossip(nodeId, config.get().node().advertise().toString(), origin, peers);
    this.feed = feed;
    this.groups = groups;
    this.takeovers = takeovers;
    this.store = new BackupStore(config.get().backup());
    this.archiver =
        new Archiver(
            store,
            () -> takeovers.archiveIntervalMs(config.get().backup().archiveMs()),
            throttle,
            stopping,
            clock::nowMs);
    this.monitor = new BackupStoreMonitor(store, feed, groups, states, catalog);
    this.keyFiles = new KeyFileGuard(config, config.get().cluster().masterKeys(), feed::current);
    StoreProbe probe = new StoreProbe(store);
    keyFiles.add(
        () -> config.get().backup().keys(),
        keyIds -> probe.neededAmong(keyIds, config.get().backup(), true));
    RestoreStart restoreStart = new RestoreStart(store, catalog, archiver, recordCutSoon);
    this.previews = new RestorePreviews(nodeId, restoreStart, groups, feed, pageCalls, restores);
    BackupCopier copier =
        new BackupCopier(
            nodeId,
            store,
            throttle,
            restores,
            new BackupWitness(nodeId, peers),
            origin::beganAtMs,
            restoreStart);
    this.steps = new BackupSteps(copier, stopping, System::nanoTime);
    this.surveyor =
        new BackupSurveyor(
            store,
            () -> config.get().backup(),
            new StoreSurvey(store, restores, stopping),
            monitor,
            archiver,
            feed,
            groups,
            states,
            clock::nowMs);
    this.statusRequests = new BackupStatusRequests(surveyor, feed, groups);
    this.tests = new BackupTestSteps(store, surveyor.cache(), restores, stopping);
    RevertHolds revertHolds = new RevertHolds(() -> config.get().raft().historyMs());
    this.history = new JobHistory(new BackupHolds(), revertHolds);
    this.pauses = new PauseKeeper(restores, stopping);
    this.reverts =
        new RevertSteps(
            restores,
            (group, tenantId) ->
                usage.total(group.groupId(), tenantId, group.machine().share(tenantId)),
            new RevertCalls(nodeId, new RevertService(groups, feed), pageCalls, feed, stopping),
            revertHolds,
            stopping);
    var _ = feed.subscribe(this::follow);
    takeovers.start(store, catalog, groups, clock::nowMs, () -> config.get().backup().archiveMs());
    catalog.prepareBy(
        new BackupPreparation(feed, cuts, store, monitor, () -> archiver.intervalMs() > 0));
    catalog.prepareBy((change, submit) -> previews.checkDryRun(change, clock.nowMs()));
  }

  private void follow(CatalogView view) {
    BackupStoreRecord adopted = view.getCluster().getBackupStore();
    store.expect(adopted.getStoreId());
    store.trust(InventoryKeeper.trust(view));
    if (adopted.hasKeys()) {
      store.acceptKeys(adopted.getKeys().getKeyIdsList());
    }
    if (FormatLevel.OPERATIONS.isActiveIn(view)) {
      store.keepLedger(clock::nowMs);
    }
  }

  public BackupStatusRequests statusRequests() {
    return statusRequests;
  }

  public BackupSurveyor surveyor() {
    return surveyor;
  }

  public BackupStore store() {
    return store;
  }

  public RestorePreviews previews() {
    return previews;
  }

  public Archiver archiver() {
    return archiver;
  }

  /** Sets the action that reports the result of a step to the leader of {@code meta} at once. */
  public void onProgress(Runnable reportNow) {
    steps.onProgress(reportNow);
    tests.onProgress(reportNow);
    reverts.onProgress(reportNow);
  }

  /** Runs the steps of jobs for a local replica, and archives its changes. */
  public void tick(Group group, CatalogView view) {
    history.tick(group, view);
    pauses.tick(group, view);
    reverts.tick(group, view);
    steps.tick(group, view);
    tests.tick(group, view);
    archiver.tick(group, view);
  }

  public void tickStoreMonitor() {
    monitor.tick();
    keyFiles.tick();
    surveyor.tick();
  }

  public void tickGossip() {
    gossip.correct(clock.time());
    feed.current().ifPresent(gossip::tick);
  }

  /** Adds the results of a group's steps to the report for the leader of {@code meta}. */
  public void addTo(LedGroup.Builder report) {
    report
        .addAllBackupSteps(steps.results(report.getGroupId()))
        .addAllBackupSteps(tests.results(report.getGroupId()))
        .addAllRevertSteps(reverts.results(report.getGroupId()))
        .setArchiveBehind(archiver.isBehind(report.getGroupId()))
        .setArchiveGapAtMs(archiver.gapAtMs(report.getGroupId()));
    archiver
        .archived(report.getGroupId())
        .ifPresent(end ->
            report.setArchivedRevision(end.getRevision()).setArchivedHistoryId(end.getHistoryId()));
  }

  /**
   * Adds findings, the progress of running steps and the origin of this copy to the node's status.
   */
  public void addTo(NodeStatus.Builder status, StatusRequest request) {
    status
        .addAllFindings(findings())
        .addAllCopies(steps.progress())
        .addAllCopies(tests.progress())
        .addAllCopies(reverts.progress());
    // A clone's catalog has the original's addresses, so its nodes may call this one.
    String caller = request.getCallerAddress();
    if (caller.isEmpty()
        || feed.tenants().view().getNodesList().stream()
            .anyMatch(node -> node.getAddress().equals(caller))) {
      status.setCopyBeganAtMs(origin.beganAtMs());
    }
  }

  private List<Finding> findings() {
    long nowMs = clock.nowMs();
    long intervalMs = archiver.intervalMs();
    List<Finding> findings = new ArrayList<>(takeovers.findings());
    monitor.failure().map(BackupFindings::store).ifPresent(findings::add);
    archiver
        .largestLag()
        .flatMap(lag -> BackupFindings.lag(lag, intervalMs))
        .ifPresent(findings::add);
    BackupFindings.sharedStore(archiver.rivalAtMs(), intervalMs, nowMs).ifPresent(findings::add);
    if (groups.led(CatalogKeys.GROUP).isPresent()) {
      feed.current()
          .ifPresent(
              view -> findings.addAll(BackupFindings.ofCatalog(view, intervalMs > 0, nowMs)));
    }
    findings.addAll(surveyor.findings());
    feed.current()
        .ifPresent(view ->
            view.getGroupsList().stream()
                .flatMap(record -> groups.led(record.getGroupId()).stream())
                .flatMap(group -> PauseKeeper.findings(group, view))
                .forEach(findings::add));
    return findings;
  }

  public void stop() {
    steps.stop();
    tests.stop();
    surveyor.stop();
    statusRequests.stop();
    reverts.stop();
    pauses.stop();
    previews.stop();
    archiver.stop();
    monitor.stop();
    takeovers.stop();
  }
}
