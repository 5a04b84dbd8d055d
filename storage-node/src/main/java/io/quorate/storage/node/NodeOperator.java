package io.quorate.storage.node;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupFilesRequest;
import io.quorate.internal.v1.BackupList;
import io.quorate.internal.v1.BackupRequest;
import io.quorate.internal.v1.CompactRequest;
import io.quorate.internal.v1.CompactResponse;
import io.quorate.internal.v1.CreateSnapshotRequest;
import io.quorate.internal.v1.ListSnapshotsRequest;
import io.quorate.internal.v1.ListSnapshotsResponse;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.internal.v1.SnapshotInfo;
import io.quorate.internal.v1.SnapshotPiece;
import io.quorate.internal.v1.SnapshotRequest;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.internal.v1.TransferLeaderRequest;
import io.quorate.internal.v1.TransferLeaderResponse;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.catalog.BackupWorks;
import io.quorate.proto.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.metrics.MetricsHistory;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.backup.BackupStore;
import io.quorate.storage.catalog.CatalogFeed;
import io.quorate.storage.config.NodeConfig;
import io.quorate.storage.config.SharedSettings;
import io.quorate.storage.group.Group;
import io.quorate.storage.health.DiskSpace;
import io.quorate.storage.health.NodeFindings;
import io.quorate.storage.health.ReadProbes;
import io.quorate.storage.identity.DataDirectory;
import io.quorate.storage.identity.SoftwareVersion;
import io.quorate.storage.raft.transport.RaftTransport;
import io.quorate.storage.replica.Replica;
import io.quorate.storage.replica.Replicas;
import io.quorate.storage.replica.SnapshotArchives;
import io.quorate.storage.rpc.InboundCall;
import io.quorate.storage.rpc.Service;
import io.quorate.storage.status.NodeReport;
import io.vertx.grpc.server.GrpcServer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * {@code quorate.internal.v1.Node}: status and operations of this node's replicas, for the admin
 * routes of the gateway.
 */
record NodeOperator(
    NodeConfig config,
    long startedAtMs,
    DataDirectory directory,
    Replicas replicas,
    SnapshotArchives archives,
    DiskSpace disk,
    NodeFindings findings,
    ReadProbes probes,
    RaftTransport transport,
    CatalogFeed feed,
    NodeBackups backups,
    MetricsHistory history)
    implements Service {
  /** Bounds the size of a response. */
  private static final int LISTED_BACKUPS = 1_000;

  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveBlocking(server, Methods.NODE_STATUS, this::status);
    InboundCall.serveBlocking(
        server,
        Methods.NODE_METRICS,
        request -> history.read(request.getFromMs(), request.getStepMs()));
    InboundCall.serveBlocking(server, Methods.NODE_LIST_SNAPSHOTS, this::listSnapshots);
    InboundCall.serveBlocking(server, Methods.NODE_VERIFY_SNAPSHOT, this::verifySnapshot);
    InboundCall.serveBlocking(server, Methods.NODE_READ_SNAPSHOT, this::readSnapshot);
    InboundCall.serveBlocking(server, Methods.NODE_DELETE_SNAPSHOTS, this::deleteSnapshots);
    InboundCall.serveBlocking(server, Methods.NODE_LIST_BACKUPS, this::listBackups);
    InboundCall.serveBlocking(
        server,
        Methods.NODE_VERIFY_BACKUP,
        request -> message(List.of(store().verify(request.getBackupId()))));
    InboundCall.serveBlocking(server, Methods.NODE_DELETE_BACKUP, this::deleteBackup);
    InboundCall.serveBlocking(server, Methods.NODE_FIND_BACKUP_FILES, this::findBackupFiles);
    ErrorCode onDeadline = ErrorCode.DEADLINE_EXCEEDED;
    InboundCall.serveAsync(server, Methods.NODE_TRANSFER_LEADER, onDeadline, this::transferLeader);
    InboundCall.serveAsync(server, Methods.NODE_CREATE_SNAPSHOT, onDeadline, this::createSnapshot);
    InboundCall.serveAsync(server, Methods.NODE_COMPACT, ErrorCode.OUTCOME_UNKNOWN, this::compact);
  }

  private NodeStatus status(StatusRequest request) {
    NodeStatus.Builder status =
        NodeStatus.newBuilder()
            .setFormatLevel(FormatLevel.SUPPORTED.number())
            .setNodeId(config.node().id())
            .setAddress(config.node().advertise().toString())
            .setMetricsAddress(config.node().metricsListen().toString())
            .setVersion(SoftwareVersion.current())
            .setUptimeMs(ManagementFactory.getRuntimeMXBean().getUptime())
            .setStartedAtMs(startedAtMs)
            .setTimeMs(System.currentTimeMillis())
            .putAllSharedSettings(SharedSettings.of(config))
            .setClusterId(directory.identity().clusterId())
            .setDiskFreeBytes(disk.freeBytes())
            .setDiskTotalBytes(disk.totalBytes());
    for (Replica replica : replicas.all()) {
      ReplicaStatus.Builder report =
          NodeReport.replica(replica, findings.replacedDirectory()).toBuilder();
      probes.finding(replica.groupId()).ifPresent(report::addFindings);
      status.addReplicas(report);
    }
    if (request.getConfiguration()) {
      status.putAllConfiguration(config.settings());
    }
    return status
        .addAllFindings(findings.current())
        .addAllFindings(backups.findings())
        .addAllCopies(backups.steps.progress())
        .addAllDuplicates(transport.duplicates())
        .setCertificateExpiresAtMs(
            findings.tls().map(tls -> tls.state().expiresAt().toEpochMilli()).orElse(0L))
        .build();
  }

  private CompletionStage<TransferLeaderResponse> transferLeader(TransferLeaderRequest request) {
    String target = request.getTargetNodeId();
    return requireLeading(request.getGroupId())
        .replica()
        .transferLeadership(target.isEmpty() ? null : target)
        .thenApply(leader -> TransferLeaderResponse.newBuilder().setLeaderId(leader).build());
  }

  private CompletionStage<SnapshotInfo> createSnapshot(CreateSnapshotRequest request) {
    return requireServing(request.getGroupId())
        .replica()
        .snapshot()
        .thenApplyAsync(done -> archives.list(request.getGroupId()).get(0));
  }

  private CompletionStage<CompactResponse> compact(CompactRequest request) {
    return requireLeading(request.getGroupId())
        .compact(request.getRevision())
        .thenApply(
            position ->
                CompactResponse.newBuilder()
                    .setRevision(position.revision())
                    .setCompactRevision(position.compactRevision())
                    .build());
  }

  private ListSnapshotsResponse listSnapshots(ListSnapshotsRequest request) {
    return snapshots(request.getGroupId().isEmpty() ? "" : hosted(request.getGroupId()));
  }

  private ListSnapshotsResponse snapshots(String groupId) {
    return ListSnapshotsResponse.newBuilder().addAllSnapshots(archives.list(groupId)).build();
  }

  private SnapshotInfo verifySnapshot(SnapshotRequest request) {
    return archives.verify(hosted(request.getGroupId()), request.getSnapshotId());
  }

  private SnapshotPiece readSnapshot(SnapshotRequest request) {
    String groupId = hosted(request.getGroupId());
    ByteString piece =
        archives.read(
            groupId, request.getSnapshotId(), request.getCreatedAtMs(), request.getOffset());
    return SnapshotPiece.newBuilder().setContent(piece).build();
  }

  private ListSnapshotsResponse deleteSnapshots(SnapshotRequest request) {
    archives.deleteAllBut(hosted(request.getGroupId()), request.getKeep());
    return snapshots(request.getGroupId());
  }

  /** Returns the id of a group that has a replica here; fails with NOT_FOUND for others. */
  private String hosted(String groupId) {
    if (replicas.find(groupId).isEmpty()) {
      throw ErrorCode.NOT_FOUND.error(replicas.whyNotServing(groupId));
    }
    return groupId;
  }

  /** The store, unless it is not the cluster's: its backups must not seem to be deleted. */
  private BackupStore store() {
    backups.store.requireIdentity();
    return backups.store;
  }

  private BackupList findBackupFiles(BackupFilesRequest request) {
    backups.store.requireFiles(request.getBackupId(), request.getSizesMap());
    return BackupList.getDefaultInstance();
  }

  private BackupList listBackups(BackupRequest request) throws IOException {
    if (!request.getBackupId().isEmpty()) {
      return message(List.of(store().read(request.getBackupId())));
    }
    String tenant = request.getTenant();
    return message(
        store().list().stream()
            .filter(backup -> tenant.isEmpty() || backup.tenant().equals(tenant))
            .limit(LISTED_BACKUPS)
            .toList());
  }

  private BackupList deleteBackup(BackupRequest request) throws IOException {
    BackupInfo backup = readOrDamaged(request.getBackupId());
    BackupWorks.requireUnused(feed.require().getJobsList(), request.getBackupId());
    store().delete(request.getBackupId());
    return message(List.of(backup));
  }

  /** Of a damaged backup, only the id is known. */
  private BackupInfo readOrDamaged(String backupId) {
    try {
      return store().read(backupId);
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.BACKUP_DAMAGED) {
        throw e;
      }
      String createdAt = Instant.EPOCH.toString();
      return new BackupInfo(
          BackupInfo.FORMAT, backupId, "", "", 0, createdAt, 0, 0, false, List.of(), List.of());
    }
  }

  private static BackupList message(List<BackupInfo> manifests) throws IOException {
    BackupList.Builder list = BackupList.newBuilder();
    for (BackupInfo manifest : manifests) {
      list.addManifests(ByteString.copyFrom(ApiJson.MAPPER.writeValueAsBytes(manifest)));
    }
    return list.build();
  }

  private Group requireLeading(String groupId) {
    Group group = requireServing(groupId);
    if (!group.replica().isLeader()) {
      throw ErrorCode.NOT_LEADER.error("this node does not lead group " + groupId);
    }
    return group;
  }

  private Group requireServing(String groupId) {
    return replicas
        .serving(hosted(groupId))
        .orElseThrow(() -> ErrorCode.REPLICA_FAILED.error(replicas.whyNotServing(groupId)));
  }
}
