package io.quorate.storage.background.backup.transfer;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BeginTransferRequest;
import io.quorate.model.backup.BackupOwners;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.etcd.EtcdUpload;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.RevisionLimits;
import io.quorate.storage.background.backup.legacy.LegacyParts;
import io.quorate.storage.background.backup.store.BackupFile;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.snapshot.SnapshotMetadata;
import io.quorate.storage.data.snapshot.SnapshotWriter;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Writes a {@link EtcdUpload} as the one part of a backup of the sender's tenant. The node builds
 * every row for that tenant, so the backup counts as this cluster's own, and can be restored in
 * place. Blocks.
 */
record SnapshotImport(
    BeginTransferRequest request,
    long nowMs,
    BackgroundThrottle throttle,
    BooleanSupplier cancelled) {
  private static final int MAX_INDEX_BYTES = 64 << 20;
  private static final String GROUP = "etcd";
  static final String PART = GROUP + LegacyParts.WITH_TENANTS;

  /** Fails unless the sender's tenant can have a snapshot of etcd. */
  void requireTenant() {
    if (request.getUpload().getShards() != 1) {
      throw ErrorCode.CONFLICT.error(
          "a snapshot of etcd becomes a backup of your own tenant, which must have one shard: sign in as an owner of the tenant that it is to replace");
    }
  }

  /** Reads the body after its kind, and returns the manifest. */
  BackupInfo write(DataInputStream in, BackupFile file) throws IOException {
    try {
      EtcdUpload head = EtcdUpload.read(in);
      if (head.leases() > Limits.MAX_LEASES) {
        throw ErrorCode.TOO_MANY_LEASES.error(
            "the snapshot has more than %s leases".formatted(Limits.MAX_LEASES));
      }
      long revision = Math.clamp(head.revision(), 1, RevisionLimits.IMPORT_FLOOR);
      SnapshotMetadata info =
          new SnapshotMetadata(
              request.getBackupId(), GROUP, nowMs, new Position(0, 0, revision, revision, 0, 0, 0));
      try (SnapshotWriter out = SnapshotWriter.create(file, info, true, throttle, cancelled)) {
        for (int i = 0; i < head.leases(); i++) {
          LeaseRow lease =
              new LeaseRow(request.getTenantId(), in.readLong(), in.readLong(), 0, false);
          out.add(
              lease.storeKey(), List.of(new Version(revision, revision, 1, 0, 0, lease.value())));
        }
        for (int i = 0; i < head.keys(); i++) {
          Entry entry = EtcdUpload.readEntry(in);
          out.add(StoreKeys.of(request.getTenantId(), 0, entry.key()), List.of(version(entry)));
          if (out.indexBytes() > MAX_INDEX_BYTES) {
            throw ErrorCode.PAYLOAD_TOO_LARGE.error(
                "the snapshot has too many long keys for an upload; use `quorate kv import`");
          }
        }
        var _ = out.finish();
      }
      return manifest(new BackupInfo.Part(PART, GROUP, 0, 0, revision, head.keys(), file.size()));
    } catch (EOFException | IllegalArgumentException e) {
      throw ErrorCode.BACKUP_DAMAGED.error(
          "the snapshot's records are incomplete or not in order", e);
    }
  }

  private static Version version(Entry entry) {
    if (entry.version() < 1
        || entry.createRevision() < 1
        || entry.modRevision() < entry.createRevision()) {
      throw ErrorCode.BACKUP_DAMAGED.error("the snapshot has a key with impossible revisions");
    }
    return new Version(
        entry.modRevision(),
        entry.createRevision(),
        entry.version(),
        0,
        entry.end().leaseId(),
        entry.value());
  }

  private BackupInfo manifest(BackupInfo.Part part) {
    String clusterId = request.getUpload().getClusterId();
    String tenant = request.getUpload().getActor().getTenant();
    String now = Instant.ofEpochMilli(nowMs).toString();
    return new BackupInfo(
        BackupInfo.FORMAT,
        request.getBackupId(),
        BackupOwners.uploadsOf(clusterId),
        tenant,
        1,
        now,
        part.keys(),
        part.sizeBytes(),
        false,
        List.of(part),
        List.of(
            new BackupInfo.Tenant(
                tenant, request.getTenantId(), 1, List.of(GROUP), null, List.of())),
        null,
        now,
        List.of(),
        new BackupInfo.Upload(now, request.getTenantId(), request.getBackupId(), clusterId, true));
  }
}
