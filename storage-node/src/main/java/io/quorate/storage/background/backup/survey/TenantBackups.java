package io.quorate.storage.background.backup.survey;

import io.quorate.client.admin.BackupCondition;
import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.backup.BackupTimes;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The backups that have the keys of a tenant, or of the whole cluster for {@code system}.
 *
 * @param all newest first
 * @param usable those of them from which it can be restored
 */
record TenantBackups(TenantRecord tenant, List<KnownBackup> all, List<KnownBackup> usable) {
  /** The backups of groups are left out: they have only parts of tenants. */
  static List<TenantBackups> of(List<TenantRecord> tenants, List<KnownBackup> backups, long nowMs) {
    Map<Integer, TenantBackups> byId = new LinkedHashMap<>();
    tenants.forEach(tenant ->
        byId.put(
            tenant.getTenantId(), new TenantBackups(tenant, new ArrayList<>(), new ArrayList<>())));
    for (KnownBackup backup : backups) {
      BackupInfo manifest = backup.manifest();
      if (manifest == null || manifest.group() != null) {
        continue;
      }
      if (manifest.shards() == 0) {
        add(byId.get(Principal.SYSTEM_TENANT_ID), backup, true);
      }
      for (BackupInfo.Tenant saved : manifest.tenants()) {
        add(byId.get(saved.tenantId()), backup, saved.lostShards() == null);
      }
    }
    // A restore does not choose a backup that is dated in the future, so that one counts only as a
    // last resort.
    for (TenantBackups tenant : byId.values()) {
      Predicate<KnownBackup> isFuture = backup -> isFuture(backup.usable().orElseThrow(), nowMs);
      if (!tenant.usable().stream().allMatch(isFuture)) {
        tenant.usable().removeIf(isFuture);
      }
    }
    return List.copyOf(byId.values());
  }

  static boolean isFuture(BackupInfo backup, long nowMs) {
    return BackupTimes.stateMs(backup) > nowMs + ChangeArchive.CLOCK_SLACK_MS;
  }

  private static void add(@Nullable TenantBackups tenant, KnownBackup backup, boolean isWhole) {
    if (tenant != null) {
      tenant.all().add(backup);
      if (isWhole && backup.usable().isPresent()) {
        tenant.usable().add(backup);
      }
    }
  }

  /** The tenant's id as restores take it: 0 for the whole cluster. */
  int restoredId() {
    return tenant.getShards() == 0 ? 0 : tenant.getTenantId();
  }

  @Nullable BackupCondition lastTest() {
    return all.stream()
        .map(KnownBackup::condition)
        .filter(condition -> condition.testedAt() != null)
        .max(Comparator.comparing(condition -> Instant.parse(condition.testedAt())))
        .orElse(null);
  }
}
