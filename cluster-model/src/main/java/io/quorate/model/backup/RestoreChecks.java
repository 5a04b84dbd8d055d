package io.quorate.model.backup;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.CatalogView;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.time.TimeText;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks of a restore request. The planner and the routes that start a restore share them, so that
 * both reject the same requests. Pure.
 */
public final class RestoreChecks {
  /** The most tenants that an error message lists. */
  private static final int MAX_NAMED = 10;

  private RestoreChecks() {}

  /**
   * Returns the source tenant's shard count. Fails for a group backup, or a cluster backup without
   * that tenant.
   */
  public static int shardsOf(String source, BackupInfo backup) {
    int shards =
        backup.tenants().stream()
            .filter(tenant -> tenant.name().equals(source))
            .mapToInt(BackupInfo.Tenant::shards)
            .findFirst()
            .orElse(backup.shards());
    if (backup.group() != null) {
      throw QuorateException.invalid(
          "backup %s has only the keys of group %s: restore it in place"
              .formatted(backup.backupId(), backup.group()));
    }
    if (shards == 0) {
      throw QuorateException.invalid(
          "backup %s is a cluster backup; set source to one of its tenants: %s"
              .formatted(
                  backup.backupId(),
                  backup.tenants().stream()
                      .map(BackupInfo.Tenant::name)
                      .limit(MAX_NAMED)
                      .collect(Collectors.joining(", "))));
    }
    return shards;
  }

  /** Why a tenant of a backup can't be restored by itself; empty if it can. */
  public static Optional<String> damageOf(BackupInfo.Tenant source) {
    return Optional.ofNullable(source.lostShards())
        .map(shards ->
            "tenant %s had lost shards %s when this backup was made; restore one from before the recovery"
                .formatted(source.name(), shards));
  }

  /** Fails unless a backup can be restored over the current keys of a tenant or group. */
  public static void requireTarget(String target, BackupInfo backup, CatalogView catalog) {
    boolean isOwn = BackupOwners.isMadeBy(backup, catalog.getCluster().getClusterId());
    if (!isOwn && backup.upload() != null) {
      // Its tenant ids may be made up, so comparing them would reveal which tenants exist.
      throw ErrorCode.CONFLICT.error(
          "backup %s was taken from another cluster, or downloaded with another key than this cluster's%s"
              .formatted(backup.backupId(), otherwise(backup)));
    }
    boolean isTarget =
        backup.group() == null
            ? hasCurrent(target, backup, catalog)
            : target.equals(backup.group());
    if (!isTarget) {
      throw ErrorCode.CONFLICT.error(
          "backup %s was not taken from the existing tenant or group %s%s"
              .formatted(
                  backup.backupId(),
                  target,
                  backup.group() == null
                      ? otherwise(backup)
                      : ": name " + backup.group() + ", and the restore follows its shards"));
    }
    if (!isOwn) {
      throw ErrorCode.CONFLICT.error(
          "backup %s was taken from another cluster%s"
              .formatted(backup.backupId(), otherwise(backup)));
    }
  }

  private static String otherwise(BackupInfo backup) {
    return backup.group() == null ? ": restore it into a new tenant" : "";
  }

  /** Whether the backup contains the tenant that currently has this name. */
  private static boolean hasCurrent(String tenant, BackupInfo backup, CatalogView catalog) {
    return catalog.getTenantsList().stream()
        .filter(current -> current.getName().equals(tenant))
        .anyMatch(current ->
            backup.tenants().stream()
                .anyMatch(before ->
                    before.tenantId() == current.getTenantId()
                        && before.shards() == current.getShards()));
  }

  /**
   * Turns any form of a time into the timestamp that {@link #moment} reads; keeps null and {@code
   * latest}.
   */
  public static @Nullable String timestamp(@Nullable String at, long nowMs) {
    return at == null || at.equals("latest") ? at : TimeText.parse("at", at, nowMs).toString();
  }

  /** The point in time to restore to, in Unix milliseconds; 0 means the time of the backup. */
  public static long moment(@Nullable String at) {
    if (at == null || at.equals("latest")) {
      return at == null ? 0 : Long.MAX_VALUE;
    }
    try {
      long ms = Instant.parse(at).toEpochMilli();
      if (ms <= 0) {
        throw QuorateException.invalid("at", "invalid at: it must be after the time of the backup");
      }
      return ms;
    } catch (DateTimeException | ArithmeticException e) {
      throw ErrorCode.INVALID_ARGUMENT
          .error("invalid at: it must be like 2026-12-31T23:59:59Z", e)
          .withField("at");
    }
  }

  /**
   * Whether a backup is an earlier one of the same keys, so that a restore to a time can start from
   * it instead.
   *
   * @param tenantId by its id in the backups; 0 for the whole cluster
   */
  public static boolean canReplace(BackupInfo backup, BackupInfo unusable, int tenantId) {
    return backup.clusterId().equals(unusable.clusterId())
        && backup.group() == null
        && backup.stateAt() != null
        && BackupTimes.stateMs(backup) < BackupTimes.stateMs(unusable)
        && (tenantId == 0
            ? backup.shards() == 0
            : backup.tenants().stream()
                .anyMatch(saved -> saved.tenantId() == tenantId && saved.lostShards() == null));
  }

  /**
   * The warning of a restore that starts from an earlier backup, because of a later one's problem.
   */
  public static String fallbackNote(String problem, String backupId) {
    return "%s; the restore uses the earlier backup %s and the archive instead"
        .formatted(problem, backupId);
  }
}
