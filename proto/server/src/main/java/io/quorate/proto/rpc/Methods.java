package io.quorate.proto.rpc;

import static io.quorate.proto.grpc.Method.protobuf;

import io.quorate.internal.v1.AuthorityReply;
import io.quorate.internal.v1.AuthorityRequest;
import io.quorate.internal.v1.AutopilotReply;
import io.quorate.internal.v1.AutopilotRequest;
import io.quorate.internal.v1.BackfillReply;
import io.quorate.internal.v1.BackfillRequest;
import io.quorate.internal.v1.BackupFilesRequest;
import io.quorate.internal.v1.BackupList;
import io.quorate.internal.v1.BackupRequest;
import io.quorate.internal.v1.BeginTransferRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CompactRequest;
import io.quorate.internal.v1.CompactResponse;
import io.quorate.internal.v1.CompareRestoreRequest;
import io.quorate.internal.v1.ConfirmRequest;
import io.quorate.internal.v1.CreateSnapshotRequest;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.GatewayReports;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.ListSnapshotsRequest;
import io.quorate.internal.v1.ListSnapshotsResponse;
import io.quorate.internal.v1.LookupUserRequest;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MeasureHistoryRequest;
import io.quorate.internal.v1.MeasureHistoryResponse;
import io.quorate.internal.v1.MetricsReply;
import io.quorate.internal.v1.MetricsRequest;
import io.quorate.internal.v1.MetricsSample;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveReply;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ObserveRequest;
import io.quorate.internal.v1.PlanReply;
import io.quorate.internal.v1.PlanRequest;
import io.quorate.internal.v1.PreviewRestoreRequest;
import io.quorate.internal.v1.ProbeQuorumReply;
import io.quorate.internal.v1.ProbeQuorumRequest;
import io.quorate.internal.v1.ReportWaitsRequest;
import io.quorate.internal.v1.ReportWaitsResponse;
import io.quorate.internal.v1.RestoreDifferences;
import io.quorate.internal.v1.RevertRead;
import io.quorate.internal.v1.RevertRows;
import io.quorate.internal.v1.RoundReply;
import io.quorate.internal.v1.SampleRequest;
import io.quorate.internal.v1.ScrubRequest;
import io.quorate.internal.v1.ScrubStatus;
import io.quorate.internal.v1.SettingsReport;
import io.quorate.internal.v1.SettingsRequest;
import io.quorate.internal.v1.ShareReply;
import io.quorate.internal.v1.ShareRequest;
import io.quorate.internal.v1.SignedMachineRequest;
import io.quorate.internal.v1.SnapshotInfo;
import io.quorate.internal.v1.SnapshotPiece;
import io.quorate.internal.v1.SnapshotRequest;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.internal.v1.SurveyBackupsReply;
import io.quorate.internal.v1.SurveyBackupsRequest;
import io.quorate.internal.v1.TakeCutRequest;
import io.quorate.internal.v1.TenantUsageRequest;
import io.quorate.internal.v1.TrafficReply;
import io.quorate.internal.v1.TrafficRequest;
import io.quorate.internal.v1.TransferLeaderRequest;
import io.quorate.internal.v1.TransferLeaderResponse;
import io.quorate.internal.v1.TransferReply;
import io.quorate.internal.v1.TransferRequest;
import io.quorate.internal.v1.TruncateLogRequest;
import io.quorate.internal.v1.TruncateLogResponse;
import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnReply;
import io.quorate.internal.v1.UsageReport;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.internal.v1.UserRecord;
import io.quorate.internal.v1.WatchCatalogRequest;
import io.quorate.internal.v1.health.HealthCheckRequest;
import io.quorate.internal.v1.health.HealthCheckResponse;
import io.quorate.internal.v1.reflection.ServerReflectionRequest;
import io.quorate.internal.v1.reflection.ServerReflectionResponse;
import io.quorate.proto.grpc.Method;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;

/**
 * The gRPC methods between servers, and of the health service. {@link Method} gives Vert.x's
 * descriptor for either side.
 *
 * <p>{@code Data/Write} and {@code Data/Read} carry the binary frames of {@code
 * io.quorate.proto.frame} as their messages, uncopied, {@code Data/Exchange} and {@code
 * Raft/Exchange} batches of {@link io.quorate.proto.frame.CallFrames}; all others are protobuf.
 */
public final class Methods {
  private static final ServiceName DATA = ServiceName.create("quorate.internal.v1.Data");
  private static final ServiceName RAFT = ServiceName.create("quorate.internal.v1.Raft");
  private static final ServiceName CATALOG = ServiceName.create("quorate.internal.v1.Catalog");
  private static final ServiceName USAGE = ServiceName.create("quorate.internal.v1.Usage");
  private static final ServiceName RATES = ServiceName.create("quorate.internal.v1.Rates");
  private static final ServiceName MACHINES = ServiceName.create("quorate.internal.v1.Machines");
  private static final ServiceName SETTINGS =
      ServiceName.create("quorate.internal.v1.ServerSettings");
  private static final ServiceName CUTS = ServiceName.create("quorate.internal.v1.Cuts");
  private static final ServiceName MOVES = ServiceName.create("quorate.internal.v1.Moves");
  private static final ServiceName TRANSACTIONS =
      ServiceName.create("quorate.internal.v1.Transactions");
  private static final ServiceName REVERTS = ServiceName.create("quorate.internal.v1.Reverts");
  private static final ServiceName HEALTH = ServiceName.create("grpc.health.v1.Health");
  private static final ServiceName NODE = ServiceName.create("quorate.internal.v1.Node");

  public static final Method<Buffer, Buffer> DATA_WRITE = frames(DATA, "Write");
  public static final Method<Buffer, Buffer> DATA_READ = frames(DATA, "Read");

  /** Long polls for changes. Available only as calls on the exchange stream. */
  public static final Method<Buffer, Buffer> DATA_WATCH = frames(DATA, "Watch");

  /** The stream that multiplexes write, read and watch calls. */
  public static final Method<Buffer, Buffer> DATA_EXCHANGE = frames(DATA, "Exchange");

  public static final Method<Buffer, Buffer> RAFT_EXCHANGE = frames(RAFT, "Exchange");

  public static final Method<WatchCatalogRequest, CatalogView> CATALOG_WATCH =
      protobuf(CATALOG, "Watch", WatchCatalogRequest.parser(), CatalogView.parser());
  public static final Method<LookupUserRequest, UserRecord> CATALOG_LOOKUP_USER =
      protobuf(CATALOG, "LookupUser", LookupUserRequest.parser(), UserRecord.parser());
  public static final Method<CatalogChange, CatalogChanged> CATALOG_CHANGE =
      protobuf(CATALOG, "Change", CatalogChange.parser(), CatalogChanged.parser());
  public static final Method<ListCatalogRequest, ListCatalogResponse> CATALOG_LIST =
      protobuf(CATALOG, "List", ListCatalogRequest.parser(), ListCatalogResponse.parser());

  public static final Method<UsageReport, UsageTotals> USAGE_REPORT =
      protobuf(USAGE, "Report", UsageReport.parser(), UsageTotals.parser());
  public static final Method<TenantUsageRequest, UsageTotals> USAGE_GET =
      protobuf(USAGE, "Get", TenantUsageRequest.parser(), UsageTotals.parser());
  public static final Method<ShareRequest, ShareReply> RATES_SHARE =
      protobuf(RATES, "Share", ShareRequest.parser(), ShareReply.parser());
  public static final Method<TrafficRequest, TrafficReply> RATES_TRAFFIC =
      protobuf(RATES, "Traffic", TrafficRequest.parser(), TrafficReply.parser());

  public static final Method<SignedMachineRequest, MachineReply> MACHINES_CALL =
      protobuf(MACHINES, "Call", SignedMachineRequest.parser(), MachineReply.parser());
  public static final Method<AuthorityRequest, AuthorityReply> MACHINES_AUTHORITY =
      protobuf(MACHINES, "Authority", AuthorityRequest.parser(), AuthorityReply.parser());
  public static final Method<SettingsRequest, SettingsReport> SETTINGS_OF_NODE =
      protobuf(SETTINGS, "OfNode", SettingsRequest.parser(), SettingsReport.parser());
  public static final Method<SettingsRequest, GatewayReports> SETTINGS_OF_GATEWAYS =
      protobuf(SETTINGS, "OfGateways", SettingsRequest.parser(), GatewayReports.parser());

  public static final Method<MoveCall, MoveReply> MOVES_CALL =
      protobuf(MOVES, "Call", MoveCall.parser(), MoveReply.parser());

  public static final Method<TxnCall, TxnReply> TRANSACTIONS_CALL =
      protobuf(TRANSACTIONS, "Call", TxnCall.parser(), TxnReply.parser());
  public static final Method<RevertRead, RevertRows> REVERTS_READ =
      protobuf(REVERTS, "Read", RevertRead.parser(), RevertRows.parser());

  public static final Method<TakeCutRequest, Cut> CUTS_TAKE =
      protobuf(CUTS, "Take", TakeCutRequest.parser(), Cut.parser());
  public static final Method<ObserveRequest, RoundReply> CUTS_OBSERVE =
      protobuf(CUTS, "Observe", ObserveRequest.parser(), RoundReply.parser());
  public static final Method<ConfirmRequest, RoundReply> CUTS_CONFIRM =
      protobuf(CUTS, "Confirm", ConfirmRequest.parser(), RoundReply.parser());

  public static final Method<StatusRequest, NodeStatus> NODE_STATUS =
      protobuf(NODE, "Status", StatusRequest.parser(), NodeStatus.parser());
  public static final Method<MetricsRequest, MetricsReply> NODE_METRICS =
      protobuf(NODE, "Metrics", MetricsRequest.parser(), MetricsReply.parser());
  public static final Method<SampleRequest, MetricsSample> NODE_SAMPLE_METRICS =
      protobuf(NODE, "SampleMetrics", SampleRequest.parser(), MetricsSample.parser());
  public static final Method<BackfillRequest, BackfillReply> NODE_BACKFILL_METRICS =
      protobuf(NODE, "BackfillMetrics", BackfillRequest.parser(), BackfillReply.parser());
  public static final Method<TransferLeaderRequest, TransferLeaderResponse> NODE_TRANSFER_LEADER =
      protobuf(
          NODE, "TransferLeader", TransferLeaderRequest.parser(), TransferLeaderResponse.parser());
  public static final Method<CreateSnapshotRequest, SnapshotInfo> NODE_CREATE_SNAPSHOT =
      protobuf(NODE, "CreateSnapshot", CreateSnapshotRequest.parser(), SnapshotInfo.parser());
  public static final Method<TruncateLogRequest, TruncateLogResponse> NODE_TRUNCATE_LOG =
      protobuf(NODE, "TruncateLog", TruncateLogRequest.parser(), TruncateLogResponse.parser());
  public static final Method<ListSnapshotsRequest, ListSnapshotsResponse> NODE_LIST_SNAPSHOTS =
      protobuf(
          NODE, "ListSnapshots", ListSnapshotsRequest.parser(), ListSnapshotsResponse.parser());
  public static final Method<SnapshotRequest, SnapshotInfo> NODE_VERIFY_SNAPSHOT =
      protobuf(NODE, "VerifySnapshot", SnapshotRequest.parser(), SnapshotInfo.parser());
  public static final Method<SnapshotRequest, SnapshotPiece> NODE_READ_SNAPSHOT =
      protobuf(NODE, "ReadSnapshot", SnapshotRequest.parser(), SnapshotPiece.parser());
  public static final Method<SnapshotRequest, ListSnapshotsResponse> NODE_DELETE_SNAPSHOTS =
      protobuf(NODE, "DeleteSnapshots", SnapshotRequest.parser(), ListSnapshotsResponse.parser());
  public static final Method<CompactRequest, CompactResponse> NODE_COMPACT =
      protobuf(NODE, "Compact", CompactRequest.parser(), CompactResponse.parser());
  public static final Method<ScrubRequest, ScrubStatus> NODE_SCRUB =
      protobuf(NODE, "Scrub", ScrubRequest.parser(), ScrubStatus.parser());
  public static final Method<ProbeQuorumRequest, ProbeQuorumReply> NODE_PROBE_QUORUM =
      protobuf(NODE, "ProbeQuorum", ProbeQuorumRequest.parser(), ProbeQuorumReply.parser());
  public static final Method<MeasureHistoryRequest, MeasureHistoryResponse> NODE_MEASURE_HISTORY =
      protobuf(
          NODE, "MeasureHistory", MeasureHistoryRequest.parser(), MeasureHistoryResponse.parser());
  public static final Method<ReportWaitsRequest, ReportWaitsResponse> NODE_REPORT_WAITS =
      protobuf(NODE, "ReportWaits", ReportWaitsRequest.parser(), ReportWaitsResponse.parser());
  public static final Method<BackupRequest, BackupList> NODE_LIST_BACKUPS =
      protobuf(NODE, "ListBackups", BackupRequest.parser(), BackupList.parser());
  public static final Method<BackupRequest, BackupList> NODE_VERIFY_BACKUP =
      protobuf(NODE, "VerifyBackup", BackupRequest.parser(), BackupList.parser());
  public static final Method<BackupRequest, BackupList> NODE_DELETE_BACKUP =
      protobuf(NODE, "DeleteBackup", BackupRequest.parser(), BackupList.parser());
  public static final Method<BackupFilesRequest, BackupList> NODE_FIND_BACKUP_FILES =
      protobuf(NODE, "FindBackupFiles", BackupFilesRequest.parser(), BackupList.parser());
  public static final Method<BeginTransferRequest, TransferReply> NODE_BEGIN_TRANSFER =
      protobuf(NODE, "BeginTransfer", BeginTransferRequest.parser(), TransferReply.parser());
  public static final Method<TransferRequest, TransferReply> NODE_CONTINUE_TRANSFER =
      protobuf(NODE, "ContinueTransfer", TransferRequest.parser(), TransferReply.parser());
  public static final Method<SurveyBackupsRequest, SurveyBackupsReply> NODE_SURVEY_BACKUPS =
      protobuf(NODE, "SurveyBackups", SurveyBackupsRequest.parser(), SurveyBackupsReply.parser());
  public static final Method<PreviewRestoreRequest, RestoreDifferences> NODE_PREVIEW_RESTORE =
      protobuf(NODE, "PreviewRestore", PreviewRestoreRequest.parser(), RestoreDifferences.parser());
  public static final Method<CompareRestoreRequest, RestoreDifferences> NODE_COMPARE_RESTORE =
      protobuf(NODE, "CompareRestore", CompareRestoreRequest.parser(), RestoreDifferences.parser());
  public static final Method<PlanRequest, PlanReply> NODE_PLAN =
      protobuf(NODE, "Plan", PlanRequest.parser(), PlanReply.parser());
  public static final Method<AutopilotRequest, AutopilotReply> NODE_AUTOPILOT =
      protobuf(NODE, "Autopilot", AutopilotRequest.parser(), AutopilotReply.parser());

  public static final Method<HealthCheckRequest, HealthCheckResponse> HEALTH_CHECK =
      protobuf(HEALTH, "Check", HealthCheckRequest.parser(), HealthCheckResponse.parser());
  public static final Method<HealthCheckRequest, HealthCheckResponse> HEALTH_WATCH =
      protobuf(HEALTH, "Watch", HealthCheckRequest.parser(), HealthCheckResponse.parser());

  public static final Method<ServerReflectionRequest, ServerReflectionResponse> REFLECTION =
      protobuf(
          ServiceName.create("grpc.reflection.v1.ServerReflection"),
          "ServerReflectionInfo",
          ServerReflectionRequest.parser(),
          ServerReflectionResponse.parser());
  public static final Method<ServerReflectionRequest, ServerReflectionResponse> REFLECTION_ALPHA =
      protobuf(
          ServiceName.create("grpc.reflection.v1alpha.ServerReflection"),
          "ServerReflectionInfo",
          ServerReflectionRequest.parser(),
          ServerReflectionResponse.parser());

  private Methods() {}

  private static Method<Buffer, Buffer> frames(ServiceName service, String name) {
    GrpcMessageEncoder<Buffer> encoder = GrpcMessageEncoder.IDENTITY;
    GrpcMessageDecoder<Buffer> decoder = GrpcMessageDecoder.IDENTITY;
    return new Method<>(
        ServiceMethod.client(service, name, encoder, decoder),
        ServiceMethod.server(service, name, encoder, decoder));
  }
}
