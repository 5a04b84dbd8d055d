package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the restore of a group's backup does to one tenant. */
public record RestoredShards(
    @Schema("The tenant") String name,
    @Schema("Its shards in the backup, such as `0-3,8`") String shards,
    @Schema("Its shards that keep their current keys; null: it has no others")
        @Nullable String otherShards,
    @Schema("The groups that have the restored shards now") List<String> groups,
    @Schema("Why the tenant is not restored; null: it is") @Nullable String skipped) {
  public RestoredShards {
    groups = Lists.copyOrEmpty(groups);
  }
}
