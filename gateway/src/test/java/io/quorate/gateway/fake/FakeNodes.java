package io.quorate.gateway.fake;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupStatus;
import io.quorate.gateway.admin.AdminRoutes;
import io.quorate.gateway.admin.health.ClusterProbe;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.auth.Authenticator;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.issuer.IssuerAccess;
import io.quorate.gateway.metrics.GatewayHistory;
import io.quorate.gateway.metrics.GatewayMetrics;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.BackupList;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CompactResponse;
import io.quorate.internal.v1.CreateSnapshotRequest;
import io.quorate.internal.v1.GatewayReports;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.ListSnapshotsResponse;
import io.quorate.internal.v1.MeasureHistoryRequest;
import io.quorate.internal.v1.MeasureHistoryResponse;
import io.quorate.internal.v1.MeasureHistoryResponse.GroupHistory;
import io.quorate.internal.v1.ReportWaitsResponse;
import io.quorate.internal.v1.RestoreDifferences;
import io.quorate.internal.v1.ScrubRequest;
import io.quorate.internal.v1.ScrubStatus;
import io.quorate.internal.v1.SettingsReport;
import io.quorate.internal.v1.SnapshotInfo;
import io.quorate.internal.v1.SnapshotPiece;
import io.quorate.internal.v1.SnapshotRequest;
import io.quorate.internal.v1.SurveyBackupsReply;
import io.quorate.internal.v1.TenantUsage;
import io.quorate.internal.v1.TrafficCounts;
import io.quorate.internal.v1.TrafficReply;
import io.quorate.internal.v1.TransferLeaderRequest;
import io.quorate.internal.v1.TransferLeaderResponse;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.Method;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;

/**
 * The unary methods of the storage nodes of a {@link TestCluster}. A test calls them in its own
 * process, or a {@link FakeNode} serves them on a port. Stalled nodes never respond.
 */
public final class FakeNodes implements NodeClient {
  public static final long PRESENT_REVISION = 40;
  public static final long HISTORY_MS = 600_000;
  public static final int PIECE_BYTES = 100_000;

  public final TestCluster cluster;
  public final Set<String> stalled = ConcurrentHashMap.newKeySet();

  /** The groups that have not reported their usage. */
  public final Set<String> groupsWithoutUsage = ConcurrentHashMap.newKeySet();

  public final Queue<String> calls = new ConcurrentLinkedQueue<>();
  public final Map<Method<?, ?>, Long> timeoutsMs = new ConcurrentHashMap<>();
  public final List<CatalogChange> changes = new CopyOnWriteArrayList<>();
  public final List<SnapshotInfo> snapshots = new CopyOnWriteArrayList<>();
  public final List<String> deletions = new CopyOnWriteArrayList<>();
  public final List<BackupInfo> backups = new CopyOnWriteArrayList<>();

  /** False for nodes up to version 0.5. */
  public volatile boolean deletesSnapshotsById = true;

  /** The file of every snapshot. */
  public volatile byte[] file = {};

  /** The preview of every restore in place. */
  public volatile BackupStatus backupStatus =
      new BackupStatus("2026-12-31T12:00:00Z", false, List.of(), List.of(), List.of(), true);

  public volatile RestoreDifferences differences = RestoreDifferences.getDefaultInstance();

  /** What calls of a method fail with. */
  public final Map<Method<?, ?>, ErrorCode> failures = new ConcurrentHashMap<>();

  /** A record that the catalog's leader has already. */
  public volatile ListCatalogResponse.Row joined;

  public final FakeIdentity identity = new FakeIdentity(Clock.systemUTC());

  private final Map<String, ScrubStatus> scrubs = new ConcurrentHashMap<>();
  private final Map<Method<?, ?>, BiFunction<String, ?, ?>> handlers = new HashMap<>();

  public FakeNodes(TestCluster cluster) {
    this.cluster = cluster;
    on(Methods.NODE_STATUS, (node, request) -> cluster.status(node));
    on(
        Methods.SETTINGS_OF_NODE,
        (node, request) ->
            SettingsReport.newBuilder()
                .putAllSettings(cluster.status(node).getConfigurationMap())
                .build());
    on(Methods.SETTINGS_OF_GATEWAYS, (node, request) -> GatewayReports.getDefaultInstance());
    on(Methods.NODE_TRANSFER_LEADER, (node, request) -> transfer(request));
    on(Methods.NODE_CREATE_SNAPSHOT, this::createSnapshot);
    on(Methods.NODE_READ_SNAPSHOT, (node, request) -> piece((int) request.getOffset()));
    on(Methods.NODE_LIST_SNAPSHOTS, (node, request) -> snapshots(node, request.getGroupId()));
    on(Methods.NODE_DELETE_SNAPSHOTS, this::deleteSnapshots);
    on(Methods.NODE_LIST_BACKUPS, (node, request) -> backups());
    on(Methods.NODE_DELETE_BACKUP, (node, request) -> backups());
    on(Methods.NODE_MEASURE_HISTORY, this::measureHistory);
    on(Methods.NODE_REPORT_WAITS, (node, request) -> ReportWaitsResponse.getDefaultInstance());
    on(
        Methods.NODE_SURVEY_BACKUPS,
        (node, request) ->
            SurveyBackupsReply.newBuilder().setStatus(ApiJson.encode(backupStatus)).build());
    on(Methods.NODE_PREVIEW_RESTORE, (node, request) -> differences);
    on(Methods.NODE_SCRUB, this::scrub);
    on(Methods.NODE_COMPACT, (node, request) -> compact(request.getRevision()));
    on(Methods.CATALOG_LIST, this::list);
    on(Methods.CATALOG_CHANGE, (node, request) -> change(request));
    on(
        Methods.CATALOG_LOOKUP_USER,
        (node, request) -> identity.user(request.getTenant(), request.getUsername()));
    on(Methods.USAGE_GET, (node, request) -> usage(request.getTenantId()));
    on(Methods.RATES_TRAFFIC, (node, request) -> traffic());
  }

  public <Q, R> void on(Method<Q, R> method, BiFunction<String, Q, R> handler) {
    handlers.put(method, handler);
  }

  Set<Method<?, ?>> methods() {
    return handlers.keySet();
  }

  /** The lines that gateways have sent to the audit log. */
  public List<AuditEvent> audited() {
    return changes.stream()
        .flatMap(change -> change.getRecordEvents().getEventsList().stream())
        .toList();
  }

  /** Serves the admin routes in front of these nodes. */
  public HttpServer startGateway(Vertx vertx, CatalogSource catalogs, Authenticator callers) {
    return RoutedServer.start(
        vertx,
        new AdminRoutes(
            vertx,
            new Access(callers),
            new ClusterProbe(vertx, Clock.systemUTC()),
            catalogs,
            new CatalogClient(this, catalogs, 3_000),
            this,
            Clock.systemUTC(),
            Clock.systemUTC(),
            new GatewayHistory(new GatewayMetrics(new SimpleMeterRegistry())),
            FakeSettings.of(vertx),
            IssuerAccess.NONE,
            word -> Future.succeededFuture("hash of " + word)));
  }

  public long count(Method<?, ?> method) {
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
    if (cluster.nodes.get(nodeId) == null) {
      return Future.failedFuture(ErrorCode.UNAVAILABLE.error("connection refused"));
    }
    ErrorCode failure = failures.get(method);
    if (failure != null) {
      return Future.failedFuture(failure.error("as the test wants it"));
    }
    var handler = (BiFunction<String, Q, R>) handlers.get(method);
    return handler == null
        ? Future.failedFuture(ErrorCode.UNAVAILABLE.error("the fake lacks this method"))
        : Future.succeededFuture(request).map(given -> handler.apply(nodeId, given));
  }

  private TransferLeaderResponse transfer(TransferLeaderRequest request) {
    synchronized (cluster) {
      cluster.lead(request.getGroupId(), request.getTargetNodeId());
      cluster.replicas(request.getGroupId(), replica -> replica.setTerm(replica.getTerm() + 1));
    }
    return TransferLeaderResponse.newBuilder().setLeaderId(request.getTargetNodeId()).build();
  }

  private SnapshotInfo createSnapshot(String nodeId, CreateSnapshotRequest request) {
    SnapshotInfo made =
        SnapshotInfo.newBuilder()
            .setSnapshotId(request.getGroupId() + "-9")
            .setGroupId(request.getGroupId())
            .setNodeId(nodeId)
            .setIndex(9)
            .setChecksum(0xffL)
            .setCreatedAtMs(1_000L * (snapshots.size() + 1))
            .build();
    snapshots.add(made);
    return made;
  }

  private SnapshotPiece piece(int from) {
    int length = Math.min(PIECE_BYTES, Math.max(0, file.length - from));
    return SnapshotPiece.newBuilder().setContent(ByteString.copyFrom(file, from, length)).build();
  }

  private ListSnapshotsResponse snapshots(String nodeId, String group) {
    ListSnapshotsResponse.Builder list = ListSnapshotsResponse.newBuilder();
    snapshots.stream()
        .filter(made -> made.getNodeId().equals(nodeId) && made.getGroupId().equals(group))
        .forEach(list::addSnapshots);
    return list.build();
  }

  private ListSnapshotsResponse deleteSnapshots(String nodeId, SnapshotRequest request) {
    deletions.add(nodeId + " keeps " + request.getKeep());
    if (deletesSnapshotsById) {
      snapshots.removeIf(made ->
          made.getNodeId().equals(nodeId) && made.getSnapshotId().equals(request.getSnapshotId()));
    }
    return snapshots(nodeId, request.getGroupId());
  }

  private BackupList backups() {
    return BackupList.newBuilder()
        .addAllManifests(backups.stream().map(ApiJson::encode).toList())
        .build();
  }

  private MeasureHistoryResponse measureHistory(String nodeId, MeasureHistoryRequest request) {
    MeasureHistoryResponse.Builder response = MeasureHistoryResponse.newBuilder();
    for (String group : request.getGroupIdsList()) {
      if (cluster.leaderOf(group).equals(nodeId)) {
        long startMs = 1_000L * (1 + cluster.groups.indexOf(group));
        response.putGroups(
            group, GroupHistory.newBuilder().setBytes(700).setStartMs(startMs).build());
      }
    }
    return response.build();
  }

  /** A scrub runs until the next request for its status. The one on n2 finds damage. */
  private ScrubStatus scrub(String nodeId, ScrubRequest request) {
    String replica = request.getGroupId() + "/" + nodeId;
    ScrubStatus.Builder status = ScrubStatus.newBuilder().setState("idle");
    if (!request.getStart()) {
      return scrubs.getOrDefault(replica, status.build());
    }
    status.setEndedAtMs(System.currentTimeMillis()).setDurationMs(3_000).setBytes(13_400_000);
    if (nodeId.equals("n2")) {
      status.setFoundDamage(true).addDamagedFiles("store").addDamagedFiles("log");
    }
    scrubs.put(replica, status.build());
    return ScrubStatus.newBuilder().setState("running").build();
  }

  private static CompactResponse compact(long revision) {
    if (revision > PRESENT_REVISION) {
      throw ErrorCode.REVISION_IN_FUTURE.error("not yet");
    }
    return CompactResponse.newBuilder()
        .setCompactRevision(revision == 0 ? PRESENT_REVISION : revision)
        .setRevision(PRESENT_REVISION)
        .build();
  }

  private ListCatalogResponse list(String nodeId, ListCatalogRequest request) {
    if (!cluster.leaderOf(CatalogKeys.GROUP).equals(nodeId)) {
      throw ErrorCode.NOT_LEADER.error("this node follows");
    }
    ListCatalogResponse.Builder found = identity.list(request).toBuilder();
    String name = CatalogKeys.tenant(TestCluster.TENANT.getName());
    if (name.startsWith(request.getPrefix())) {
      found.addRowsBuilder().setName(name).setRecord(TestCluster.TENANT.toByteString());
    }
    if (joined != null && joined.getName().startsWith(request.getPrefix())) {
      found.addRows(joined);
    }
    return found.build();
  }

  private CatalogChanged change(CatalogChange request) {
    changes.add(request);
    if (request.hasIdentity()) {
      return identity.change(request);
    } else if (request.getDryRun().hasCreateGroup()) {
      return CatalogChanged.newBuilder()
          .setGroup(GroupRecord.newBuilder().setGroupId("g2"))
          .build();
    }
    long windowMs = request.getUpdateTenant().getHistoryWindowMs();
    if (windowMs > HISTORY_MS) {
      throw ErrorCode.HISTORY_WINDOW_TOO_LONG.error("no");
    }
    return CatalogChanged.newBuilder()
        .setTenant(TestCluster.TENANT.toBuilder().setHistoryWindowMs(windowMs))
        .build();
  }

  private UsageTotals usage(int tenantId) {
    return UsageTotals.newBuilder()
        .addAllUnknownGroups(groupsWithoutUsage)
        .setSettled(true)
        .addTenants(TenantUsage.newBuilder().setTenantId(tenantId).setKeys(3).setBytes(90))
        .build();
  }

  private static TrafficReply traffic() {
    return TrafficReply.newBuilder()
        .setGateways(2)
        .setRequestsPerSecond(5)
        .setSinceStart(TrafficCounts.newBuilder().setReads(7))
        .build();
  }
}
