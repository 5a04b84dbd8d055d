package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a restore would do. */
public record RestorePlan(
    String backupId,
    @Schema(values = {"new_tenant", "in_place", "new_cluster"}) String kind,
    @Schema("The tenant whose keys are restored; null: all") @Nullable String source,
    @Schema("The tenant or group to restore into, if the request names one")
        @Nullable String target,
    @Schema(
            value = "The time of the backup, which is restored unless `at` is given",
            format = "date-time")
        String createdAt,
    @Schema("Keys in the whole backup; restoring one tenant or a prefix writes fewer") long keys,
    @Schema("Size of the whole backup") long sizeBytes,
    @Schema("Current keys with the prefix, which are replaced or deleted where they differ")
        long replacedKeys,
    @Schema("A rough estimate for the whole backup and an idle cluster") long estimatedSeconds,
    @Schema("The requested point in time, or `latest`; null: the time of the backup")
        @Nullable String at,
    @Schema(
            "Only keys with this prefix, or with `prefixes` or `patterns`, are restored; without any: all")
        @Nullable String prefix,
    @Schema(
            "Whether `replaced_keys` is only an upper bound, because the keys with the prefix were not counted")
        boolean replacedKeysUpperBound,
    @Schema("What the restore can damage; null: nothing") @Nullable String warning,
    @Schema("Of a restore in place, for callers who may start it; otherwise null")
        @Nullable RestoreComparison comparison,
    @Schema("Why the restore can't run now; null: no reason was found") @Nullable String obstacle,
    @Schema("For a group's backup, its tenants; otherwise empty") List<RestoredShards> tenants,
    @Schema("The requested `prefixes`") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<String> prefixes,
    @Schema("The requested `patterns`") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<String> patterns) {
  /** An older gateway reports an obstacle only in the comparison. */
  public RestorePlan {
    tenants = Lists.copyOrEmpty(tenants);
    prefixes = Lists.copyOrEmpty(prefixes);
    patterns = Lists.copyOrEmpty(patterns);
    if (obstacle == null && comparison != null) {
      obstacle = comparison.failure();
    }
  }

  /** Creates a plan with at most one prefix. */
  public RestorePlan(
      String backupId,
      String kind,
      @Nullable String source,
      @Nullable String target,
      String createdAt,
      long keys,
      long sizeBytes,
      long replacedKeys,
      long estimatedSeconds,
      @Nullable String at,
      @Nullable String prefix,
      boolean replacedKeysUpperBound,
      @Nullable String warning,
      @Nullable RestoreComparison comparison,
      @Nullable String obstacle,
      List<RestoredShards> tenants) {
    this(
        backupId,
        kind,
        source,
        target,
        createdAt,
        keys,
        sizeBytes,
        replacedKeys,
        estimatedSeconds,
        at,
        prefix,
        replacedKeysUpperBound,
        warning,
        comparison,
        obstacle,
        tenants,
        List.of(),
        List.of());
  }

  /** Creates a plan without an obstacle and without tenants. */
  public RestorePlan(
      String backupId,
      String kind,
      @Nullable String source,
      @Nullable String target,
      String createdAt,
      long keys,
      long sizeBytes,
      long replacedKeys,
      long estimatedSeconds,
      @Nullable String at,
      @Nullable String prefix,
      boolean replacedKeysUpperBound,
      @Nullable String warning,
      @Nullable RestoreComparison comparison) {
    this(
        backupId,
        kind,
        source,
        target,
        createdAt,
        keys,
        sizeBytes,
        replacedKeys,
        estimatedSeconds,
        at,
        prefix,
        replacedKeysUpperBound,
        warning,
        comparison,
        null,
        List.of());
  }

  /** Creates a plan without a comparison. */
  public RestorePlan(
      String backupId,
      String kind,
      @Nullable String source,
      @Nullable String target,
      String createdAt,
      long keys,
      long sizeBytes,
      long replacedKeys,
      long estimatedSeconds,
      @Nullable String at,
      @Nullable String prefix,
      boolean replacedKeysUpperBound,
      @Nullable String warning) {
    this(
        backupId,
        kind,
        source,
        target,
        createdAt,
        keys,
        sizeBytes,
        replacedKeys,
        estimatedSeconds,
        at,
        prefix,
        replacedKeysUpperBound,
        warning,
        null);
  }

  /** Creates a plan without a warning. */
  public RestorePlan(
      String backupId,
      String kind,
      @Nullable String source,
      @Nullable String target,
      String createdAt,
      long keys,
      long sizeBytes,
      long replacedKeys,
      long estimatedSeconds,
      @Nullable String at,
      @Nullable String prefix,
      boolean replacedKeysUpperBound) {
    this(
        backupId,
        kind,
        source,
        target,
        createdAt,
        keys,
        sizeBytes,
        replacedKeys,
        estimatedSeconds,
        at,
        prefix,
        replacedKeysUpperBound,
        null);
  }

  /** Creates the plan of all keys as of the time of the backup. */
  public RestorePlan(
      String backupId,
      String kind,
      @Nullable String source,
      @Nullable String target,
      String createdAt,
      long keys,
      long sizeBytes,
      long replacedKeys,
      long estimatedSeconds) {
    this(
        backupId,
        kind,
        source,
        target,
        createdAt,
        keys,
        sizeBytes,
        replacedKeys,
        estimatedSeconds,
        null,
        null,
        false);
  }
}
