package io.quorate.storage.node;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ShareRequest;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.runtime.jvm.StandardStreams;
import io.quorate.runtime.metrics.MetricsSampler;
import io.quorate.runtime.metrics.ProcessMeters;
import io.quorate.storage.background.erase.Eraser;
import io.quorate.storage.cluster.health.Impairments;
import io.quorate.storage.cluster.health.NodeFindings;
import io.quorate.storage.cluster.health.ReadProbes;
import io.quorate.storage.cluster.health.ReportedLeases;
import io.quorate.storage.control.controller.NodeBackups;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.WorkShares;
import io.quorate.storage.data.raft.Impairment;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.identity.MessageFile;
import io.quorate.storage.service.metrics.GroupSampler;
import io.quorate.storage.service.metrics.MemberChangeMetrics;
import io.quorate.storage.service.metrics.MetricsServer;
import io.quorate.storage.service.metrics.MetricsService;
import io.quorate.storage.service.metrics.NodeMetrics;
import io.quorate.storage.service.metrics.NodeSampler;
import io.quorate.storage.service.metrics.RestorabilityMetrics;
import io.quorate.storage.service.metrics.TenantSampler;
import io.quorate.storage.service.metrics.WorkMetrics;
import io.quorate.storage.service.rates.GatewayRegistry;
import io.quorate.storage.service.status.LeaderChangeReports;
import io.quorate.storage.service.status.NodeReadiness;
import io.quorate.storage.service.status.PlacementText;
import io.quorate.storage.service.status.StatusService;
import java.util.Optional;
import java.util.stream.Collectors;

/** Wires what a node shows to probes and operators: readiness, metrics and status. */
final class StatusWiring {
  private static final int STATUS_THREADS = 4;

  final NodeReadiness readiness;
  final NodeMetrics metrics;
  final MetricsServer metricsServer;
  final StatusService service;
  final TenantSampler tenants = new TenantSampler();
  final GatewayRegistry gateways = new GatewayRegistry(MonotonicClock::nowMs);
  final ReportedLeases leases;
  final Runnable saveLeases;
  final MetricsService history;

  StatusWiring(
      ProcessWiring process,
      NetworkWiring network,
      ReplicaWiring local,
      ControllerWiring controller,
      Eraser eraser) {
    NodeBackups backups = controller.backups;
    NodeConfig config = process.config;
    Replicas replicas = local.replicas;
    MessageFile<NodeStatus> leaseFile =
        new MessageFile<>(
            process.directory.path().resolve("gateways"),
            NodeStatus.getDefaultInstance(),
            NodeStatus.parser());
    this.leases = new ReportedLeases(MonotonicClock::nowMs, leaseFile.read());
    this.saveLeases =
        () -> leaseFile.saveIfChanged(() -> leases.toSave(config.cluster().maxCatalogAgeMs()));
    process.saveEverySecond("saving the gateways' leases", saveLeases);
    this.readiness =
        new NodeReadiness(
            process.directory::identity,
            process.feed,
            replicas,
            process.tls,
            network.links::problems,
            controller.founding::waitingFor,
            controller.takeovers.fence(),
            process.stopping::get);
    this.metricsServer =
        new MetricsServer(
            process.vertx,
            config.node().metricsListen(),
            process.registry,
            readiness::current,
            () -> process.feed.current().map(PlacementText::of),
            config.metricsTls() ? process.tls : Optional.empty());
    this.metrics =
        new NodeMetrics(
            process.registry,
            local.disk.data()::freeBytes,
            local.disk.data()::totalBytes,
            replicas::countFailed);
    local.disk.stores().ifPresent(disk -> metrics.bindStoreDisk(disk::freeBytes, disk::totalBytes));
    process.tls.ifPresent(tls -> ProcessMeters.bindCertificate(process.registry, tls));
    ProcessMeters.bindCatalogAge(process.registry, process.feed.age()::ms);
    ProcessMeters.bindReloads(process.registry, process.live::rejection);
    metrics.bindMemory(process.memory);
    metrics.bindScrubs(local.scrubber, local.damage);
    metrics.bindErasures(eraser);
    metrics.bindTakeovers(controller.takeovers.fence());
    exportWork(process, replicas);
    metrics.bindClock(process.clock);
    metrics.bindJobs(controller.jobs::stalledSeconds);
    metrics.bindApiKeys(controller.expiringKeys::count);
    metrics.bindTenants(process.feed::current);
    var _ = process.feed.subscribe(metrics.bindGroups());
    MemberChangeMetrics memberChanges = new MemberChangeMetrics(process.registry);
    var _ = process.feed.subscribe(memberChanges::follow);
    controller.catalog.onCommit(memberChanges::committed);
    metrics.bindRaft(config.raft().snapshotLogBytes(), controller::missingNodes);
    metrics.bindBackups(
        process.feed::current, backups.archiver()::lagSeconds, process.clock::nowMs);
    RestorabilityMetrics restorable =
        new RestorabilityMetrics(process.registry, backups.surveyor(), process.clock::nowMs);
    process.everySecond("exporting what can be restored", 0, restorable::update);

    local.log.onSyncStart(local.slowWrites::syncStarts);
    MetricsSampler sampler =
        NodeSampler.of(
            process.registry,
            listener -> local.log.onSync(listener.andThen(local.slowWrites::synced)),
            () -> replicas.led().count(),
            replicas::maxLagEntries);
    this.history =
        new MetricsService(
            process.nodeId,
            process.feed,
            controller.peerCalls,
            sampler,
            tenants,
            () -> GroupSampler.sample(replicas.led().map(Group::replica)),
            controller::usageOfAllTenants,
            process.scheduler);
    ReadProbes probes = new ReadProbes(System::nanoTime);
    process.everySecond(
        "probing reads", 1, () -> probes.probe(replicas.serving().map(Group::replica).toList()));
    Impairments impairments = watchImpairments(process, local);
    NodeFindings findings =
        new NodeFindings(
            process.directory::identity,
            process.feed,
            local.disk,
            process.tls,
            network.machines.admitsUnknown());
    this.service =
        new StatusService(
            process.vertx.createSharedWorkerExecutor("status", STATUS_THREADS),
            process.live,
            process.startedAtMs,
            process.clock,
            replicas,
            local.archives,
            findings,
            process.authority,
            probes,
            impairments,
            new LeaderChangeReports(System::currentTimeMillis),
            backups,
            controller.moveDrivers,
            controller.jobs,
            eraser,
            gateways,
            leases,
            network.links,
            network.longPolls,
            local.raft.transport()::connectedNodes,
            local.raft.transport()::duplicates);
  }

  void gatewayReported(ShareRequest report) {
    tenants.reported(report);
    gateways.reported(report);
    leases.gatewayReported(report);
  }

  private static Impairments watchImpairments(ProcessWiring process, ReplicaWiring local) {
    Impairments impairments =
        new Impairments(
            process.nodeId,
            local.raft::impairments,
            () -> local.replicas.serving().map(Group::replica).toList(),
            StandardStreams::blockedMs,
            MonotonicClock::nowMs);
    process.everySecond("following replicas that catch up", 1, impairments::followCatchUps);
    for (Impairment.Resource resource : Impairment.Resource.values()) {
      ProcessMeters.bindImpairment(
          process.registry, resource.label(), () -> impairments.forMs(resource));
    }
    return impairments;
  }

  private static void exportWork(ProcessWiring process, Replicas replicas) {
    WorkMetrics work = new WorkMetrics(process.registry);
    process.everySecond(
        "exporting the tenants' work",
        1,
        () -> {
          TenantDirectory known = process.feed.tenants();
          work.show(
              replicas
                  .led()
                  .collect(
                      Collectors.toMap(
                          Group::groupId, group -> new WorkShares(group.load().rates()).busiest())),
              tenantId -> known.find(tenantId).isPresent());
        });
  }
}
