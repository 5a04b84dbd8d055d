package io.quorate.gateway.admin;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.BackupInfo;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.auth.Authenticator;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.fake.RoutedServer;
import io.quorate.gateway.issuer.IssuerAccess;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.BackupList;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CompactRequest;
import io.quorate.internal.v1.CompactResponse;
import io.quorate.internal.v1.CreateSnapshotRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.ListSnapshotsResponse;
import io.quorate.internal.v1.MeasureHistoryRequest;
import io.quorate.internal.v1.MeasureHistoryResponse;
import io.quorate.internal.v1.MeasureHistoryResponse.GroupHistory;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ScrubRequest;
import io.quorate.internal.v1.ScrubStatus;
import io.quorate.internal.v1.SnapshotInfo;
import io.quorate.internal.v1.SnapshotPiece;
import io.quorate.internal.v1.SnapshotRequest;
import io.quorate.internal.v1.TenantUsage;
import io.quorate.internal.v1.TenantUsageRequest;
import io.quorate.internal.v1.TrafficCounts;
import io.quorate.internal.v1.TrafficReply;
import io.quorate.internal.v1.TransferLeaderRequest;
import io.quorate.internal.v1.TransferLeaderResponse;
import io.quorate.internal.v1.UpdateTenantRequest;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.metrics.MetricsHistory;
import io.quorate.proto.rpc.Method;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Answers the Node service from a {@link TestCluster}; stalled nodes never answer. */
final class FakeNodes implements NodeClient {
  static final long PRESENT_REVISION = 40;
  static final long HISTORY_MS = 600_000;
  static final int PIECE_BYTES = 100_000;

  final TestCluster cluster;
  final Set<String> stalled = ConcurrentHashMap.newKeySet();
  final List<String> calls = new CopyOnWriteArrayList<>();
  final Map<Method<?, ?>, Long> timeoutsMs = new ConcurrentHashMap<>();
  final List<CatalogChange> changes = new CopyOnWriteArrayList<>();
  final List<SnapshotInfo> snapshots = new CopyOnWriteArrayList<>();
  final List<String> deletions = new CopyOnWriteArrayList<>();
  final List<BackupInfo> backups = new CopyOnWriteArrayList<>();

  /** The file of every snapshot. */
  volatile byte[] file = {};

  /** What calls of a method fail with. */
  final Map<Method<?, ?>, ErrorCode> failures = new ConcurrentHashMap<>();

  /** A record that the catalog's leader has already. */
  volatile ListCatalogResponse.Row joined;

  FakeNodes(TestCluster cluster) {
    this.cluster = cluster;
  }

  /** Serves the admin routes in front of these nodes. Only prefixes over one byte are counted. */
  HttpServer startGateway(Vertx vertx, CatalogSource catalogs, Authenticator callers) {
    return RoutedServer.start(
        vertx,
        new AdminRoutes(
            vertx,
            new Access(callers),
            new ClusterProbe(vertx, Clock.systemUTC()),
            catalogs,
            new CatalogClient(this, catalogs, 3_000),
            this,
            (tenantId, prefix) ->
                Future.succeededFuture(
                    prefix.length > 1 ? OptionalLong.of(1) : OptionalLong.empty()),
            Clock.systemUTC(),
            new MetricsHistory(System::currentTimeMillis),
            Map.of(),
            IssuerAccess.NONE,
            word -> Future.succeededFuture("hash of " + word)));
  }

  long count(Method<?, ?> method) {
    return calls.stream().filter(call -> call.endsWith(method.server().methodName())).count();
  }

  @Override
  @SuppressWarnings("unchecked") // the method tells the types
  public <Q, R> Future<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
    calls.add(nodeId + " " + method.server().methodName());
    timeoutsMs.put(method, timeoutMs);
    if (stalled.contains(nodeId)) {
      return Promise.<R>promise().future();
    }
    NodeStatus.Builder status = cluster.nodes.get(nodeId);
    if (status == null) {
      return Future.failedFuture(new QuorateException(ErrorCode.UNAVAILABLE, "connection refused"));
    }
    return (Future<R>) answer(nodeId, method, request);
  }

  private Future<?> answer(String nodeId, Method<?, ?> method, Object request) {
    ErrorCode failure = failures.get(method);
    if (failure != null) {
      return Future.failedFuture(new QuorateException(failure, "as the test wants it"));
    }
    if (method.equals(Methods.NODE_STATUS)) {
      return Future.succeededFuture(cluster.nodes.get(nodeId).build());
    }
    if (method.equals(Methods.NODE_TRANSFER_LEADER)) {
      String target = ((TransferLeaderRequest) request).getTargetNodeId();
      return Future.succeededFuture(
          TransferLeaderResponse.newBuilder().setLeaderId(target).build());
    }
    if (method.equals(Methods.NODE_CREATE_SNAPSHOT)) {
      String group = ((CreateSnapshotRequest) request).getGroupId();
      SnapshotInfo made =
          SnapshotInfo.newBuilder()
              .setSnapshotId(group + "-9")
              .setGroupId(group)
              .setNodeId(nodeId)
              .setIndex(9)
              .setChecksum(0xffL)
              .setCreatedAtMs(1_000L * (snapshots.size() + 1))
              .build();
      snapshots.add(made);
      return Future.succeededFuture(made);
    }
    if (method.equals(Methods.NODE_READ_SNAPSHOT)) {
      int from = (int) ((SnapshotRequest) request).getOffset();
      ByteString piece =
          ByteString.copyFrom(file, from, Math.min(PIECE_BYTES, Math.max(0, file.length - from)));
      return Future.succeededFuture(SnapshotPiece.newBuilder().setContent(piece).build());
    }
    if (method.equals(Methods.NODE_DELETE_SNAPSHOTS)) {
      deletions.add(nodeId + " keeps " + ((SnapshotRequest) request).getKeep());
    }
    if (method.equals(Methods.NODE_LIST_BACKUPS) || method.equals(Methods.NODE_DELETE_BACKUP)) {
      BackupList.Builder list = BackupList.newBuilder();
      backups.forEach(backup -> list.addManifests(ApiJson.encode(backup)));
      return Future.succeededFuture(list.build());
    }
    if (method.equals(Methods.CATALOG_LIST)) {
      ListCatalogResponse.Builder found = ListCatalogResponse.newBuilder();
      String name = CatalogKeys.tenant(TestCluster.TENANT.getName());
      if (name.startsWith(((ListCatalogRequest) request).getPrefix())) {
        found.addRowsBuilder().setName(name).setRecord(TestCluster.TENANT.toByteString());
      }
      if (joined != null
          && joined.getName().startsWith(((ListCatalogRequest) request).getPrefix())) {
        found.addRows(joined);
      }
      return Future.succeededFuture(found.build());
    }
    if (method.equals(Methods.USAGE_GET)) {
      int tenantId = ((TenantUsageRequest) request).getTenantId();
      return Future.succeededFuture(
          UsageTotals.newBuilder()
              .setSettled(true)
              .addTenants(TenantUsage.newBuilder().setTenantId(tenantId).setKeys(3).setBytes(90))
              .build());
    }
    if (method.equals(Methods.RATES_TRAFFIC)) {
      return Future.succeededFuture(
          TrafficReply.newBuilder()
              .setGateways(2)
              .setRequestsPerSecond(5)
              .setSinceStart(TrafficCounts.newBuilder().setReads(7))
              .build());
    }
    if (method.equals(Methods.CATALOG_CHANGE)) {
      changes.add((CatalogChange) request);
      if (((CatalogChange) request).getDryRun().hasCreateGroup()) {
        return Future.succeededFuture(
            CatalogChanged.newBuilder()
                .setGroup(GroupRecord.newBuilder().setGroupId("g2"))
                .build());
      }
      UpdateTenantRequest update = ((CatalogChange) request).getUpdateTenant();
      return update.getHistoryWindowMs() > HISTORY_MS
          ? Future.failedFuture(new QuorateException(ErrorCode.HISTORY_WINDOW_TOO_LONG, "no"))
          : Future.succeededFuture(
              CatalogChanged.newBuilder()
                  .setTenant(
                      TestCluster.TENANT.toBuilder()
                          .setHistoryWindowMs(update.getHistoryWindowMs()))
                  .build());
    }
    if (method.equals(Methods.NODE_MEASURE_HISTORY)) {
      MeasureHistoryResponse.Builder response = MeasureHistoryResponse.newBuilder();
      for (String group : ((MeasureHistoryRequest) request).getGroupIdsList()) {
        if (cluster.nodes.get(nodeId).getReplicasList().stream()
            .anyMatch(one -> one.getGroupId().equals(group) && one.getRole().equals("leader"))) {
          long startMs = 1_000L * (1 + cluster.groups.indexOf(group));
          response.putGroups(
              group, GroupHistory.newBuilder().setBytes(700).setStartMs(startMs).build());
        }
      }
      return Future.succeededFuture(response.build());
    }
    if (method.equals(Methods.NODE_SCRUB)) {
      String state = ((ScrubRequest) request).getStart() ? "queued" : "idle";
      return Future.succeededFuture(ScrubStatus.newBuilder().setState(state).build());
    }
    if (method.equals(Methods.NODE_COMPACT)) {
      long revision = ((CompactRequest) request).getRevision();
      return revision > PRESENT_REVISION
          ? Future.failedFuture(new QuorateException(ErrorCode.REVISION_IN_FUTURE, "not yet"))
          : Future.succeededFuture(
              CompactResponse.newBuilder()
                  .setCompactRevision(revision == 0 ? PRESENT_REVISION : revision)
                  .setRevision(PRESENT_REVISION)
                  .build());
    }
    List<SnapshotInfo> own = new ArrayList<>(snapshots);
    own.removeIf(snapshot -> !snapshot.getNodeId().equals(nodeId));
    return Future.succeededFuture(ListSnapshotsResponse.newBuilder().addAllSnapshots(own).build());
  }
}
