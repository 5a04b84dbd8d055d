package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The scrub of one replica: whether one is running, and the last one since its node started. */
public record ScrubInfo(
    String groupId,
    String nodeId,
    @Schema(values = {"idle", "queued", "running"}) String state,
    @Schema("When the last scrub ended; null: none since the node started")
        @Nullable String endedAt,
    long durationMs,
    @Schema("The bytes of keys, values and log entries that the last scrub read") long bytes,
    @Schema("Whether the last scrub found damage, which the node then repairs") boolean foundDamage,
    @Schema("The kinds of files in which it found damage: store, snapshot or log")
        List<String> damagedFiles) {
  public ScrubInfo {
    damagedFiles = Lists.copyOrEmpty(damagedFiles);
  }
}
