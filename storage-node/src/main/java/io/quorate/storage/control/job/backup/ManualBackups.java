package io.quorate.storage.control.job.backup;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.BackupCreator;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.BackupWorkOrBuilder;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.IssuerRecord;
import io.quorate.internal.v1.ManualBackup;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.ExternalAccess;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.List;
import java.util.Optional;

/**
 * The catalog's records of who requested each manual backup. They decide which backups a request
 * with {@code keep} deletes, and which ones the role {@code backup} may delete. A manifest would
 * not do, because other clusters write to the store too. Pure.
 */
final class ManualBackups {
  private ManualBackups() {}

  /** Notes the caller in the work of a manual backup, with the number of backups to keep. */
  static void begin(
      CreateBackupRequest request, BackupWork.Builder work, CatalogTransaction catalog) {
    if (request.getKeepOwn() > 0) {
      catalog.detail("keep", Integer.toString(request.getKeepOwn()));
      FormatLevels.require(FormatLevel.OPERATIONS, "keeping the last backups", catalog);
    }
    if (FormatLevels.isActive(FormatLevel.OPERATIONS, catalog)) {
      creator(catalog).ifPresent(work::setCreator);
    }
    if (request.getKeepOwn() > 0 && !work.hasCreator()) {
      throw conflict("your user does not exist any more, so it has no backups to keep");
    }
    work.setKeepOwn(request.getKeepOwn());
  }

  /** The caller of a change; empty if it has been deleted. */
  private static Optional<BackupCreator> creator(CatalogTransaction catalog) {
    Actor actor = catalog.actor();
    return catalog
        .findTenant(actor.getTenant())
        .map(TenantRecord::getTenantId)
        .flatMap(tenantId ->
            createdAtMs(tenantId, actor.getSubject(), catalog)
                .map(atMs ->
                    BackupCreator.newBuilder()
                        .setTenantId(tenantId)
                        .setUsername(actor.getSubject())
                        .setCreatedAtMs(atMs)
                        .build()));
  }

  private static Optional<Long> createdAtMs(int tenantId, String user, CatalogTransaction catalog) {
    return ExternalAccess.isUser(user)
        ? catalog
            .get(CatalogKeys.issuer(ExternalAccess.issuerOf(user)), IssuerRecord.parser())
            .map(IssuerRecord::getCreatedAtMs)
        : catalog
            .get(CatalogKeys.user(tenantId, user), UserRecord.parser())
            .map(UserRecord::getCreatedAtMs);
  }

  /**
   * Records a backup that may have its manifest although its job has ended early, so that its
   * creator can delete it. It is untested, and so takes no place in a rotation.
   */
  static void cancelled(BackupWork work, long startedAtMs, CatalogTransaction catalog) {
    if (work.hasCreator() && BackupWorks.groups(work).equals(List.of(CatalogKeys.GROUP))) {
      completed(work.toBuilder().clearKeepOwn(), startedAtMs, List.of(), catalog);
    }
  }

  /**
   * Records a manual backup whose manifest is written.
   *
   * @param gone the earlier backups that have left the store
   */
  static void completed(
      BackupWorkOrBuilder work, long startedAtMs, List<String> gone, CatalogTransaction catalog) {
    TenantRecord tenant = work.getTenant();
    if (catalog.findTenant(tenant.getName(), tenant.getTenantId()).isEmpty()) {
      return;
    }
    String records = CatalogKeys.manualBackups(tenant.getTenantId());
    gone.forEach(backupId -> catalog.delete(records + backupId));
    catalog.put(
        records + work.getBackupId(),
        ManualBackup.newBuilder()
            .setBackupId(work.getBackupId())
            .setCreatedAtMs(startedAtMs)
            .setCreator(work.getCreator())
            .setGroup(work.getGroup())
            .setRotates(work.getKeepOwn() > 0)
            .build());
  }
}
