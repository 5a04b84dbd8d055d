package io.quorate.gateway.admin.backup;

import com.google.protobuf.UnsafeByteOperations;
import io.quorate.client.admin.BackupFileRequests.BeginBackupUpload;
import io.quorate.client.admin.BackupFileRequests.CancelBackupUpload;
import io.quorate.client.admin.BackupFileRequests.GetBackupUpload;
import io.quorate.client.admin.BackupFileRequests.SendBackupPiece;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupUploadInfo;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.audit.AuditTrail;
import io.quorate.gateway.http.Bodies;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.BeginTransferRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TransferRequest;
import io.quorate.model.backup.UploadIds;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.admin.BackupEnvelope;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;

/**
 * Uploads of backup files. A node holds each upload's state, and the upload's id names that node,
 * so any gateway can pass on the next piece. One per event loop.
 */
public record UploadActions(BackupActions backups, NodeClient nodes, AuditTrail trail) {
  private static final long MAX_FILE_BYTES = 1L << 40;

  /** A file also has a manifest, and the revisions, times and authors of its keys. */
  private static final int FILE_BYTES_PER_QUOTA_BYTE = 4;

  private static final long FILE_OVERHEAD_BYTES = 1 << 20;
  private static final long BUFFERED_BYTES = 16 << 20;
  private static final long PIECE_TIMEOUT_MS = 60_000;

  public void mount(ActionRoutes routes) {
    routes.serve(BeginBackupUpload.class, this::begin);
    routes.serveBytes(
        SendBackupPiece.class,
        new Bodies(trail.vertx(), new BufferBudget(BUFFERED_BYTES), PIECE_TIMEOUT_MS),
        BackupEnvelope.PIECE_BYTES,
        call ->
            call(
                call,
                call.request().upload(),
                TransferRequest.newBuilder()
                    .setOffset(call.request().offset())
                    .setContent(UnsafeByteOperations.unsafeWrap(call.request().content()))));
    routes.serve(
        GetBackupUpload.class,
        call -> call(call, call.request().upload(), TransferRequest.newBuilder()));
    routes.serve(
        CancelBackupUpload.class,
        call ->
            call(call, call.request().upload(), TransferRequest.newBuilder().setCancel(true))
                .mapEmpty());
  }

  private TransferCalls calls() {
    return new TransferCalls(backups.catalogs(), nodes);
  }

  /** Once a node has the upload, that node writes the result to the audit log. */
  private Future<BackupUploadInfo> begin(Call<BeginBackupUpload> call) {
    String backupId = UploadIds.next(backups.clusterTime().instant());
    long size = call.request().sizeBytes();
    BeginTransferRequest.Builder begin =
        BeginTransferRequest.newBuilder()
            .setTransferId(backupId)
            .setTenantId(call.caller().tenantId())
            .setBackupId(backupId)
            .setKey(TransferCalls.keyLines(call.request().backupKey()));
    begin
        .getUploadBuilder()
        .setSizeBytes(size)
        .setActor(call.actor())
        .setClusterId(backups.catalogs().current().getCluster().getClusterId());
    return trail
        .record(UploadIds.auditEvent(begin.build(), "begun"))
        .compose(begun -> admit(call, begin).recover(failure -> rejected(begin.build(), failure)))
        .map(node -> new BackupUploadInfo(node + "." + backupId, size, 0, null));
  }

  private Future<String> admit(Call<BeginBackupUpload> call, BeginTransferRequest.Builder begin) {
    return backups
        .requireBelowLimit(call.caller())
        .compose(isBelow -> {
          TenantRecord tenant =
              call.caller().isStaff()
                  ? TenantRecord.getDefaultInstance()
                  : calls().activeTenant(call.caller());
          requireSize(call.request().sizeBytes(), tenant.getStorageQuota().getMaxBytes());
          begin.getUploadBuilder().setQuota(tenant.getStorageQuota()).setShards(tenant.getShards());
          return calls().begin(begin.build());
        });
  }

  private static void requireSize(long size, long quotaBytes) {
    if (size > MAX_FILE_BYTES) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.error("a backup file can have at most 1 TiB");
    }
    if (quotaBytes > 0 && (size - FILE_OVERHEAD_BYTES) / FILE_BYTES_PER_QUOTA_BYTE > quotaBytes) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.error(
          "the file is too large for your tenant's quota of %s bytes: ask an operator to raise it"
              .formatted(quotaBytes));
    }
  }

  private Future<String> rejected(BeginTransferRequest begin, Throwable failure) {
    return trail
        .conclude(UploadIds.auditEvent(begin, Problems.codeOf(failure).code()))
        .compose(written -> Future.failedFuture(failure));
  }

  private Future<BackupUploadInfo> call(
      Call<?> call, String uploadId, TransferRequest.Builder request) {
    int dot = uploadId.indexOf('.');
    String node = uploadId.substring(0, Math.max(0, dot));
    String backupId = uploadId.substring(dot + 1);
    if (!Memberships.nodeIds(backups.catalogs().current()).contains(node)
        || UploadIds.dayMs(backupId).isEmpty()) {
      throw ErrorCode.NOT_FOUND.error("there is no such upload; start it again");
    }
    return calls()
        .call(node, request.setTransferId(backupId).setTenantId(call.caller().tenantId()))
        .map(reply ->
            new BackupUploadInfo(
                uploadId,
                reply.getSizeBytes(),
                reply.getReceivedBytes(),
                reply.getManifest().isEmpty()
                    ? null
                    : ApiJson.decode(reply.getManifest(), BackupInfo.class)));
  }
}
