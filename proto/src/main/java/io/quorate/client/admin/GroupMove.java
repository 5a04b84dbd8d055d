package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** A replica of a group, or some of its shards, that a job is moving now. */
public record GroupMove(
    String jobId,
    @Schema(
            value = "A `replica` moves between nodes, and `shards` move to another group",
            values = {GroupMove.REPLICA, GroupMove.SHARDS})
        String kind,
    @Schema("A node or a group; null: a replica is added") @Nullable String from,
    @Schema("A node or a group; null: a replica is removed") @Nullable String to,
    @Schema("The tenant that owns the shards") @Nullable String tenant,
    @Schema("The shards, such as `3` or `0-7`") @Nullable String shards,
    @Schema("Whether the autopilot has started the job") boolean autopilot) {
  public static final String REPLICA = "replica";
  public static final String SHARDS = "shards";
}
