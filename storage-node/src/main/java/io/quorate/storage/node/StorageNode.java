package io.quorate.storage.node;

import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.NodeState;
import io.quorate.proto.config.ConfigException;
import io.quorate.runtime.guard.PortGuard;
import io.quorate.runtime.settings.LiveConfig;
import io.quorate.storage.background.erase.Eraser;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.health.Readiness;
import io.quorate.storage.cluster.rpc.ClusterAdmission;
import io.quorate.storage.cluster.rpc.RpcServer;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.control.job.revert.RevertService;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.raft.log.SharedLog;
import io.quorate.storage.data.raft.log.legacy.RocksDbImport;
import io.quorate.storage.data.raft.transport.RaftTransportOptions;
import io.quorate.storage.data.replica.LeadershipHandover;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.finding.DamageCounts.FileKind;
import io.quorate.storage.platform.identity.DataDirectory;
import io.quorate.storage.platform.identity.FormatLevelGuard;
import io.quorate.storage.platform.identity.StoreLocation;
import io.quorate.storage.service.api.HealthService;
import io.quorate.storage.service.api.KvService;
import io.quorate.storage.service.api.ReflectionService;
import io.quorate.storage.service.internal.BackupService;
import io.quorate.storage.service.internal.BackupTransferService;
import io.quorate.storage.service.internal.DataService;
import io.quorate.storage.service.internal.GatewayRelay;
import io.quorate.storage.service.internal.PlanService;
import io.quorate.storage.service.internal.RatesService;
import io.quorate.storage.service.internal.ReplicaService;
import io.quorate.storage.service.internal.ScrubService;
import io.quorate.storage.service.internal.SettingsService;
import io.quorate.storage.service.internal.UsageService;
import io.quorate.storage.service.rates.RateShares;
import io.quorate.storage.service.status.IdentityService;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
  private static final long STOP_MS = 1_500;

  private final FormatLevelGuard levels;
  private final ProcessWiring process;
  private final NetworkWiring network;
  private final ReplicaWiring local;
  private final ControllerWiring controller;
  private final Eraser eraser;
  private final StatusWiring status;
  private final RpcServer server;

  /** Takes ownership of the directories, and closes them on stop. */
  private StorageNode(
      LiveConfig<NodeConfig> config,
      DataDirectory directory,
      StoreLocation stores,
      SharedLog log,
      FormatLevelGuard levels) {
    this.levels = levels;
    this.process = new ProcessWiring(config, directory, stores);
    this.network = new NetworkWiring(process);
    this.local = new ReplicaWiring(process, network, log, this::opened);
    this.controller = new ControllerWiring(process, network, local);
    this.eraser = new ErasureWiring(process, local, controller.backups.archiver()).newEraser();
    this.status = new StatusWiring(process, network, local, controller, eraser);
    this.server =
        new RpcServer(
            process.vertx,
            config.get(),
            process.tls,
            RaftTransportOptions::tuneServer,
            network.links,
            network::newDirectClient);
    process.everySecond(
        "checking the format level", 0, () -> process.feed.current().ifPresent(levels::observe));
    process.everySecond("checking small files", 1, this::restoreSmallFiles);
    SecretsWiring.start(process, network.machines);
  }

  /** These files are read only at a start, and their content is in memory while the node runs. */
  private void restoreSmallFiles() {
    if (local.log.restoreWatermarks()) {
      local.damage.found(FileKind.WATERMARK);
    }
    if (process.directory.restoreIdentity()) {
      local.damage.found(FileKind.IDENTITY);
    }
    if (levels.restore()) {
      local.damage.found(FileKind.IDENTITY);
    }
  }

  /** Opens and binds everything; blocks. Replicas may still be opening when this returns. */
  public static StorageNode start(LiveConfig<NodeConfig> live) {
    NodeConfig config = live.get();
    DataDirectory directory =
        DataDirectory.open(config.node().dataDir(), config.node().id(), config.cluster().name());
    SharedLog log;
    FormatLevelGuard levels;
    StoreLocation stores;
    try {
      levels = new FormatLevelGuard(directory.path());
      config.requireSignIn(directory.identity().clusterId());
      log = RocksDbImport.open(directory.path().resolve(DataDirectory.RAFT_LOG));
      stores = openStores(config, directory, log);
    } catch (RuntimeException e) {
      directory.close();
      throw e;
    }
    StorageNode node = new StorageNode(live, directory, stores, log, levels);
    node.bind(config);
    node.network.links.start();
    node.controller.start();
    node.local.scrubber.start();
    node.eraser.start();
    LOG.info(
        "node {} of cluster {} listens on {} (native transport: {}), metrics on {}",
        config.node().id(),
        config.cluster().name(),
        config.node().listen(),
        node.process.vertx.isNativeTransportEnabled(),
        config.node().metricsListen());
    return node;
  }

  /** Comes last, so that a node with an unusable data directory deletes no store. */
  private static StoreLocation openStores(
      NodeConfig config, DataDirectory directory, SharedLog log) {
    try {
      return StoreLocation.open(directory, config.node().storeDir());
    } catch (RuntimeException e) {
      log.close();
      throw e;
    }
  }

  /**
   * Completes with the reason if the cluster has a format level that this version does not know.
   */
  CompletionStage<String> refusal() {
    return levels.refusal();
  }

  /** Waits without a timeout: on a busy machine, giving up and restarting only adds load. */
  private void bind(NodeConfig config) {
    Future<?> bound =
        server
            .start(
                new RpcServer.Services(
                    network.machines,
                    new ClusterAdmission(process::clusterId, controller.founding::waitingFor),
                    internalServices(),
                    new IdentityService(process.directory::identity, controller.founding::describe),
                    publicServices()))
            .recover(e -> PortGuard.notBound("node.listen", config.node().listen(), e))
            .compose(port -> status.metricsServer.start())
            .recover(
                e -> PortGuard.notBound("node.metrics_listen", config.node().metricsListen(), e));
    try {
      bound.toCompletionStage().toCompletableFuture().get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ConfigException invalid) {
        throw invalid;
      }
      throw new IllegalStateException("binding the ports failed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while binding the ports", e);
    }
  }

  private List<Service> internalServices() {
    CatalogFeed feed = process.feed;
    Replicas replicas = local.replicas;
    GatewayRelay gateways = new GatewayRelay(MonotonicClock::nowMs);
    return List.of(
        new DataService(replicas, process.memory, process.registry),
        controller.catalog,
        new UsageService(
            feed,
            replicas,
            controller.usage,
            controller.states,
            status.leases,
            this::refusalAsDuplicate),
        new RatesService(
            feed, replicas, new RateShares(System::nanoTime), status::gatewayReported, gateways),
        new SettingsService(process.live, feed, replicas, gateways),
        controller.newMachineService(),
        controller.cuts,
        controller.quorums,
        controller.moves,
        local.transactions,
        new RevertService(replicas, feed),
        status.service,
        status.history,
        new ReplicaService(replicas, local.archives, controller.spreader),
        new ScrubService(replicas, local.scrubber),
        new BackupService(controller.backups.store(), feed),
        new BackupTransferService(controller.transfers),
        controller.backups.previews(),
        controller.backups.statusRequests(),
        new PlanService(),
        controller.autopilot,
        local.raft.transport()::bind);
  }

  private List<Service> publicServices() {
    return List.of(
        new KvService(
            process.feed,
            local.replicas,
            controller.deletions,
            controller.cuts.cuts(),
            process.clock::tokenTimeMs,
            process.clock::nowMs,
            process.memory,
            process.registry),
        new HealthService(this::readiness, this::hasCurrentReplica),
        new ReflectionService());
  }

  private boolean hasCurrentReplica(String groupId) {
    return local.replicas.serving(groupId).filter(group -> group.replica().isCurrent()).isPresent();
  }

  private Optional<String> refusalAsDuplicate(NodeState state) {
    NodeRecord node = state.getNode();
    return local
        .raft
        .transport()
        .refusalAsDuplicate(node.getNodeId(), state.getProcessId(), node.getAddress());
  }

  private void opened(Group group) {
    controller.opened(group);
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

  Replicas replicas() {
    return local.replicas;
  }

  /** Whether the node is ready, and if not, why. */
  Readiness readiness() {
    return status.readiness.current();
  }

  /**
   * Stops the node. Blocks until no thread uses mapped files or native memory: long operations are
   * cancelled, not abandoned.
   */
  public void stop() {
    LOG.info("stopping");
    process.stopping.set(true);
    network.links.stop();
    network.longPolls.close();
    local.raft.endOpening();
    local.scrubber.close();
    controller.stop();
    // Cuts need the scheduler, and the leaders that the handover is about to move.
    var _ = controller.recorder.recordBeforeTransfer().toCompletableFuture().join();
    process.scheduler.shutdown();
    process.fileSaver.shutdown();
    LeadershipHandover.transferAll(local.replicas);
    awaitQuietly(
        controller.deletions.close().timeout(1, TimeUnit.SECONDS), "the audit of range deletions");
    controller.catalog.close();
    local.replicas.close();
    eraser.close();
    awaitQuietly(server.stop(), "the gRPC port");
    status.saveLeases.run();
    local.close();
    awaitQuietly(status.metricsServer.stop(), "the metrics port");
    status.metrics.close();
    awaitQuietly(process.vertx.close(), "Vert.x");
    process.storeLocation.close();
    process.directory.close();
    LOG.info("stopped");
  }
}
