package io.quorate.storage.background.backup.transfer;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.VersionRuleInfo;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.VersionRuleRecords;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.Shards;
import io.quorate.storage.background.backup.store.BackupStore;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What holds for every manifest that a cluster writes. Listings and restores rely on it, so a
 * manifest from outside must prove it. Any member may be null here, whatever its type says. Pure.
 */
final class ManifestRules {
  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,127}");
  private static final Pattern SHARDS = Pattern.compile("[0-9,-]*");
  private static final int MAX_PARTS = 4_096;

  private ManifestRules() {}

  /**
   * Fails unless the manifest is valid.
   *
   * @throws QuorateException BACKUP_DAMAGED or BACKUP_FORMAT_UNKNOWN
   */
  static void require(@Nullable BackupInfo backup) {
    if (backup == null) {
      throw invalid("content");
    }
    if (backup.format() > BackupInfo.FORMAT) {
      throw ErrorCode.BACKUP_FORMAT_UNKNOWN.error(
          "the backup has format %s: upload it to the version of Quorate that made it, or a later one"
              .formatted(backup.format()));
    }
    BackupInfo.Upload upload = backup.upload();
    check(backup.format() >= 1, "format");
    check(isName(backup.backupId()) && isName(backup.clusterId()), "id");
    check(upload == null || (isName(upload.backupId()) && isName(upload.clusterId())), "origin");
    check(
        isTime(backup.createdAt()) && (backup.stateAt() == null || isTime(backup.stateAt())),
        "time");
    check(isName(backup.tenant()) && hasOneScope(backup), "scope");
    check(backup.tenants().stream().allMatch(ManifestRules::isValid), "tenant");
    check(
        areDistinct(backup.tenants(), BackupInfo.Tenant::tenantId)
            && areDistinct(backup.tenants(), BackupInfo.Tenant::name),
        "tenant");
    check(hasValidParts(backup), "part");
  }

  /** A backup is that of one tenant, of one group or of the cluster. */
  private static boolean hasOneScope(BackupInfo backup) {
    if (backup.tenant().equals(Principal.SYSTEM_TENANT)) {
      return backup.shards() == 0
          && backup.format() > 1
          && (backup.group() == null || isName(backup.group()));
    }
    return isShardCount(backup.shards())
        && backup.group() == null
        && backup.tenants().size() == (backup.format() == 1 ? 0 : 1)
        && backup.tenants().stream()
            .allMatch(only ->
                backup.tenant().equals(only.name())
                    && only.shards() == backup.shards()
                    && only.lostShards() == null);
  }

  private static boolean isValid(BackupInfo.Tenant tenant) {
    return isName(tenant.name())
        && tenant.tenantId() > Principal.SYSTEM_TENANT_ID
        && isShardCount(tenant.shards())
        && tenant.groups().stream().allMatch(ManifestRules::isName)
        && tenant.reservedGroups().stream().allMatch(ManifestRules::isName)
        && (tenant.lostShards() == null || SHARDS.matcher(tenant.lostShards()).matches())
        && (tenant.savedShards() == null || SHARDS.matcher(tenant.savedShards()).matches())
        && areValid(tenant.keepVersions());
  }

  private static boolean areValid(List<VersionRuleInfo> rules) {
    if (rules.stream().anyMatch(rule -> rule.prefix() == null)) {
      return false;
    }
    try {
      var _ = VersionRuleRecords.checked(VersionRuleRecords.records(rules));
    } catch (QuorateException beyondLimits) {
      return false;
    }
    return areDistinct(rules, rule -> ByteBuffer.wrap(rule.prefix()));
  }

  private static boolean hasValidParts(BackupInfo backup) {
    List<BackupInfo.Part> parts = backup.parts();
    boolean isOfCluster = backup.shards() == 0 && backup.group() == null;
    return !parts.isEmpty()
        && parts.size() <= (backup.shards() == 0 ? MAX_PARTS : Math.min(backup.shards(), MAX_PARTS))
        && parts.stream()
            .allMatch(part ->
                part.file() != null
                    && BackupStore.isPartName(part.file())
                    && isName(part.groupId())
                    && part.revision() >= 0
                    && part.keys() >= 0)
        && areDistinct(parts, BackupInfo.Part::file)
        && areDistinct(parts, BackupInfo.Part::groupId)
        && parts.stream().anyMatch(part -> part.groupId().equals(CatalogKeys.GROUP)) == isOfCluster;
  }

  private static boolean isName(@Nullable String name) {
    return name != null && NAME.matcher(name).matches();
  }

  private static boolean isShardCount(int shards) {
    return shards <= Shards.MAX_SHARDS && shards > 0 && Integer.bitCount(shards) == 1;
  }

  private static boolean isTime(@Nullable String time) {
    try {
      return time != null && Instant.parse(time).isAfter(Instant.EPOCH);
    } catch (DateTimeException noTime) {
      return false;
    }
  }

  private static <T> boolean areDistinct(List<T> items, Function<T, Object> identity) {
    return items.stream().map(identity).distinct().count() == items.size();
  }

  private static void check(boolean isValid, String what) {
    if (!isValid) {
      throw invalid(what);
    }
  }

  private static QuorateException invalid(String what) {
    return ErrorCode.BACKUP_DAMAGED.error("the manifest of the backup file has an invalid " + what);
  }
}
