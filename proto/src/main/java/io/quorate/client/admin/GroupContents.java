package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The tenants that have shards in a group, and how much they store and request there. */
public record GroupContents(
    @Schema("The number of tenants that have shards in the group") int tenants,
    @Schema("Bytes of keys and their current values; null: no replica has reported")
        @Nullable Long bytes,
    @Schema("null: the group has no leader") @Nullable Long operationsPerSecond,
    @Schema("Up to six tenants, the largest first") List<TenantShare> largest,
    @Schema("Up to ten tenants, the most work first; empty without a leader")
        List<WorkShare> busiest) {

  public GroupContents {
    largest = Lists.copyOrEmpty(largest);
    busiest = Lists.copyOrEmpty(busiest);
  }

  /** The contents of a group whose work is not known. */
  public GroupContents(
      int tenants,
      @Nullable Long bytes,
      @Nullable Long operationsPerSecond,
      List<TenantShare> largest) {
    this(tenants, bytes, operationsPerSecond, largest, List.of());
  }

  /** A tenant's part of a group. */
  public record TenantShare(
      String name,
      @Schema("The number of its shards in the group") int shards,
      @Schema("null: below 2 % of the group's, or the group has no leader") @Nullable Long bytes,
      @Schema("null: below 2 % of the group's, or the group has no leader")
          @Nullable Long operationsPerSecond) {}
}
