package io.quorate.storage.node;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Use;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.storage.background.scrub.LogScrub;
import io.quorate.storage.background.scrub.PeerScrubs;
import io.quorate.storage.background.scrub.Scrubber;
import io.quorate.storage.cluster.client.PeerCalls;
import io.quorate.storage.cluster.client.TxnCalls;
import io.quorate.storage.cluster.health.NodeDisks;
import io.quorate.storage.cluster.health.ReplicaDisks;
import io.quorate.storage.control.job.membership.ReplicaCopyPace;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.commit.TxnCoordinator;
import io.quorate.storage.data.group.Expirer;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.GroupClock;
import io.quorate.storage.data.group.GroupLimits;
import io.quorate.storage.data.group.HistoryBudget;
import io.quorate.storage.data.group.Housekeeping;
import io.quorate.storage.data.group.TaskTimer;
import io.quorate.storage.data.mvcc.MvccStores;
import io.quorate.storage.data.mvcc.mapdb.MapDbStores;
import io.quorate.storage.data.quota.LimitsFile;
import io.quorate.storage.data.quota.TenantRules;
import io.quorate.storage.data.quota.UsageLedger;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.RaftReplica.Member;
import io.quorate.storage.data.raft.jraft.JRaftEngine;
import io.quorate.storage.data.raft.jraft.ReplicaOptions;
import io.quorate.storage.data.raft.log.LogDamage;
import io.quorate.storage.data.raft.log.LogDamageException;
import io.quorate.storage.data.raft.log.SharedLog;
import io.quorate.storage.data.reads.DiskReads;
import io.quorate.storage.data.reads.FairReads;
import io.quorate.storage.data.replica.CheckpointSchedule;
import io.quorate.storage.data.replica.GroupSnapshots;
import io.quorate.storage.data.replica.IncrementSchedule;
import io.quorate.storage.data.replica.ReplicaFactory;
import io.quorate.storage.data.replica.ReplicaFailure;
import io.quorate.storage.data.replica.ReplicaState;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.data.replica.SnapshotArchives;
import io.quorate.storage.data.snapshot.SnapshotDamagedException;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.finding.DamageCounts;
import io.quorate.storage.platform.finding.DamageCounts.FileKind;
import io.quorate.storage.platform.identity.DataDirectory;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import io.quorate.storage.platform.throttle.CpuLoad;
import io.quorate.storage.platform.throttle.NodeLoad;
import io.quorate.storage.platform.throttle.WorkClock;
import io.quorate.storage.service.internal.TxnService;
import io.quorate.storage.service.metrics.GroupMetrics;
import io.quorate.storage.service.metrics.HistoryMetrics;
import io.quorate.storage.service.metrics.RaftMetrics;
import io.quorate.storage.service.metrics.SlowWrites;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Wires this node's replicas. Each is a state machine, a Raft replica, and a group on top. */
final class ReplicaWiring implements ReplicaFactory {
  private static final int READ_THREADS = Math.max(2, Runtime.getRuntime().availableProcessors());
  private static final int MAX_QUEUED_READS = 1_024;
  private static final long SAVING_CHECK_MS = 500;

  final UsageLedger usage = new UsageLedger();
  final SharedLog log;
  final BackgroundThrottle throttle;
  final JRaftEngine raft;
  final NodeDisks disk;
  final SnapshotArchives archives;
  final Replicas replicas;
  final Scrubber scrubber;
  final TxnService transactions;
  final SlowWrites slowWrites;
  final DamageCounts damage = new DamageCounts();

  /** Called with the group of each deleted replica. It is set before the node starts. */
  volatile Consumer<String> onDeleted = groupId -> {};

  private final ProcessWiring process;
  private final DataDirectory directory;
  private final Consumer<Group> onOpened;
  private final MvccStores stores;
  private final HistoryBudget historyBudget;
  final PeerScrubs peerScrubs;
  private final ReplicaDisks replicaDisks;
  private final TxnCalls txnCalls;
  private final TenantRules tenantRules = new TenantRules(usage);
  private final LimitsFile limits;
  private final ExecutorService readThreads;
  private final Executor reads;
  private final ExecutorService diskThreads;
  private final DiskReads diskReads;

  /** Writes one snapshot at a time, so that a node with many groups keeps capacity for requests. */
  private final ExecutorService snapshotThread =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("snapshots", true));

  /** Checkpoints bound the time of a start, so they wait for no other background work. */
  private final ScheduledExecutorService checkpointThread =
      Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("checkpoints", true));

  /** Increments have a thread of their own, because a full snapshot can take many minutes. */
  private final ScheduledExecutorService incrementThread =
      Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("increments", true));

  /**
   * @param onOpened called with each group before it gets requests
   */
  ReplicaWiring(
      ProcessWiring process, NetworkWiring network, SharedLog log, Consumer<Group> onOpened) {
    this.process = process;
    this.directory = process.directory;
    this.log = log;
    this.onOpened = onOpened;
    this.slowWrites =
        new SlowWrites(() -> process.live.get().node().slowWriteMs(), process.registry);
    this.readThreads = newReadThreads("reads", READ_THREADS);
    this.reads = new FairReads(readThreads, MAX_QUEUED_READS);
    this.diskThreads = newReadThreads("disk-reads", DiskReads.THREADS);
    this.diskReads = new DiskReads(new FairReads(diskThreads, MAX_QUEUED_READS));
    this.throttle = newThrottle();
    this.stores = new MapDbStores(throttle::pass);
    this.raft =
        new JRaftEngine(
            network.transportOptions(),
            log,
            replicaOptions(process.config),
            process.memory,
            new ReplicaCopyPace(throttle, process.feed::current, process.stopping::get));
    this.disk = NodeDisks.of(directory.path(), process.config.node().storeDir(), process.scheduler);
    this.historyBudget = new HistoryBudget(disk::smallestTotalBytes);
    this.archives = new SnapshotArchives(directory.path(), process.nodeId);
    Supplier<NodeConfig.Integrity> integrity = () -> process.live.get().integrity();
    this.replicas =
        new Replicas(process.nodeId, this, () -> integrity.get().repairsPerDay(), damage);
    PeerCalls calls = network.calls;
    this.peerScrubs = new PeerScrubs(process.nodeId, calls, process.feed);
    this.replicaDisks =
        new ReplicaDisks(
            process.nodeId,
            disk,
            process.feed::current,
            (nodeId, request, timeoutMs) ->
                calls.call(nodeId, Methods.NODE_STATUS, request, timeoutMs));
    this.transactions = new TxnService(replicas, process.feed);
    this.txnCalls =
        new TxnCalls(
            process.nodeId,
            new PeerCalls(process.vertx, network.newClient(), network.addresses::of),
            process.feed,
            transactions::call);
    this.scrubber =
        new Scrubber(
            replicas,
            new LogScrub(log::scrubSegments, raft::scrubEntries),
            peerScrubs,
            throttle.limitedTo(() -> integrity.get().scrubBytesPerSecond()),
            damage,
            () -> integrity.get().scrubIntervalMs(),
            this::isRestoring);
    this.limits = new LimitsFile(directory.path(), tenantRules, usage);
    limits.load(directory.identity().clusterId());
    process.saveEverySecond(
        "saving the limits", () -> limits.saveIfChanged(process.feed.tenants()));
    var _ = process.feed.subscribe(view -> tenantRules.learn(process.feed.tenants()));
    disk.refresh();
    scheduleCheckpoints();
    scheduleIncrements();
    process.everySecond("checking free disk space", 1, disk::refresh);
    process.everySecond(
        "polling the disks of replicas", 1, () -> replicaDisks.tick(replicas.serving().toList()));
    process.everySecond("connecting to nodes", 1, () -> network.followCatalog(raft.transport()));
    // After all nodes have moved, only the plain list in join has a member's peers.
    if (process.config.join().isPresent()
        && !process.config.discovers()
        && !directory.identity().isEmpty()) {
      process.everySecond("discovering moved nodes", 0, network.discovery::tick);
    }
  }

  private ExecutorService newReadThreads(String name, int wanted) {
    int threads = Math.min(wanted, process.memory.maxThreads());
    return new ThreadPoolExecutor(
        threads,
        threads,
        0,
        TimeUnit.SECONDS,
        new ArrayBlockingQueue<>(MAX_QUEUED_READS),
        new DefaultThreadFactory(name, true));
  }

  private BackgroundThrottle newThrottle() {
    LongSupplier frames =
        () ->
            process.registry.find("quorate_data_frames").counters().stream()
                .mapToLong(counter -> (long) counter.count())
                .sum();
    int cores = Runtime.getRuntime().availableProcessors();
    return new BackgroundThrottle(
        new NodeLoad(frames, new CpuLoad(), log::writtenBytes, cores), WorkClock.SYSTEM);
  }

  private static ReplicaOptions replicaOptions(NodeConfig config) {
    return new ReplicaOptions(config.raft().electionTimeoutMs(), config.raft().snapshotLogBytes())
        .with(config.raft().replication());
  }

  private static Housekeeping.Settings housekeeping(NodeConfig config) {
    Housekeeping.Settings defaults = Housekeeping.Settings.DEFAULT;
    return new Housekeeping.Settings(
        defaults.intervalMs(),
        config.raft().historyMs(),
        defaults.windowRevisions(),
        config.raft().historyBytes(),
        defaults.checkpointEveryMs());
  }

  @Override
  public ReplicaState.Serving open(String groupId, List<String> voters, long joinedEpoch) {
    Path home = archives.home(groupId);
    scrubber.opened(groupId, !log.exists(groupId));
    createLog(groupId, voters, joinedEpoch);
    AtomicBoolean closing = new AtomicBoolean();
    GroupSnapshots snapshots =
        new GroupSnapshots(
            groupId,
            home,
            () -> directory.identity().clusterId(),
            archives.of(groupId),
            this::mayBeIncremental,
            throttle,
            () -> closing.get() || process.stopping.get());
    GroupStateMachine machine =
        GroupStateMachine.open(
            groupId, process.storeLocation.of(groupId), stores, snapshots, snapshotThread);
    machine.watch(disk.ofStores());
    List<Member> members =
        voters.stream().map(nodeId -> new Member(nodeId, false, 0, 0, false)).toList();
    RaftReplica replica = openRaft(groupId, members, machine, home);
    Group group =
        new Group(
            replica,
            machine,
            GroupLimits.DEFAULT,
            process.memory,
            reads,
            clock(),
            () -> replicaDisks.isFull(groupId));
    group.admitBy(tenantRules);
    group.readDiskOn(diskReads);
    if (!group.isMeta()) {
      group.limitDeletionsTo(() -> replicaDisks.spaceOf(groupId));
      group.limitJobsTo(() -> replicaDisks.aboveReserveBytes(groupId));
      group.requestIds().limitByPeers(() -> replicaDisks.lacksRequestIdMemory(groupId));
    }
    machine.saver().failWhile(disk.data()::isExhausted);
    group.observeWith(slowWrites);
    TxnCoordinator.attach(group, txnCalls);
    onOpened.accept(group);
    HistoryMetrics history = new HistoryMetrics(process.registry, groupId);
    Housekeeping housekeeping =
        new Housekeeping(
            group,
            () -> housekeeping(process.live.get()),
            new Housekeeping.Host(
                process.feed::current, historyBudget, disk::isNearlyFull, history::show),
            tenantRules::historyWindowMs,
            MonotonicClock::nowMs);
    housekeeping.start(process.scheduler);
    Expirer expirer = new Expirer(group, TaskTimer.of(process.scheduler));
    expirer.start();
    GroupMetrics metrics = new GroupMetrics(process.registry, group);
    RaftMetrics raftMetrics = new RaftMetrics(process.registry, replica, archives.of(groupId));
    return new ReplicaState.Serving(
        group,
        () -> {
          closing.set(true); // Cancels a snapshot that is being written.
          housekeeping.close();
          history.close();
          expirer.close();
          metrics.close();
          raftMetrics.close();
          group.close();
          if (machine.failure() instanceof SnapshotDamagedException) {
            peerScrubs.scrubOthers(groupId);
          }
        });
  }

  /** A small store gets full snapshots, which cost little and share no files with each other. */
  private boolean mayBeIncremental(long storeBytes) {
    return storeBytes > process.config.raft().snapshotLogBytes() / 2
        && process.feed.current().filter(FormatLevel.LARGE_DATA::isActiveIn).isPresent();
  }

  private void scheduleIncrements() {
    IncrementSchedule schedule = new IncrementSchedule(MonotonicClock::nowMs);
    Runnable tick = () -> schedule.tick(replicas.serving().toList(), disk.getAsBoolean());
    new RepeatedTask("writing increments", tick)
        .start(incrementThread, SAVING_CHECK_MS, SAVING_CHECK_MS);
  }

  private void scheduleCheckpoints() {
    CheckpointSchedule schedule =
        new CheckpointSchedule(process.config.raft().snapshotLogBytes(), MonotonicClock::nowMs);
    Runnable tick =
        () ->
            schedule.tick(
                replicas.serving().map(Group::machine).toList(), disk.ofStores().freeBytes());
    new RepeatedTask("writing checkpoints", tick)
        .start(checkpointThread, SAVING_CHECK_MS, SAVING_CHECK_MS);
  }

  boolean isRestoring() {
    return process
        .feed
        .current()
        .filter(view -> Claims.of(view).isHeld(Use.RESTORE, Use.RESTORE_IN_PLACE))
        .isPresent();
  }

  private GroupClock clock() {
    return new GroupClock(process.config.raft().electionTimeoutMs(), process.clock);
  }

  /**
   * Creates the log of a new replica. A known replica without a log has lost it, and then fails to
   * open.
   */
  private void createLog(String groupId, List<String> voters, long joinedEpoch) {
    if (!directory.identity().replicas().containsKey(groupId)) {
      if (!log.exists(groupId)) {
        log.create(groupId);
      }
      long deletedTerm = directory.identity().deletedTerms().getOrDefault(groupId, 0L);
      long floor =
          process
              .feed
              .current()
              .flatMap(view -> Memberships.group(view, groupId))
              .map(GroupRecord::getTermFloor)
              .orElse(0L);
      raft.raiseTerm(groupId, Math.max(deletedTerm, floor));
    }
    directory.recordReplica(groupId, voters, joinedEpoch);
  }

  @Override
  public boolean isDiskFull() {
    return disk.data().isExhausted() || disk.ofStores().isExhausted();
  }

  /** The node identity is changed last, so a deletion that a crash interrupts is repeated. */
  @Override
  public void delete(String groupId) {
    directory.recordDeletedTerm(groupId, log.termOf(groupId));
    log.destroy(groupId);
    process.storeLocation.deleteExternal(groupId);
    archives.delete(groupId);
    onDeleted.accept(groupId);
    directory.forgetReplica(groupId);
  }

  private RaftReplica openRaft(
      String groupId, List<Member> members, GroupStateMachine machine, Path home) {
    try {
      return raft.open(groupId, members, machine, home);
    } catch (LogDamageException e) {
      machine.close();
      LogDamage.Kind kind = e.damage().kind();
      FileKind file =
          switch (kind) {
            case WATERMARK_DAMAGED -> FileKind.WATERMARK;
            case SNAPSHOT_MISSING -> FileKind.SNAPSHOT;
            default -> FileKind.LOG;
          };
      String code = kind.name().toLowerCase(Locale.ROOT);
      throw new ReplicaFailure(code, file, e.damage().found() + ".", e);
    } catch (RuntimeException e) {
      Throwable reason = machine.failure();
      machine.close();
      throw reason instanceof RuntimeException failure ? failure : e;
    }
  }

  /** Stops Raft and the threads, after the replicas are closed. */
  void close() {
    raft.close();
    limits.saveIfChanged(process.feed.tenants());
    readThreads.shutdown();
    diskThreads.shutdown();
    snapshotThread.shutdown();
    incrementThread.shutdown();
    checkpointThread.shutdown();
  }
}
