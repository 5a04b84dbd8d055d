package io.quorate.storage.service.internal;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupFilesRequest;
import io.quorate.internal.v1.BackupList;
import io.quorate.internal.v1.BackupRequest;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Service;
import io.vertx.grpc.server.GrpcServer;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** The methods of {@code quorate.internal.v1.Node} that list, verify and delete backups. */
public record BackupService(BackupStore store, CatalogFeed feed) implements Service {
  /** Bounds the size of a response. */
  private static final int LISTED_BACKUPS = 1_000;

  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveBlocking(server, Methods.NODE_LIST_BACKUPS, this::listBackups);
    InboundCall.serveBlocking(
        server,
        Methods.NODE_VERIFY_BACKUP,
        request -> message(List.of(checkedStore().verify(request.getBackupId()))));
    InboundCall.serveBlocking(server, Methods.NODE_DELETE_BACKUP, this::deleteBackup);
    InboundCall.serveBlocking(server, Methods.NODE_FIND_BACKUP_FILES, this::findBackupFiles);
  }

  /** The store, unless it is not the cluster's: its backups must not seem to be deleted. */
  private BackupStore checkedStore() {
    store.requireIdentity();
    return store;
  }

  private BackupList findBackupFiles(BackupFilesRequest request) {
    store.requireFiles(request.getBackupId(), request.getSizesMap());
    return BackupList.getDefaultInstance();
  }

  private BackupList listBackups(BackupRequest request) throws IOException {
    if (request.getBackupId().isEmpty()) {
      return message(checkedStore().newest(request.getTenant(), LISTED_BACKUPS));
    }
    try {
      return message(List.of(checkedStore().read(request.getBackupId())));
    } catch (QuorateException e) {
      // A verification or a test ends here if the manifest is damaged.
      store.ledger().noteFailure(request.getBackupId(), e);
      throw e;
    }
  }

  private BackupList deleteBackup(BackupRequest request) throws IOException {
    BackupInfo backup = readOrDamaged(request.getBackupId());
    BackupWorks.requireUnused(feed.requireRecent().getJobsList(), request.getBackupId());
    checkedStore().delete(request.getBackupId());
    return message(List.of(backup));
  }

  /** Of a backup that is damaged or whose key is missing, only the id is known. */
  private BackupInfo readOrDamaged(String backupId) {
    try {
      return checkedStore().read(backupId);
    } catch (QuorateException e) {
      if (!BackupStore.isUnreadable(e)) {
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
}
