package io.quorate.storage.background.backup.transfer;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BeginTransferRequest;
import io.quorate.model.access.Principal;
import io.quorate.model.backup.BackupOwners;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.RevisionLimits;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Decides whether the sender may upload a file's backup, and builds its manifest for the store.
 * That manifest is made of chosen members only. It has a new id and the {@link
 * BackupOwners#uploadsOf cluster id of uploads}, so it continues no archive and replaces no backup.
 * What a file says about its origin counts only if the file is authentic. Pure.
 *
 * @param isAuthentic whether a node with this cluster's backup key wrote the file
 */
record UploadedManifest(BeginTransferRequest request, boolean isAuthentic, long nowMs) {
  private static final int MAX_BYTES = 16 << 20;
  private static final int MAX_OWNER_BYTES = 256 << 10;

  private boolean isByStaff() {
    return request.getTenantId() == Principal.SYSTEM_TENANT_ID;
  }

  int checkedLength(int length) {
    int most = isByStaff() ? MAX_BYTES : MAX_OWNER_BYTES;
    if (length < 0 || length > most) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.error(
          "the manifest of the backup file is larger than %s bytes".formatted(most));
    }
    return length;
  }

  /** Returns the file's manifest, if it is valid and the sender may upload it. */
  BackupInfo parse(byte[] json) {
    BackupInfo claimed;
    try {
      claimed = ApiJson.MAPPER.readValue(json, BackupInfo.class);
    } catch (IOException e) {
      throw ErrorCode.BACKUP_DAMAGED.error("the backup file has no valid manifest", e);
    }
    ManifestRules.require(claimed);
    if (!isByStaff() && claimed.shards() == 0) {
      throw ErrorCode.PERMISSION_DENIED.error(
          "only an admin can upload the backup of a cluster or a group");
    }
    // The cluster's key has opened this file, and the sender may never have been able to read it.
    if (!isByStaff()
        && isAuthentic
        && !BackupOwners.isOf(claimed, clusterId(), sender(), request.getTenantId())) {
      throw ErrorCode.PERMISSION_DENIED.error(
          "the file is not a backup of your tenant in this cluster: ask an admin to upload it");
    }
    return claimed;
  }

  private String clusterId() {
    return request.getUpload().getClusterId();
  }

  private String sender() {
    return request.getUpload().getActor().getTenant();
  }

  /**
   * The manifest for the store.
   *
   * @param sizes of the stored parts, by file name
   */
  BackupInfo stored(BackupInfo claimed, Map<String, Long> sizes) {
    List<BackupInfo.Part> parts =
        claimed.parts().stream()
            .map(part -> part(part, Objects.requireNonNull(sizes.get(part.file()))))
            .toList();
    String stateAt = claimed.stateAt();
    return new BackupInfo(
        claimed.format(),
        request.getBackupId(),
        BackupOwners.uploadsOf(clusterId()),
        isByStaff() ? claimed.tenant() : sender(),
        claimed.shards(),
        notInFuture(claimed.createdAt()),
        claimed.keys(),
        parts.stream().mapToLong(BackupInfo.Part::sizeBytes).sum(),
        false,
        parts,
        claimed.tenants().stream().map(this::tenant).toList(),
        claimed.group(),
        stateAt == null ? null : notInFuture(stateAt),
        List.of(),
        upload(claimed));
  }

  private BackupInfo.Upload upload(BackupInfo claimed) {
    BackupInfo.Upload earlier = claimed.upload();
    return new BackupInfo.Upload(
        Instant.ofEpochMilli(nowMs).toString(),
        request.getTenantId(),
        earlier == null ? claimed.backupId() : earlier.backupId(),
        earlier == null ? claimed.clusterId() : earlier.clusterId(),
        isAuthentic && (earlier == null || earlier.authentic()));
  }

  private String notInFuture(String time) {
    Instant now = Instant.ofEpochMilli(nowMs);
    Instant claimed = Instant.parse(time);
    return (claimed.isAfter(now) ? now : claimed).toString();
  }

  /** A restore can raise a shared group's revisions above those of the parts. */
  private BackupInfo.Part part(BackupInfo.Part part, long sizeBytes) {
    return new BackupInfo.Part(
        part.file(),
        part.groupId(),
        part.firstShard(),
        part.lastShard(),
        isByStaff() || isAuthentic
            ? part.revision()
            : Math.min(part.revision(), RevisionLimits.IMPORT_FLOOR),
        part.keys(),
        sizeBytes);
  }

  /** An owner chooses neither the name of a restored tenant nor its groups. */
  private BackupInfo.Tenant tenant(BackupInfo.Tenant claimed) {
    return isByStaff() || isAuthentic
        ? claimed
        : new BackupInfo.Tenant(
            sender(),
            claimed.tenantId(),
            claimed.shards(),
            List.of(),
            null,
            claimed.keepVersions());
  }
}
