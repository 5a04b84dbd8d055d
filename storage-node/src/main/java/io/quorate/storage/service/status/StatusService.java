package io.quorate.storage.service.status;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.DuplicateProcess;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.clock.ClusterClock;
import io.quorate.runtime.link.LinkMonitor;
import io.quorate.runtime.settings.LiveConfig;
import io.quorate.storage.background.erase.Eraser;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.health.DiskSpace;
import io.quorate.storage.cluster.health.Impairments;
import io.quorate.storage.cluster.health.NodeFindings;
import io.quorate.storage.cluster.health.ReadProbes;
import io.quorate.storage.cluster.health.ReportedLeases;
import io.quorate.storage.cluster.health.StatusLongPolls;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.control.controller.NodeBackups;
import io.quorate.storage.control.job.JobRunner;
import io.quorate.storage.control.job.move.MoveDrivers;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.replica.Replica;
import io.quorate.storage.data.replica.ReplicaState;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.data.replica.SnapshotArchives;
import io.quorate.storage.data.snapshot.SnapshotArchive;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.config.SharedSettings;
import io.quorate.storage.platform.finding.Findings;
import io.quorate.storage.service.machine.NodeAuthority;
import io.quorate.storage.service.machine.SecretsFindings;
import io.quorate.storage.service.rates.GatewayRegistry;
import io.vertx.core.WorkerExecutor;
import io.vertx.grpc.server.GrpcServer;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The method of {@code quorate.internal.v1.Node} that returns a node's status.
 *
 * @param workers its own threads, because all the shared ones may be waiting for a hung disk
 */
public record StatusService(
    WorkerExecutor workers,
    LiveConfig<NodeConfig> live,
    long startedAtMs,
    ClusterClock clock,
    Replicas replicas,
    SnapshotArchives archives,
    NodeFindings findings,
    NodeAuthority authority,
    ReadProbes probes,
    Impairments impairments,
    LeaderChangeReports leaderChanges,
    NodeBackups backups,
    MoveDrivers moves,
    JobRunner jobs,
    Eraser eraser,
    GatewayRegistry gateways,
    ReportedLeases leases,
    LinkMonitor links,
    StatusLongPolls longPolls,
    Supplier<List<String>> connectedNodes,
    Supplier<List<DuplicateProcess>> duplicates)
    implements Service {

  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveAsync(server, Methods.NODE_STATUS, ErrorCode.DEADLINE_EXCEEDED, this::respond);
  }

  private CompletionStage<NodeStatus> respond(StatusRequest request) {
    if (request.getTimeOnly()) {
      return longPolls.clock(request, live.get().node().id());
    }
    if (request.getLeasesOnly()) {
      return CompletableFuture.completedStage(catalogLeases());
    }
    // A poll of erasures sets both flags, so that older nodes send little.
    if (request.getDiskOnly() && !request.getErasuresOnly()) {
      return longPolls.disk(request, this::disk);
    }
    return workers.executeBlocking(() -> status(request), false).toCompletionStage();
  }

  private NodeStatus catalogLeases() {
    CatalogFeed feed = findings.feed();
    return NodeStatus.newBuilder()
        .addCatalogLeases(feed.age().lease(feed.require()).setServer(live.get().node().id()))
        .addAllCatalogLeases(
            leases.list(replicas.led(CatalogKeys.GROUP).map(Group::leaderTerm).orElse(0L)))
        .build();
  }

  private NodeStatus disk() {
    DiskSpace tightest = findings.disk().tightest();
    NodeStatus.Builder status =
        NodeStatus.newBuilder()
            .setDiskFreeBytes(tightest.freeBytes())
            .setDiskTotalBytes(tightest.totalBytes());
    replicas
        .serving()
        .forEach(group ->
            status
                .addReplicasBuilder()
                .setGroupId(group.groupId())
                .setLacksRequestIdMemory(group.requestIds().lacksMemory()));
    return status.build();
  }

  private NodeStatus status(StatusRequest request) {
    NodeConfig config = live.get();
    if (request.getErasuresOnly()) {
      return NodeStatus.newBuilder().setErasures(eraser.report()).build();
    }
    NodeStatus.Builder status =
        IdentityService.of(findings.identity().get())
            .setFormatLevel(FormatLevel.SUPPORTED.number())
            .setAddress(config.node().advertise().toString())
            .setMetricsAddress(config.node().metricsListen().toString())
            .setUptimeMs(ManagementFactory.getRuntimeMXBean().getUptime())
            .setStartedAtMs(startedAtMs)
            .setTimeMs(System.currentTimeMillis())
            .putAllSharedSettings(SharedSettings.of(config))
            .putAllBrokenLinks(links.brokenLinks())
            .addAllUnreachableNodes(links.unreachable())
            .addAllConnectedNodes(connectedNodes.get())
            .addAllDuplicates(duplicates.get());
    for (Replica replica : replicas.all()) {
      ReplicaStatus.Builder report = ReplicaStatuses.of(replica, findings.replacedDirectory());
      if (replica.state() instanceof ReplicaState.Serving serving) {
        SnapshotArchive.Summary snapshots = archives.of(replica.groupId()).summary();
        report
            .setSnapshots(snapshots.count())
            .setNewestSnapshotIndex(snapshots.newestIndex())
            .setNewestSnapshotAtMs(snapshots.newestAtMs());
        report.addAllAbsentShards(moves.absentShards(serving.group()));
        report.addAllFindings(
            StuckLocks.of(serving.group(), serving.group().nowMs(), findings.feed().tenants()));
        DroppedPartFinding.of(serving.group(), serving.group().nowMs(), findings.feed().tenants())
            .ifPresent(report::addFindings);
        impairments.finding(serving.group().replica()).ifPresent(report::addFindings);
        if (request.getLeaderChanges()) {
          int groups = findings.feed().current().map(CatalogView::getGroupsCount).orElse(0);
          report.addAllLeaderChanges(leaderChanges.of(serving.group().replica(), groups));
        }
      }
      probes.finding(replica.groupId()).ifPresent(report::addFindings);
      status.addReplicas(report);
    }
    if (request.getConfiguration()) {
      status.putAllConfiguration(config.settings());
    }
    if (request.getGateways() && replicas.led(CatalogKeys.GROUP).isPresent()) {
      status.setGateways(gateways.list());
    }
    findings.addTo(status);
    status.addAllFindings(impairments.findings());
    if (!live.rejection().isEmpty()) {
      status.addFindings(
          Findings.warning(
              "settings_rejected",
              "A reload has rejected the configuration file: " + live.rejection(),
              "Correct the file, and run quorate cluster reload. The node keeps its current settings, but may not start with this file."));
    }
    authority
        .finding(
            replicas
                .led(CatalogKeys.GROUP)
                .flatMap(meta -> findings.feed().current())
                .map(CatalogView::getCluster))
        .ifPresent(status::addFindings);
    replicas
        .led(CatalogKeys.GROUP)
        .flatMap(meta -> findings.feed().current())
        .map(SecretsFindings::of)
        .ifPresent(status::addAllFindings);
    ClockFinding.of(clock).ifPresent(status::addFindings);
    eraser.finding().ifPresent(status::addFindings);
    backups.addTo(status, request);
    status.addAllCopies(moves.progress()).addAllFindings(jobs.findings());
    return status.build();
  }
}
