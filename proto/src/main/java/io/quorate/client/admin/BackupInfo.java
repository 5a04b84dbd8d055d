package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A backup of the keys of a tenant, a group or a whole cluster. Its manifest in the backup store is
 * this record as JSON.
 */
public record BackupInfo(
    @Schema("Format version of the files") int format,
    String backupId,
    @Schema(
            "The cluster that created the backup; for an uploaded one, `upload-` and the id of the cluster that received it")
        String clusterId,
    @Schema("`system`: the whole cluster") String tenant,
    @Schema("The tenant's shard count; 0 for a cluster backup") int shards,
    @Schema(format = "date-time") String createdAt,
    long keys,
    long sizeBytes,
    @Schema("Whether a schedule created it; the schedule also deletes it") boolean scheduled,
    List<Part> parts,
    @Schema("The tenants in the backup") List<Tenant> tenants,
    @Schema(
            "The group of a group backup, which has the keys of all tenants in that group"
                + " only")
        @Nullable String group,
    @Schema(
            value =
                "The instant at which all groups had the state in the backup; absent if an earlier version made it, with each group at its own time",
            format = "date-time")
        @Nullable String stateAt,
    @Schema("Which history of the cluster the backup belongs to; empty from an earlier version")
        List<History> history,
    @Schema("Present if the backup was uploaded as a file")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Nullable Upload upload) {
  /**
   * The format that this version writes. In format 1, keys began with the shard instead of the
   * tenant, and a backup held one tenant.
   */
  public static final int FORMAT = 2;

  /** Creates a backup that is not limited to one group. */
  public BackupInfo(
      int format,
      String backupId,
      String clusterId,
      String tenant,
      int shards,
      String createdAt,
      long keys,
      long sizeBytes,
      boolean scheduled,
      List<Part> parts,
      List<Tenant> tenants) {
    this(
        format, backupId, clusterId, tenant, shards, createdAt, keys, sizeBytes, scheduled, parts,
        tenants, null);
  }

  /** Creates a backup without a consistent cut. */
  public BackupInfo(
      int format,
      String backupId,
      String clusterId,
      String tenant,
      int shards,
      String createdAt,
      long keys,
      long sizeBytes,
      boolean scheduled,
      List<Part> parts,
      List<Tenant> tenants,
      @Nullable String group) {
    this(
        format, backupId, clusterId, tenant, shards, createdAt, keys, sizeBytes, scheduled, parts,
        tenants, group, null, List.of());
  }

  /** Creates a backup that was not uploaded. */
  public BackupInfo(
      int format,
      String backupId,
      String clusterId,
      String tenant,
      int shards,
      String createdAt,
      long keys,
      long sizeBytes,
      boolean scheduled,
      List<Part> parts,
      List<Tenant> tenants,
      @Nullable String group,
      @Nullable String stateAt,
      List<History> history) {
    this(
        format, backupId, clusterId, tenant, shards, createdAt, keys, sizeBytes, scheduled, parts,
        tenants, group, stateAt, history, null);
  }

  public BackupInfo {
    parts = Lists.copyOrEmpty(parts);
    tenants = Lists.copyOrEmpty(tenants);
    history = Lists.copyOrEmpty(history);
  }

  /** Where an uploaded backup comes from. */
  public record Upload(
      @Schema(format = "date-time") String uploadedAt,
      @Schema("The id of the sender's tenant") int tenantId,
      @Schema("The id of the backup that was downloaded") String backupId,
      @Schema("The cluster that created it") String clusterId,
      @Schema("Whether this cluster's backup key proves that; otherwise the file only claims it")
          boolean authentic) {}

  /** The point in one group's history at which the backup was taken. */
  public record History(
      String groupId,
      long revision,
      @Schema("Differs between copies of the group that have diverged; 16 hexadecimal digits")
          String historyId) {}

  /** A tenant as of the backup. */
  public record Tenant(
      String name,
      @Schema("The tenant's id, which prefixes its stored keys") int tenantId,
      int shards,
      @Schema("The groups that held its shards; empty from an earlier version") List<String> groups,
      @Schema("The shards that a recovery had lost; only a cluster restore takes such a tenant")
          @JsonInclude(JsonInclude.Include.NON_NULL)
          @Nullable String lostShards,
      @Schema("The tenant's rules for keeping versions, which a restored tenant gets")
          @JsonInclude(JsonInclude.Include.NON_EMPTY)
          List<VersionRuleInfo> keepVersions,
      @Schema("The groups that were reserved for it") @JsonInclude(JsonInclude.Include.NON_EMPTY)
          List<String> reservedGroups,
      @Schema("Its shards in a group's backup, such as `0-3,8`; absent from an earlier version")
          @JsonInclude(JsonInclude.Include.NON_NULL)
          @Nullable String savedShards) {
    public Tenant {
      groups = Lists.copyOrEmpty(groups);
      keepVersions = Lists.copyOrEmpty(keepVersions);
      reservedGroups = Lists.copyOrEmpty(reservedGroups);
    }

    /** Creates a tenant whose reserved groups and saved shards are not recorded. */
    public Tenant(
        String name,
        int tenantId,
        int shards,
        List<String> groups,
        @Nullable String lostShards,
        List<VersionRuleInfo> keepVersions) {
      this(name, tenantId, shards, groups, lostShards, keepVersions, List.of(), null);
    }

    /** Creates a tenant without rules for keeping versions. */
    public Tenant(
        String name, int tenantId, int shards, List<String> groups, @Nullable String lostShards) {
      this(name, tenantId, shards, groups, lostShards, List.of());
    }

    /** Creates a tenant without lost shards. */
    public Tenant(String name, int tenantId, int shards, List<String> groups) {
      this(name, tenantId, shards, groups, null);
    }

    /** Creates a tenant whose groups are not recorded. */
    public Tenant(String name, int tenantId, int shards) {
      this(name, tenantId, shards, List.of());
    }
  }

  /** The keys of one group as of one revision; for {@code meta}, the catalog. */
  public record Part(
      String file,
      String groupId,
      @Schema("All keys in the file are in shards `first_shard` to `last_shard`") int firstShard,
      int lastShard,
      @Schema("The group revision at which the keys were read") long revision,
      long keys,
      long sizeBytes) {}
}
