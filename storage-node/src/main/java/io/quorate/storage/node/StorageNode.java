package io.quorate.storage.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.NodeState;
import io.quorate.proto.audit.RangeDeletionJournal;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.FormatLevel;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.metrics.MetricsHistory;
import io.quorate.proto.rpc.ServiceRecords;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.proto.tls.TlsFileException;
import io.quorate.proto.tls.TlsFiles;
import io.quorate.storage.admin.Administration;
import io.quorate.storage.catalog.CatalogFeed;
import io.quorate.storage.config.NodeConfig;
import io.quorate.storage.controller.MembershipSteps;
import io.quorate.storage.controller.MetaLeader;
import io.quorate.storage.controller.MetaRecovery;
import io.quorate.storage.controller.Reconciler;
import io.quorate.storage.controller.RevisionFloors;
import io.quorate.storage.cut.CutCoordinator;
import io.quorate.storage.cut.CutParticipant;
import io.quorate.storage.cut.CutRecorder;
import io.quorate.storage.cut.CutRounds;
import io.quorate.storage.cut.CutService;
import io.quorate.storage.group.Group;
import io.quorate.storage.group.Housekeeping;
import io.quorate.storage.health.DiskSpace;
import io.quorate.storage.health.NodeFindings;
import io.quorate.storage.health.NodeStates;
import io.quorate.storage.health.ReadProbes;
import io.quorate.storage.health.Readiness;
import io.quorate.storage.identity.DataDirectory;
import io.quorate.storage.identity.FormatLevelGuard;
import io.quorate.storage.identity.NodeIdentity;
import io.quorate.storage.identity.PeerIdentities;
import io.quorate.storage.metrics.MetricsServer;
import io.quorate.storage.metrics.NodeHistory;
import io.quorate.storage.metrics.NodeMetrics;
import io.quorate.storage.mvcc.mapdb.MapDbStores;
import io.quorate.storage.quota.ClusterUsage;
import io.quorate.storage.quota.TenantRules;
import io.quorate.storage.quota.UsageLedger;
import io.quorate.storage.raft.RaftReplica;
import io.quorate.storage.raft.jraft.JRaftEngine;
import io.quorate.storage.raft.jraft.ReplicaOptions;
import io.quorate.storage.raft.log.SharedLog;
import io.quorate.storage.raft.transport.RaftTransportOptions;
import io.quorate.storage.rates.RateShares;
import io.quorate.storage.reads.FairReads;
import io.quorate.storage.replica.LeadershipHandover;
import io.quorate.storage.replica.Replicas;
import io.quorate.storage.replica.SnapshotArchives;
import io.quorate.storage.replica.SnapshotSchedule;
import io.quorate.storage.rpc.RpcServer;
import io.quorate.storage.rpc.api.HealthService;
import io.quorate.storage.rpc.api.KvService;
import io.quorate.storage.rpc.client.AuditSender;
import io.quorate.storage.rpc.client.CatalogFollower;
import io.quorate.storage.rpc.client.ClusterJoin;
import io.quorate.storage.rpc.client.PeerCalls;
import io.quorate.storage.rpc.client.UsageReporter;
import io.quorate.storage.rpc.internal.CatalogService;
import io.quorate.storage.rpc.internal.DataService;
import io.quorate.storage.rpc.internal.RatesService;
import io.quorate.storage.rpc.internal.UsageService;
import io.quorate.storage.status.NodeReadiness;
import io.quorate.storage.throttle.BackgroundThrottle;
import io.quorate.storage.throttle.CpuLoad;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One storage node, wired by constructors. {@link #start} opens what is on disk, binds the ports
 * and returns; replicas open in the background, and {@code /readyz} reports when they serve. {@link
 * #stop} transfers leadership, closes components in reverse order, and leaves files that the next
 * start can trust.
 */
public final class StorageNode {
  private static final Logger LOG = LoggerFactory.getLogger(StorageNode.class);
  private static final int READ_THREADS = Math.max(2, Runtime.getRuntime().availableProcessors());
  private static final int WAITING_READS = 1_024;
  private static final long SNAPSHOT_BYTES_PER_SECOND = 64L << 20;
  private static final long STOP_MS = 1_500;

  private final long startedAtMs = System.currentTimeMillis();
  private final DataDirectory directory;
  private final Vertx vertx;
  private final ScheduledExecutorService scheduler =
      Executors.newScheduledThreadPool(2, new DefaultThreadFactory("housekeeping", true));
  private final ExecutorService reads =
      new ThreadPoolExecutor(
          READ_THREADS,
          READ_THREADS,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(WAITING_READS),
          new DefaultThreadFactory("reads", true));
  private final ExecutorService background =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("snapshots", true));
  // Cancels long operations, such as writing or loading snapshots.
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final JRaftEngine raft;
  private final Replicas replicas;
  private final RevisionFloors floors;
  private final FormatLevelGuard levels;
  private final NodeReadiness readiness;
  private final NodeBackups backups;
  private final Reconciler reconciler;
  private final CatalogService catalogService;
  private final CutService cutService;
  private final ClusterUsage clusterUsage = new ClusterUsage();
  private final NodeStates nodeStates = new NodeStates();
  private final CatalogFollower follower;
  private final RangeDeletionJournal deletions;
  private final TenantRules tenantRules;
  private final RpcServer server;
  private final MetricsServer metricsServer;
  private final NodeMetrics metrics;

  /** Takes ownership of the directory, and closes it on stop. */
  private StorageNode(
      NodeConfig config, DataDirectory directory, SharedLog log, FormatLevelGuard levels) {
    this.levels = levels;
    this.directory = directory;
    String nodeId = config.node().id();
    String secret = config.cluster().secret().reveal();

    this.vertx =
        Vertx.vertx(
            new VertxOptions()
                .setPreferNativeTransport(true)
                // On a busy machine, startup blocks a loop for seconds: don't log stack traces.
                .setWarningExceptionTime(1)
                .setWarningExceptionTimeUnit(TimeUnit.MINUTES)
                .setEventLoopPoolSize(config.node().eventLoops()));
    CatalogFeed feed = new CatalogFeed();
    UsageLedger usage = new UsageLedger();
    this.tenantRules = new TenantRules(usage);
    var unusedRules = feed.subscribe(tenantRules::learn);
    PeerIdentities peers = new PeerIdentities(directory.identity(), config.peers().keySet());
    Optional<LiveCredentials> tls = config.tls().map(files -> credentials(vertx, files));
    Network network =
        new Network(
            config,
            UUID.randomUUID().toString(),
            feed,
            directory::identity,
            tls,
            new ServiceRecords(vertx));
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    BackgroundThrottle throttle = throttle(SNAPSHOT_BYTES_PER_SECOND, registry, log);
    this.raft =
        new JRaftEngine(
            network.transportOptions(vertx, peers),
            log,
            replicaOptions(config),
            bytes -> throttle.pass(bytes, stopping::get));
    DiskSpace disk = new DiskSpace(directory.path(), scheduler);
    disk.look();
    SnapshotArchives archives = new SnapshotArchives(directory.path(), nodeId);
    this.floors = new RevisionFloors(directory, archives);
    this.replicas =
        new Replicas(
            nodeId,
            new EngineReplicas(
                directory,
                new MapDbStores(throttle::pass),
                archives,
                throttle,
                raft,
                disk,
                new FairReads(reads, WAITING_READS),
                background,
                stopping::get,
                scheduler,
                housekeeping(config),
                tenantRules::historyWindowMs,
                registry,
                this::opened));
    this.readiness = new NodeReadiness(directory::identity, feed, replicas, tls, stopping::get);
    this.catalogService =
        new CatalogService(
            feed,
            replicas,
            new Administration(
                config.raft().historyMs(),
                config.cluster().masterKeys(),
                config.backup().ownerRestores()));
    PeerCalls peerCalls = new PeerCalls(vertx, network.clientOptions(), secret, network::addresses);
    CutParticipant cutParticipant = new CutParticipant(replicas);
    CutCoordinator cuts =
        new CutCoordinator(
            feed, CutRounds.of(nodeId, cutParticipant, peerCalls), System::currentTimeMillis);
    this.cutService = new CutService(cuts, cutParticipant);
    CutRecorder cutRecorder =
        new CutRecorder(
            cuts, feed, replicas, () -> config.backup().archiveMs() > 0 && !disk.getAsBoolean());
    MembershipSteps members = new MembershipSteps(nodeId);

    BackgroundThrottle backupThrottle =
        config.backup().bytesPerSecond() == 0
            ? throttle
            : throttle(config.backup().bytesPerSecond(), registry, log);
    this.backups =
        new NodeBackups(
            config,
            new NodeBackups.Surroundings(
                feed,
                replicas,
                nodeStates,
                catalogService,
                cuts,
                cutRecorder::recordSoon,
                peerCalls),
            backupThrottle,
            throttle,
            disk,
            stopping::get);
    MetaRecovery recovery =
        new MetaRecovery(directory, floors, catalogService, config.raft().electionTimeoutMs());
    MetaLeader metaLeader =
        new MetaLeader(config, recovery, nodeStates, peers, replicas, catalogService);
    this.reconciler =
        new Reconciler(
            directory,
            peers,
            replicas,
            feed,
            metaLeader,
            floors,
            members,
            backups.steps,
            backups.archiver,
            new SnapshotSchedule(config.raft()));
    this.follower =
        new CatalogFollower(
            vertx,
            network.clientOptions(),
            secret,
            feed,
            // A removed replica has no leader, and gets no updates. A removed learner may not even
            // notice that it has no leader.
            () ->
                feed.current().isEmpty()
                    || replicas
                        .serving(CatalogKeys.GROUP)
                        .map(Group::replica)
                        .filter(meta -> !meta.isLearner())
                        .map(RaftReplica::leaderId)
                        .isEmpty(),
            network::catalogNodes);
    NodeReporter report =
        new NodeReporter(
            startedAtMs,
            () -> self(config),
            replicas,
            network,
            feed,
            members,
            backups,
            reconciler.spreader());
    UsageReporter usageReporter =
        new UsageReporter(nodeId, vertx, network.clientOptions(), secret, usage, report);
    this.deletions =
        new RangeDeletionJournal(
            new AuditSender(vertx, network.clientOptions(), secret, report::listeners)::send);
    Runnable reporting = new RepeatedTask("reporting a change", usageReporter::tick);
    members.onNews(() -> scheduler.execute(reporting));
    backups.steps.onNews(() -> scheduler.execute(reporting));
    this.server = new RpcServer(vertx, config, tls, RaftTransportOptions::tuneServer);
    this.metricsServer =
        new MetricsServer(
            vertx,
            config.node().metricsListen(),
            registry,
            readiness::current,
            config.metricsTls() ? tls : Optional.empty());
    this.metrics =
        new NodeMetrics(registry, disk::freeBytes, disk::totalBytes, replicas::countFailed);
    tls.ifPresent(metrics::bindCertificate);
    metrics.bindBackups(feed::current, backups.archiver::lagSeconds);
    NodeFindings findings = new NodeFindings(directory::identity, feed, disk, tls);
    MetricsHistory history =
        NodeHistory.of(registry, log::onSync, () -> replicas.led().count(), report::mostBehind);
    ReadProbes probes = new ReadProbes(System::nanoTime);
    NodeOperator operator =
        new NodeOperator(
            config,
            startedAtMs,
            directory,
            replicas,
            archives,
            disk,
            findings,
            probes,
            raft.transport(),
            feed,
            backups,
            history);
    var unusedSamples =
        scheduler.scheduleAtFixedRate(
            new RepeatedTask("sampling metrics", history::sample),
            0,
            MetricsHistory.STEP_MS,
            TimeUnit.MILLISECONDS);
    var unusedCuts =
        scheduler.scheduleWithFixedDelay(
            new RepeatedTask("recording a cut", cutRecorder::tick),
            0,
            CutRecorder.INTERVAL_MS,
            TimeUnit.MILLISECONDS);
    everySecond("checking the backup store", 0, backups.watch::tick);
    everySecond("checking the format level", 0, () -> feed.current().ifPresent(levels::observe));
    everySecond("checking free disk space", 1, disk::look);
    everySecond("connecting to nodes", 1, () -> network.followCatalog(raft.transport()));
    everySecond(
        "probing reads",
        1,
        () ->
            probes.probe(
                replicas.all().stream()
                    .flatMap(replica -> replica.serving().stream())
                    .map(Group::replica)
                    .toList()));
    everySecond("reporting to the leader of meta", 1, usageReporter::tick);
    everySecond("auditing range deletions", 1, deletions::flush);
    config.join().ifPresent(join -> join(config, join, network));
    bind(config, feed, operator, registry);
  }

  private void join(NodeConfig config, NodeConfig.Join join, Network network) {
    ClusterJoin joining =
        new ClusterJoin(
            vertx,
            network.clientOptions(),
            config.cluster().secret().reveal(),
            self(config),
            join.token().reveal(),
            network::hasJoined,
            network::otherNodes);
    everySecond("joining the cluster", 0, joining::tick);
  }

  private void everySecond(String what, long firstAfterSeconds, Runnable task) {
    var unused =
        scheduler.scheduleWithFixedDelay(
            new RepeatedTask(what, task), firstAfterSeconds, 1, TimeUnit.SECONDS);
  }

  /** Builds this node's record from its configuration. */
  private NodeRecord self(NodeConfig config) {
    NodeIdentity identity = directory.identity();
    return NodeRecord.newBuilder()
        .setFormatLevel(FormatLevel.SUPPORTED.number())
        .setNodeId(identity.nodeId())
        .setIncarnation(identity.incarnation())
        .setAddress(config.node().advertise().toString())
        .setMetricsAddress(config.node().metricsListen().toString())
        .setZone(config.node().zone())
        .build();
  }

  private static LiveCredentials credentials(Vertx vertx, TlsFiles files) {
    try {
      return LiveCredentials.open(vertx, files);
    } catch (TlsFileException e) {
      throw ConfigException.unavailable("tls: " + e.getMessage(), e);
    }
  }

  /** Opens and binds everything; blocks. Replicas may still be opening when this returns. */
  public static StorageNode start(NodeConfig config) {
    DataDirectory directory =
        DataDirectory.open(config.node().dataDir(), config.node().id(), config.cluster().name());
    SharedLog log;
    FormatLevelGuard levels;
    try {
      levels = new FormatLevelGuard(directory.path());
      config.requireSignIn(directory.identity().clusterId());
      log = SharedLog.open(directory.path().resolve("log"));
    } catch (RuntimeException e) {
      directory.close();
      throw e;
    }
    StorageNode node = new StorageNode(config, directory, log, levels);
    LOG.info(
        "node {} of cluster {} listens on {} (native transport: {}), metrics on {}",
        config.node().id(),
        config.cluster().name(),
        config.node().listen(),
        node.vertx.isNativeTransportEnabled(),
        config.node().metricsListen());
    return node;
  }

  /**
   * Completes with the reason if the cluster has a format level that this version does not know.
   */
  CompletionStage<String> refusal() {
    return levels.refusal();
  }

  private void bind(
      NodeConfig config,
      CatalogFeed feed,
      NodeOperator operator,
      PrometheusMeterRegistry registry) {
    // Known replicas are opened at once, and reconciled with the catalog when they run.
    boolean hostsMeta = config.metaMembers().contains(config.node().id());
    Future<?> bound =
        server
            .start(
                List.of(
                    new DataService(replicas, registry),
                    catalogService,
                    new UsageService(
                        feed, replicas, clusterUsage, nodeStates, this::refusalAsDuplicate),
                    new RatesService(feed, replicas, new RateShares(System::nanoTime)),
                    cutService,
                    operator,
                    raft.transport()::bind),
                List.of(
                    new KvService(feed, replicas, deletions, cutService.cuts()::take, registry),
                    new HealthService(readiness::current)))
            .recover(e -> notBound("node.listen", config.node().listen(), e))
            .compose(port -> metricsServer.start())
            .recover(e -> notBound("node.metrics_listen", config.node().metricsListen(), e));
    await(bound, "binding the ports");
    // After bootstrap, only the data directory or the catalog says whether this node hosts meta.
    if (hostsMeta && directory.identity().clusterId().isEmpty()) {
      replicas.open(CatalogKeys.GROUP, config.metaMembers(), 0);
    }
    NodeIdentity known = directory.identity();
    known.replicas().entrySet().stream()
        // Open meta first: restarting gateways wait for the catalog, not for large groups.
        .sorted(Comparator.comparing(replica -> !replica.getKey().equals(CatalogKeys.GROUP)))
        .forEach(
            replica ->
                replicas.open(
                    replica.getKey(),
                    replica.getValue(),
                    known.joined().getOrDefault(replica.getKey(), 0L)));
    reconciler.start();
    follower.start();
  }

  private Optional<String> refusalAsDuplicate(NodeState state) {
    NodeRecord node = state.getNode();
    return raft.transport()
        .refusalAsDuplicate(node.getNodeId(), state.getProcessId(), node.getAddress());
  }

  private static Future<Integer> notBound(String key, HostPort address, Throwable error) {
    return Future.failedFuture(
        error instanceof IOException
            ? ConfigException.unavailable(
                key + ": can't listen on " + address + ": " + error.getMessage(), error)
            : error);
  }

  private void opened(Group group) {
    floors.opened(group);
    group.admitBy(tenantRules);
    if (group.groupId().equals(CatalogKeys.GROUP)) {
      group.onPublished(position -> reconciler.kick());
    }
  }

  /** Waits without a timeout: on a busy machine, giving up and restarting only adds load. */
  private static void await(Future<?> future, String what) {
    try {
      future.toCompletionStage().toCompletableFuture().get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ConfigException misfit) {
        throw misfit;
      }
      throw new IllegalStateException(what + " failed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while " + what, e);
    }
  }

  /** Waits for a component to stop, and only logs a failure, so that the shutdown continues. */
  private static void awaitQuietly(Future<?> future, String what) {
    try {
      future.toCompletionStage().toCompletableFuture().get(STOP_MS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("{} did not stop cleanly", what, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static BackgroundThrottle throttle(
      long bytesPerSecond, MeterRegistry registry, SharedLog log) {
    LongSupplier requests =
        () ->
            registry.find("quorate_data_frames").counters().stream()
                .mapToLong(counter -> (long) counter.count())
                .sum();
    return BackgroundThrottle.of(bytesPerSecond, new CpuLoad(requests), log::writtenBytes);
  }

  private static ReplicaOptions replicaOptions(NodeConfig config) {
    return ReplicaOptions.defaults()
        .withElectionTimeoutMs(config.raft().electionTimeoutMs())
        .withSnapshotAfterLogBytes(config.raft().snapshotLogBytes());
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

  /** This node's replica of a group, while it serves. */
  Optional<Group> group(String groupId) {
    return replicas.serving(groupId);
  }

  /** Whether the node is ready, and if not, why. */
  Readiness readiness() {
    return readiness.current();
  }

  /**
   * Stops the node. Blocks until no thread uses mapped files or native memory: long operations are
   * cancelled, not abandoned.
   */
  public void stop() {
    LOG.info("stopping");
    stopping.set(true);
    raft.endOpening();
    follower.stop();
    reconciler.stop();
    backups.stop();

    scheduler.shutdown();
    new LeadershipHandover(replicas).run();
    awaitQuietly(deletions.close().timeout(1, TimeUnit.SECONDS), "the audit of range deletions");
    catalogService.close();
    replicas.close();
    awaitQuietly(server.stop(), "the gRPC port");
    raft.close();
    reads.shutdown();
    background.shutdown();
    awaitQuietly(metricsServer.stop(), "the metrics port");
    metrics.close();
    awaitQuietly(vertx.close(), "Vert.x");
    directory.close();
    LOG.info("stopped");
  }
}
