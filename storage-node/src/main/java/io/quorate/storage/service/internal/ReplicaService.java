package io.quorate.storage.service.internal;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CompactRequest;
import io.quorate.internal.v1.CompactResponse;
import io.quorate.internal.v1.CreateSnapshotRequest;
import io.quorate.internal.v1.ListSnapshotsRequest;
import io.quorate.internal.v1.ListSnapshotsResponse;
import io.quorate.internal.v1.MeasureHistoryRequest;
import io.quorate.internal.v1.MeasureHistoryResponse;
import io.quorate.internal.v1.MeasureHistoryResponse.GroupHistory;
import io.quorate.internal.v1.ReportWaitsRequest;
import io.quorate.internal.v1.ReportWaitsResponse;
import io.quorate.internal.v1.SnapshotInfo;
import io.quorate.internal.v1.SnapshotPiece;
import io.quorate.internal.v1.SnapshotRequest;
import io.quorate.internal.v1.TransferLeaderRequest;
import io.quorate.internal.v1.TransferLeaderResponse;
import io.quorate.internal.v1.TruncateLogRequest;
import io.quorate.internal.v1.TruncateLogResponse;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.control.controller.LeaderSpreader;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.HistoryReport;
import io.quorate.storage.data.group.WorkShares;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.data.replica.SnapshotArchives;
import io.vertx.grpc.server.GrpcServer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The methods of {@code quorate.internal.v1.Node} that operate on this node's replicas: leadership
 * transfers, compaction and snapshots.
 */
public record ReplicaService(Replicas replicas, SnapshotArchives archives, LeaderSpreader spreader)
    implements Service {

  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveBlocking(server, Methods.NODE_LIST_SNAPSHOTS, this::listSnapshots);
    InboundCall.serveBlocking(server, Methods.NODE_VERIFY_SNAPSHOT, this::verifySnapshot);
    InboundCall.serveBlocking(server, Methods.NODE_READ_SNAPSHOT, this::readSnapshot);
    InboundCall.serveBlocking(server, Methods.NODE_DELETE_SNAPSHOTS, this::deleteSnapshots);
    InboundCall.serveBlocking(server, Methods.NODE_MEASURE_HISTORY, this::measureHistory);
    InboundCall.serveInline(server, Methods.NODE_REPORT_WAITS, this::reportWaits);
    ErrorCode onDeadline = ErrorCode.DEADLINE_EXCEEDED;
    InboundCall.serveAsync(server, Methods.NODE_TRANSFER_LEADER, onDeadline, this::transferLeader);
    InboundCall.serveAsync(server, Methods.NODE_CREATE_SNAPSHOT, onDeadline, this::createSnapshot);
    InboundCall.serveAsync(server, Methods.NODE_TRUNCATE_LOG, onDeadline, this::truncateLog);
    InboundCall.serveAsync(server, Methods.NODE_COMPACT, ErrorCode.OUTCOME_UNKNOWN, this::compact);
  }

  private ReportWaitsResponse reportWaits(ReportWaitsRequest request) {
    for (ReportWaitsRequest.Wait wait : request.getWaitsList()) {
      replicas
          .serving(wait.getGroupId())
          .ifPresent(group -> group.load().countWait(wait.getTenantId(), wait.getNanos()));
    }
    return ReportWaitsResponse.getDefaultInstance();
  }

  private MeasureHistoryResponse measureHistory(MeasureHistoryRequest request) {
    MeasureHistoryResponse.Builder response = MeasureHistoryResponse.newBuilder();
    for (String groupId : request.getGroupIdsList()) {
      replicas
          .led(groupId)
          .flatMap(group -> HistoryReport.measure(group, request.getTenantId()))
          .map(kept -> GroupHistory.newBuilder().setBytes(kept.bytes()).setStartMs(kept.startMs()))
          .ifPresent(kept -> response.putGroups(groupId, kept.build()));
      replicas
          .led(groupId)
          .map(group -> new WorkShares(group.load().rates()).of(request.getTenantId()))
          .ifPresent(work -> response.putWork(groupId, work));
    }
    return response.build();
  }

  private CompletionStage<TransferLeaderResponse> transferLeader(TransferLeaderRequest request) {
    if (request.getOverriddenZonesCount() > 0) {
      spreader.hold(
          requireServing(request.getGroupId()).replica(), request.getOverriddenZonesList());
      return CompletableFuture.completedStage(TransferLeaderResponse.getDefaultInstance());
    }
    String target = request.getTargetNodeId();
    return requireLeading(request.getGroupId())
        .replica()
        .transferLeadership(target.isEmpty() ? null : target)
        .thenApply(leader -> TransferLeaderResponse.newBuilder().setLeaderId(leader).build());
  }

  private CompletionStage<SnapshotInfo> createSnapshot(CreateSnapshotRequest request) {
    return archives.create(requireServing(request.getGroupId()).replica());
  }

  private CompletionStage<TruncateLogResponse> truncateLog(TruncateLogRequest request) {
    RaftReplica replica = requireServing(request.getGroupId()).replica();
    if (request.getIndex() > replica.status().snapshotIndex()) {
      throw ErrorCode.CONFLICT.error("no snapshot has index " + request.getIndex());
    }
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.getWaitMs());
    return new LogTruncation(replica, request.getIndex(), deadlineNanos).start();
  }

  private CompletionStage<CompactResponse> compact(CompactRequest request) {
    return requireLeading(request.getGroupId())
        .compact(request.getRevision())
        .thenApply(position ->
            CompactResponse.newBuilder()
                .setRevision(position.revision())
                .setCompactRevision(position.compactRevision())
                .build());
  }

  private ListSnapshotsResponse listSnapshots(ListSnapshotsRequest request) {
    return snapshots(
        request.getGroupId().isEmpty() ? "" : replicas.requireHosted(request.getGroupId()));
  }

  private ListSnapshotsResponse snapshots(String groupId) {
    return ListSnapshotsResponse.newBuilder().addAllSnapshots(archives.list(groupId)).build();
  }

  private SnapshotInfo verifySnapshot(SnapshotRequest request) {
    return archives.verify(replicas.requireHosted(request.getGroupId()), request.getSnapshotId());
  }

  private SnapshotPiece readSnapshot(SnapshotRequest request) {
    String groupId = replicas.requireHosted(request.getGroupId());
    ByteString piece =
        archives.read(
            groupId, request.getSnapshotId(), request.getCreatedAtMs(), request.getOffset());
    return SnapshotPiece.newBuilder().setContent(piece).build();
  }

  private ListSnapshotsResponse deleteSnapshots(SnapshotRequest request) {
    String groupId = replicas.requireHosted(request.getGroupId());
    if (request.getSnapshotId().isEmpty()) {
      archives.deleteAllBut(groupId, request.getKeep());
    } else {
      archives.deleteSnapshot(groupId, request.getSnapshotId());
    }
    return snapshots(request.getGroupId());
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
        .serving(replicas.requireHosted(groupId))
        .orElseThrow(() -> ErrorCode.REPLICA_FAILED.error(replicas.whyNotServing(groupId)));
  }
}
