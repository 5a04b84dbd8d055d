package io.quorate.storage.node;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.model.audit.RangeDeletionJournal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.runtime.clock.ClockPoll;
import io.quorate.storage.background.backup.store.BackupStoreReload;
import io.quorate.storage.background.backup.transfer.ResultAudit;
import io.quorate.storage.background.backup.transfer.TransferRunner;
import io.quorate.storage.background.cut.CutCoordinator;
import io.quorate.storage.background.cut.CutParticipant;
import io.quorate.storage.background.cut.CutRecorder;
import io.quorate.storage.background.cut.CutRounds;
import io.quorate.storage.background.cut.CutService;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.client.CatalogFollower;
import io.quorate.storage.cluster.client.ClusterJoin;
import io.quorate.storage.cluster.client.LeaderCalls;
import io.quorate.storage.cluster.client.MetaCalls;
import io.quorate.storage.cluster.client.PeerCalls;
import io.quorate.storage.cluster.client.UsageReporter;
import io.quorate.storage.cluster.founding.Founding;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.control.admin.Administration;
import io.quorate.storage.control.autopilot.NodeDemand;
import io.quorate.storage.control.catalog.CatalogService;
import io.quorate.storage.control.catalog.ReplacementKeyGeneration;
import io.quorate.storage.control.catalog.SigningKeyGeneration;
import io.quorate.storage.control.controller.ClusterObserver;
import io.quorate.storage.control.controller.ExpiringApiKeys;
import io.quorate.storage.control.controller.LeaderSpreader;
import io.quorate.storage.control.controller.MetaLeader;
import io.quorate.storage.control.controller.MetaRecovery;
import io.quorate.storage.control.controller.NodeBackups;
import io.quorate.storage.control.controller.NodeReporter;
import io.quorate.storage.control.controller.QuorumProbe;
import io.quorate.storage.control.controller.Reconciler;
import io.quorate.storage.control.controller.RecoveryAdmission;
import io.quorate.storage.control.controller.RecoveryGate;
import io.quorate.storage.control.controller.RevisionFloors;
import io.quorate.storage.control.job.JobRunner;
import io.quorate.storage.control.job.membership.MembershipSteps;
import io.quorate.storage.control.job.move.MoveCalls;
import io.quorate.storage.control.job.move.MoveDrivers;
import io.quorate.storage.control.job.move.MoveService;
import io.quorate.storage.control.takeover.NodeTakeovers;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.TaskTimer;
import io.quorate.storage.data.quota.ClusterUsage;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.data.replica.SnapshotSchedule;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.storage.platform.config.BackupConfig;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.config.SharedSettings;
import io.quorate.storage.platform.identity.NodeIdentity;
import io.quorate.storage.service.internal.AutopilotService;
import io.quorate.storage.service.machine.MachineService;
import java.util.Comparator;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

/**
 * Wires the control plane: the catalog, cuts and backups, the reconciler, and the node's reports.
 */
final class ControllerWiring {
  final NodeStates states = new NodeStates();
  final CatalogService catalog;
  final CutService cuts;
  final PeerCalls peerCalls;
  final ClusterUsage usage = new ClusterUsage();
  final MoveService moves;
  final MoveDrivers moveDrivers;
  final JobRunner jobs;
  final ExpiringApiKeys expiringKeys = new ExpiringApiKeys();
  final QuorumProbe quorums;
  final AutopilotService autopilot;
  final NodeTakeovers takeovers;
  final NodeBackups backups;
  final TransferRunner transfers;
  final RangeDeletionJournal deletions;
  final Founding founding;
  final LeaderSpreader spreader;
  final CutRecorder recorder;

  private final ProcessWiring process;
  private final NetworkWiring network;
  private final Replicas replicas;
  private final ClusterObserver observer;
  private final RevisionFloors floors;
  private final RecoveryGate recoveries;
  private final Reconciler reconciler;

  private final CatalogFollower follower;

  ControllerWiring(ProcessWiring process, NetworkWiring network, ReplicaWiring local) {
    NodeConfig config = process.config;
    CatalogFeed feed = process.feed;
    this.process = process;
    this.network = network;
    this.replicas = local.replicas;
    this.floors = new RevisionFloors(process.directory, local.archives);
    this.catalog = new CatalogService(feed, replicas, () -> administration(process.live.get()));
    this.follower =
        new CatalogFollower(
            process.vertx,
            network.newClient(),
            feed,
            this::needsRemoteCatalog,
            network.addresses::catalogNodes);

    this.peerCalls = network.calls;
    this.founding =
        new Founding(
            config,
            process.directory,
            network.peers,
            peerCalls,
            network.discovery::current,
            () -> replicas.open(CatalogKeys.GROUP, config.metaMembers(), 0));
    CutParticipant participant = new CutParticipant(replicas);
    CutCoordinator coordinator =
        new CutCoordinator(
            feed, CutRounds.of(process.nodeId, participant, peerCalls), process.clock::nowMs);
    this.cuts = new CutService(coordinator, participant);
    // Large pages have their own connections, so that they don't delay cuts.
    PeerCalls moveCalls = new PeerCalls(process.vertx, network.newClient(), network.addresses::of);
    this.recorder = newRecorder(local, coordinator);
    this.takeovers = newTakeovers();
    this.backups = backups(local, coordinator, peerCalls, moveCalls);

    this.moves = new MoveService(replicas, feed);
    this.moveDrivers =
        new MoveDrivers(
            new MoveCalls(process.nodeId, moves, moveCalls, feed),
            feed,
            catalog,
            states,
            usage,
            local.throttle);
    MembershipSteps members = new MembershipSteps(process.nodeId);
    spreader = new LeaderSpreader(process.nodeId);
    long electionTimeoutMs = config.raft().electionTimeoutMs();
    this.quorums =
        new QuorumProbe(
            peerCalls::call,
            () -> process.directory.identity().clusterId(),
            network.addresses::allNodeIds);
    this.recoveries = new RecoveryGate(process.nodeId, quorums, floors, electionTimeoutMs);
    catalog.prepareBy(new RecoveryAdmission(quorums, electionTimeoutMs));
    ThreadFactory keyThreads = new DefaultThreadFactory("signing-key", true);
    catalog.prepareBy(
        new SigningKeyGeneration(
            task -> keyThreads.newThread(task).start(), config.cluster().masterKeys()));
    catalog.prepareBy(
        new ReplacementKeyGeneration(
            task -> keyThreads.newThread(task).start(), process.config.cluster().masterKeys()));
    MetaRecovery recovery =
        new MetaRecovery(process.directory, floors, catalog, quorums, electionTimeoutMs);
    this.observer =
        new ClusterObserver(
            peerCalls, process.clock, () -> SharedSettings.ofAutopilot(process.live.get()));
    this.autopilot = new AutopilotService(feed, replicas, observer::current);
    this.jobs = new JobRunner(() -> process.live.get().controller().jobDeadlineMs());
    this.reconciler =
        new Reconciler(
            process.directory,
            network.peers,
            replicas,
            feed,
            new MetaLeader(
                process.live,
                process.clock,
                process.origin,
                recovery,
                states,
                observer,
                moveDrivers,
                jobs,
                expiringKeys,
                network.peers,
                network.addresses::initial,
                replicas,
                catalog),
            floors,
            recoveries,
            members,
            spreader,
            backups,
            new SnapshotSchedule(() -> process.live.get().raft(), local.archives));

    NodeReporter reporter =
        new NodeReporter(
            this::processState, replicas, network.addresses, feed, members, backups, spreader);
    MetaCalls meta = new MetaCalls(network.newClient(), reporter::metaLeaderAddresses);
    UsageReporter reports = new UsageReporter(process.nodeId, meta, local.usage, reporter);
    Runnable report = new RepeatedTask("reporting a change", reports::reportNow);
    members.onProgress(() -> process.scheduler.execute(report));
    backups.onProgress(() -> process.scheduler.execute(report));
    process.everySecond("reporting to the leader of meta", 1, reports::tick);

    this.transfers =
        new TransferRunner(
            backups.store(),
            process.nodeId,
            local.throttle.limitedTo(() -> process.live.get().backup().bytesPerSecond()),
            process.clock::nowMs,
            new ResultAudit(meta::audit),
            TransferRunner.IDLE_TIMEOUT);
    process.everySecond(
        "deleting the remains of uploads",
        1,
        () -> feed.current().ifPresent(view -> transfers.tick(view.getCluster().getClusterId())));

    this.deletions = new RangeDeletionJournal(meta::audit);
    process.everySecond("auditing range deletions", 1, deletions::flush);
    config.join().ifPresent(this::join);
    keepTime();
  }

  private static Administration administration(NodeConfig config) {
    return new Administration(
        config.raft().historyMs(), config.cluster().masterKeys(), config.backup().ownerRestores());
  }

  private CutRecorder newRecorder(ReplicaWiring local, CutCoordinator coordinator) {
    long startMs = MonotonicClock.nowMs();
    TaskTimer timer = TaskTimer.of(process.scheduler);
    return new CutRecorder(
        coordinator,
        process.feed,
        replicas,
        () ->
            process.live.get().backup().archiveMs() > 0
                && !local.isDiskFull()
                && !process.scheduler.isShutdown(),
        task -> timer.after(0, new RepeatedTask("recording a cut", task)),
        () -> MonotonicClock.nowMs() - startMs);
  }

  private NodeTakeovers newTakeovers() {
    NodeTakeovers created =
        new NodeTakeovers(
            process.directory.path(),
            process::clusterId,
            process.feed,
            process.config.backup().isReadOnly());
    var leader =
        new LeaderCalls<CatalogChange, CatalogChanged>(
            process.nodeId, peerCalls, process.feed, Methods.CATALOG_CHANGE, catalog::change);
    process.saveEverySecond("saving a takeover", created::save);
    process.everySecond("reporting a takeover", 1, () -> created.report(leader));
    return created;
  }

  private NodeBackups backups(
      ReplicaWiring local, CutCoordinator coordinator, PeerCalls peerCalls, PeerCalls pageCalls) {
    Supplier<BackupConfig> config = () -> process.live.get().backup();
    recorder.start(process.scheduler);
    NodeBackups backups =
        new NodeBackups(
            process.live,
            process.origin,
            takeovers,
            process.clock,
            process.feed,
            replicas,
            states,
            catalog,
            coordinator,
            recorder::recordSoon,
            peerCalls,
            pageCalls,
            local.throttle.limitedTo(() -> config.get().bytesPerSecond()),
            local.throttle,
            local.usage,
            process.stopping::get);
    BackupStoreReload reload = new BackupStoreReload(backups.store(), config.get());
    process.live.beforeReload(next -> reload.check(next.backup()));
    process.live.onReload(next -> reload.apply(next.backup()));
    process.everySecond("checking the backup store", 0, backups::tickStoreMonitor);
    process.everySecond("learning when this copy of the cluster began", 0, backups::tickGossip);
    return backups;
  }

  MachineService newMachineService() {
    var meta =
        new LeaderCalls<CatalogChange, CatalogChanged>(
            process.nodeId, peerCalls, process.feed, Methods.CATALOG_CHANGE, catalog::change);
    return new MachineService(
        process.authority,
        process.feed::require,
        change -> meta.call(CatalogKeys.GROUP, change, MachineService.LEADER_TIMEOUT_MS),
        process.clock::nowMs);
  }

  private void keepTime() {
    ClockPoll poll = new ClockPoll(process.clock, process.feed::current, this::readClock);
    new RepeatedTask("reading the voters' clocks", poll::tick)
        .start(process.scheduler, 0, ClockPoll.TICK_MS);
    process.saveEverySecond(
        "saving the cluster time", () -> process.clockFile.saveIfDue(process.clock));
  }

  private CompletionStage<NodeStatus> readClock(
      String nodeId, StatusRequest request, long timeoutMs) {
    return nodeId.equals(process.nodeId)
        ? network.longPolls.clock(request, nodeId)
        : peerCalls.call(nodeId, Methods.NODE_STATUS, request, timeoutMs);
  }

  private NodeState.Builder processState() {
    return NodeState.newBuilder()
        .setNode(process.nodeRecord())
        .setNodeStartedAtMs(process.startedAtMs)
        .setProcessId(process.processId)
        .putAllRejectedRecoveries(recoveries.rejections())
        .putAllRemovedGroups(
            process.directory.identity().removalsLostBy(process.feed.tenants().view()));
  }

  /**
   * Whether the local replica of {@code meta}, if there is one, may be stale. A removed replica has
   * no leader and gets no updates, and a removed learner may not even notice that.
   */
  private boolean needsRemoteCatalog() {
    return process.feed.current().isEmpty()
        || replicas
            .serving(CatalogKeys.GROUP)
            .map(Group::replica)
            .filter(meta -> !meta.isLearner())
            .filter(meta -> meta.isLeader() || !reconciler.isLocalCatalogStale())
            .map(RaftReplica::leaderId)
            .isEmpty();
  }

  private void join(NodeConfig.Join join) {
    ClusterJoin joining =
        new ClusterJoin(
            network.newClient(),
            process.nodeRecord(),
            join.token().reveal(),
            this::hasJoined,
            network.addresses::otherNodes);
    process.everySecond("joining the cluster", 0, joining::tick);
  }

  /** Whether a catalog has listed this node, and no recovery of the catalog has undone that. */
  private boolean hasJoined() {
    NodeIdentity self = process.directory.identity();
    return self.peers().containsKey(self.nodeId())
        && process.feed.current().filter(self::isForgottenBy).isEmpty();
  }

  /** The usage of all tenants, which is not settled unless this node leads {@code meta}. */
  UsageTotals usageOfAllTenants() {
    return replicas
        .led(CatalogKeys.GROUP)
        .flatMap(meta ->
            process
                .feed
                .current()
                .map(view ->
                    usage.of(meta.replica().status().term(), 0, view, MonotonicClock.nowMs())))
        .orElse(UsageTotals.getDefaultInstance());
  }

  /** Connects a replica that was just opened to the control plane. */
  void opened(Group group) {
    group.fenceBy(takeovers.fence()::refusal);
    floors.opened(group);
    if (group.isMeta()) {
      group.onPublished(position -> reconciler.kick());
      recorder.attach(group);
    }
  }

  /** Opens the known replicas at once; they are reconciled with the catalog when they run. */
  void start() {
    NodeIdentity known = process.directory.identity();
    known.replicas().entrySet().stream()
        // Open meta first: restarting gateways wait for the catalog, not for large groups.
        .sorted(Comparator.comparing(replica -> !replica.getKey().equals(CatalogKeys.GROUP)))
        .forEach(replica ->
            replicas.open(
                replica.getKey(),
                replica.getValue(),
                known.joined().getOrDefault(replica.getKey(), 0L)));
    if (process.config.discovers()) {
      process.everySecond("discovering nodes", 0, network.discovery::tick);
    }
    founding.start(process.scheduler);
    reconciler.start(
        new RepeatedTask("checking the source of the catalog", follower::wakeIfNeeded));
    follower.start();
  }

  void stop() {
    follower.stop();
    reconciler.stop();
    backups.stop();
    transfers.stop();
    moveDrivers.stop();
  }

  /** See {@link NodeDemand}; 0 unless this node leads meta. */
  int missingNodes() {
    return replicas
        .led(CatalogKeys.GROUP)
        .flatMap(meta -> process.feed.current())
        .map(view ->
            observer
                .current()
                .map(seen -> NodeDemand.missing(view, seen))
                .orElseGet(() -> NodeDemand.missing(view)))
        .orElse(0);
  }
}
