package io.quorate.gateway.admin.backup;

import io.quorate.client.admin.BackupInfo;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.internal.v1.BackupCreator;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.ManualBackup;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import java.util.Optional;

/** Checks the creator of a backup, by the catalog's record of it. One per event loop. */
record OwnBackups(CatalogClient client) {
  /** Fails with PERMISSION_DENIED unless the caller has created the backup. */
  Future<Void> require(Principal caller, BackupInfo backup) {
    int tenantId =
        backup.shards() == 0 || backup.tenants().isEmpty()
            ? Principal.SYSTEM_TENANT_ID
            : backup.tenants().get(0).tenantId();
    return client
        .get(CatalogKeys.manualBackups(tenantId) + backup.backupId(), ManualBackup.parser())
        .compose(recorded ->
            createdAtMs(caller)
                .map(atMs -> atMs.map(ms -> creator(caller, ms)))
                .map(own -> own.isPresent() && own.equals(recorded.map(ManualBackup::getCreator))))
        .compose(isOwn ->
            isOwn
                ? Future.succeededFuture()
                : Future.failedFuture(
                    ErrorCode.PERMISSION_DENIED.error(
                        "the role backup can delete only the backups that you have created; this one needs the role "
                            + (caller.isStaff() ? "admin or operator" : "owner"))));
  }

  private static BackupCreator creator(Principal caller, long createdAtMs) {
    return BackupCreator.newBuilder()
        .setTenantId(caller.tenantId())
        .setUsername(caller.subject())
        .setCreatedAtMs(createdAtMs)
        .build();
  }

  private Future<Optional<Long>> createdAtMs(Principal caller) {
    String user = caller.subject();
    return ExternalAccess.isUser(user)
        ? client
            .get(CatalogKeys.issuer(ExternalAccess.issuerOf(user)), IssuerRecord.parser())
            .map(issuer -> issuer.map(IssuerRecord::getCreatedAtMs))
        : client
            .get(CatalogKeys.user(caller.tenantId(), user), UserRecord.parser())
            .map(found -> found.map(UserRecord::getCreatedAtMs));
  }
}
