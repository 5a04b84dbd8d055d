package io.quorate.gateway.admin.backup;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.BackupFileRequests.DownloadBackup;
import io.quorate.client.admin.BackupInfo;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.action.FileResponse;
import io.quorate.gateway.audit.AuditTrail;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.BeginTransferRequest;
import io.quorate.internal.v1.TransferRequest;
import io.quorate.model.backup.BackupOwners;
import io.quorate.proto.admin.BackupEnvelope;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import java.util.UUID;

/** Downloads of backup files. A node encrypts the file, and this class relays its pieces. */
public record DownloadActions(BackupActions backups, NodeClient nodes, AuditTrail trail) {
  private static final String ACTION = "backup.download";

  /** A node replies every two seconds, so its store has then been silent for a minute. */
  private static final int MAX_EMPTY_REPLIES = 30;

  public void mount(ActionRoutes routes) {
    routes.serveFile(DownloadBackup.class, this::download);
  }

  private TransferCalls calls() {
    return new TransferCalls(backups.catalogs(), nodes);
  }

  private Future<byte[]> download(Call<DownloadBackup> call, HttpServerRequest request) {
    String backupId = call.request().backup();
    return backups
        .find(call, backupId)
        .onFailure(call.auditRejection(trail, ACTION, "backup/" + backupId))
        .compose(backup -> trail.recorded(event(call, backup), () -> send(call, request)));
  }

  /** The tenant's own log gets the line too, also if staff download its backup. */
  private AuditEvent event(Call<DownloadBackup> call, BackupInfo backup) {
    AuditEvent.Builder event =
        AuditEvent.newBuilder()
            .setActor(call.actor())
            .setAction(ACTION)
            .setTarget("backup/" + backup.backupId());
    String clusterId = backups.catalogs().current().getCluster().getClusterId();
    backups.catalogs().current().getTenantsList().stream()
        .filter(one -> one.getShards() > 0)
        .filter(one -> BackupOwners.isOf(backup, clusterId, one.getName(), one.getTenantId()))
        .forEach(one -> event.setTenant(one.getName()));
    event
        .addDetailsBuilder()
        .setName("encrypted_with")
        .setValue(call.request().backupKey() == null ? "backup key" : "caller's key");
    return event.build();
  }

  private Future<byte[]> send(Call<DownloadBackup> call, HttpServerRequest request) {
    if (call.request().backupKey() != null) {
      // A caller that chooses the key can decrypt the file.
      Access.authorize(call.caller(), Permission.BACKUP_RESTORE);
      var _ = calls().activeTenant(call.caller());
    }
    BeginTransferRequest begin =
        BeginTransferRequest.newBuilder()
            .setTransferId(UUID.randomUUID().toString())
            .setTenantId(call.caller().tenantId())
            .setBackupId(call.request().backup())
            .setKey(TransferCalls.keyLines(call.request().backupKey()))
            .build();
    TransferRequest next =
        TransferRequest.newBuilder()
            .setTransferId(begin.getTransferId())
            .setTenantId(begin.getTenantId())
            .build();
    return calls().begin(begin).compose(node -> relay(node, next, request));
  }

  private Future<byte[]> relay(String node, TransferRequest next, HttpServerRequest request) {
    return piece(node, next, MAX_EMPTY_REPLIES)
        .compose(first -> {
          long size =
              BackupEnvelope.sizeOf(first.substring(0, BackupEnvelope.HEAD_BYTES).toByteArray());
          return new FileResponse(
                  request,
                  size,
                  offset ->
                      offset == 0
                          ? Future.succeededFuture(first)
                          : piece(node, next, MAX_EMPTY_REPLIES))
              .start();
        })
        // Frees the node's slot at once. If the call is lost, the node's idle timeout does.
        .onComplete(ended -> calls().call(node, next.toBuilder().setCancel(true)));
  }

  private Future<ByteString> piece(String node, TransferRequest next, int attempts) {
    if (attempts == 0) {
      return Future.failedFuture(
          ErrorCode.BACKUP_STORE_FAILED.error("the backup store does not respond"));
    }
    return calls()
        .call(node, next.toBuilder())
        .compose(reply ->
            reply.getContent().isEmpty()
                ? piece(node, next, attempts - 1)
                : Future.succeededFuture(reply.getContent()));
  }
}
