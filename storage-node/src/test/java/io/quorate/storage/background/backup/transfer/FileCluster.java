package io.quorate.storage.background.backup.transfer;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.AuditEvent;
import io.quorate.internal.v1.BeginTransferRequest;
import io.quorate.internal.v1.StorageQuota;
import io.quorate.internal.v1.TransferReply;
import io.quorate.internal.v1.TransferRequest;
import io.quorate.model.backup.UploadIds;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.admin.BackupEnvelope;
import io.quorate.storage.background.backup.files.DirectoryFiles;
import io.quorate.storage.background.backup.store.BackupFile;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** A store with the transfers of one node, which are called as a gateway calls them. */
final class FileCluster {
  static final long NOW_MS = 1_800_000_000_000L;
  static final Sender ADMIN = new Sender("system", 1, StorageQuota.getDefaultInstance());

  record Sender(String tenant, int tenantId, StorageQuota quota) {
    static Sender owner(String tenant, int tenantId) {
      return new Sender(tenant, tenantId, StorageQuota.getDefaultInstance());
    }
  }

  final String id;
  final Path directory;
  final BackupStore store;
  final List<AuditEvent> audited = new CopyOnWriteArrayList<>();
  final TransferRunner transfers;

  FileCluster(String id, Path directory, MasterKeySource keys, Duration idleTimeout)
      throws IOException {
    this.id = id;
    this.directory = Files.createDirectories(directory);
    this.store = new BackupStore(new DirectoryFiles(directory), keys);
    this.transfers = node("n1", NOW_MS, idleTimeout);
  }

  TransferRunner node(String nodeId, long nowMs, Duration idleTimeout) {
    return new TransferRunner(
        store, nodeId, BackgroundThrottle.unlimited(), () -> nowMs, audited::add, idleTimeout);
  }

  /** Completes a backup of one part. */
  void put(ForgedFile backup) throws IOException {
    BackupInfo claimed = backup.info();
    String name = claimed.parts().get(0).file();
    try (BackupFile file = store.create(claimed.backupId(), name)) {
      file.write(backup.part());
      file.commit();
      backup.firstPart().put("size_bytes", file.size());
      store.complete(backup.info(), Map.of(name, file.sha256()));
    }
  }

  TransferRequest.Builder beginDownload(Sender caller, String backupId, String key) {
    String transferId = UUID.randomUUID().toString();
    transfers.begin(
        BeginTransferRequest.newBuilder()
            .setTransferId(transferId)
            .setTenantId(caller.tenantId())
            .setBackupId(backupId)
            .setKey(key)
            .build());
    return TransferRequest.newBuilder().setTransferId(transferId).setTenantId(caller.tenantId());
  }

  byte[] download(String backupId, String key) {
    TransferRequest.Builder next = beginDownload(ADMIN, backupId, key);
    ByteString file = ByteString.EMPTY;
    while (file.isEmpty() || file.size() < BackupEnvelope.sizeOf(file.toByteArray())) {
      file = file.concat(transfers.serve(next.build()).getContent());
    }
    transfers.serve(next.setCancel(true).build());
    return file.toByteArray();
  }

  TransferRequest.Builder beginUpload(Sender sender, long size, String key) {
    String backupId = UploadIds.next(Instant.ofEpochMilli(NOW_MS));
    BeginTransferRequest.Builder begin =
        BeginTransferRequest.newBuilder()
            .setTransferId(backupId)
            .setTenantId(sender.tenantId())
            .setBackupId(backupId)
            .setKey(key);
    begin.getUploadBuilder().setSizeBytes(size).setClusterId(id).setQuota(sender.quota());
    begin.getUploadBuilder().getActorBuilder().setTenant(sender.tenant());
    transfers.begin(begin.build());
    return TransferRequest.newBuilder().setTransferId(backupId).setTenantId(sender.tenantId());
  }

  BackupInfo upload(Sender sender, byte[] file, String key) {
    return finish(beginUpload(sender, file.length, key), file);
  }

  /** Sends what the node lacks of a file, and waits for the result. */
  BackupInfo finish(TransferRequest.Builder upload, byte[] file) {
    TransferReply reply = transfers.serve(upload.build());
    while (reply.getManifest().isEmpty()) {
      int from = (int) reply.getReceivedBytes();
      reply = send(upload, file, from, Math.min(file.length, from + BackupEnvelope.PIECE_BYTES));
    }
    return ApiJson.decode(reply.getManifest(), BackupInfo.class);
  }

  TransferReply send(TransferRequest.Builder upload, byte[] file, int from, int to) {
    return transfers.serve(
        upload
            .clone()
            .setOffset(from)
            .setContent(ByteString.copyFrom(file, from, to - from))
            .build());
  }

  /** The directories of uploads, complete or not. */
  List<String> uploads() throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.map(one -> String.valueOf(one.getFileName()))
          .filter(name -> name.startsWith("upload-"))
          .toList();
    }
  }
}
