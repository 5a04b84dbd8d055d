package io.quorate.model.plan;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.PlanRestore;
import io.quorate.client.admin.RestorePlan;
import io.quorate.client.admin.RestoredShards;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.backup.BackupTimes;
import io.quorate.model.backup.GroupBackup;
import io.quorate.model.backup.RestoreChecks;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Describes what a restore would do. It reads neither the backup's files nor the archive, and it
 * leaves the count of replaced keys to the caller. Pure.
 */
public record RestorePlanner(CatalogView catalog, PlanRestore request, BackupInfo backup) {
  // A restore takes time for each key and for each byte. These rates are those of three replicas
  // that share two idle cores.
  private static final long KEYS_PER_SECOND = 40_000;
  private static final long BYTES_PER_SECOND = 48L << 20;

  /** Below the format level of sorted blocks, each key is a put. */
  private static final long PUTS_PER_SECOND = 12_000;

  /**
   * Throws a QuorateException if the restore is impossible.
   *
   * @param isStaff whether the caller may learn that a tenant's name is taken
   */
  public RestorePlan plan(boolean isStaff) {
    if (request.at() != null && RestoreChecks.moment(request.at()) < BackupTimes.stateMs(backup)) {
      throw QuorateException.invalid(
          "invalid at: the backup was made later, at %s; choose an older backup"
              .formatted(backup.createdAt()));
    }
    String into = request.into();
    String target = request.target() == null && into == null ? backup.group() : request.target();
    if (target != null) {
      RestoreChecks.requireTarget(target, backup, catalog);
      return planned("in_place", target, target);
    }
    if (request.prefixes() != null || request.patterns() != null) {
      throw QuorateException.invalid(
          "only a restore in place takes several prefixes or patterns; name its target, or give one prefix");
    }
    if (backup.shards() == 0 && request.source() == null && into == null) {
      if (prefix() != null) {
        throw QuorateException.invalid(
            "invalid prefix: a new cluster gets all keys; name a source or a target");
      }
      return planned("new_cluster", null, null);
    }
    String source = Objects.requireNonNullElse(request.source(), backup.tenant());
    var _ = RestoreChecks.shardsOf(source, backup);
    if (isStaff && catalog.getTenantsList().stream().anyMatch(t -> t.getName().equals(into))) {
      throw ErrorCode.CONFLICT.error(
          "a tenant with the name " + into + " exists; choose another name");
    }
    return planned("new_tenant", source, into);
  }

  private RestorePlan planned(String kind, @Nullable String source, @Nullable String target) {
    TornTransactions torn = TornTransactions.of(catalog);
    List<RestoredShards> tenants =
        backup.group() == null ? List.of() : new GroupBackup(backup, torn.tenants()).tenants();
    return new RestorePlan(
        backup.backupId(),
        kind,
        source,
        target,
        backup.createdAt(),
        backup.keys(),
        backup.sizeBytes(),
        0,
        estimatedSeconds(),
        request.at(),
        prefix(),
        false,
        Optional.ofNullable(backup.group())
            .flatMap(groupId -> torn.ofGroupRestore(groupId, tenants))
            .orElse(null),
        null,
        backup.tenants().stream()
            .filter(tenant -> backup.group() == null && tenant.name().equals(source))
            .findFirst()
            .flatMap(RestoreChecks::damageOf)
            .orElse(null),
        tenants,
        Objects.requireNonNullElse(request.prefixes(), List.of()),
        Objects.requireNonNullElse(request.patterns(), List.of()));
  }

  private long estimatedSeconds() {
    long keysPerSecond =
        FormatLevel.LARGE_DATA.isActiveIn(catalog) ? KEYS_PER_SECOND : PUTS_PER_SECOND;
    return 1 + backup.keys() / keysPerSecond + backup.sizeBytes() / BYTES_PER_SECOND;
  }

  private @Nullable String prefix() {
    return request.prefix() == null || request.prefix().isEmpty() ? null : request.prefix();
  }
}
