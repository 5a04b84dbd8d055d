package io.quorate.client.admin;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A tenant and its limits. */
public record TenantInfo(
    String name,
    int tenantId,
    @Schema(values = {"active", "damaged", "suspended", "deleted"}) String state,
    @Schema("0 for the tenant `system`, which holds no data") int shards,
    @Schema(format = "date-time") String createdAt,
    @Schema("How far back its users can read; null: as far as the cluster keeps history")
        @Nullable String historyWindow,
    @Schema("null: no limits") @Nullable StorageQuota quota,
    @Nullable TenantRates rates,
    @Schema("Groups dedicated to the tenant; empty: none") List<String> allowedGroups,
    @Schema(value = "When its data is purged; null: it is not deleted", format = "date-time")
        @Nullable String removedAt,
    @Schema(
            value = "When a tenant that an owner restored is deleted automatically",
            format = "date-time")
        @Nullable String expiresAt,
    @Schema("The groups that have its keys") List<String> groups,
    @Schema("Whether etcd's API serves it") Boolean etcd,
    @Schema("The shards, such as `0-3,7`, that don't serve because a recovery has lost their keys")
        @Nullable String lostShards,
    @Schema("For `If-Match` in a change of its settings") @Nullable String etag)
    implements Tagged {
  public TenantInfo {
    allowedGroups = Lists.copyOrEmpty(allowedGroups);
    groups = Lists.copyOrEmpty(groups);
    // An older gateway does not report it.
    etcd = Objects.requireNonNullElse(etcd, shards == 1);
  }
}
