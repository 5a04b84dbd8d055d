package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The settings of one node or gateway, and what a reload has done to them. */
public record ServerSettings(
    @Schema("A node's id, or a gateway's host and port") String server,
    @Schema(values = {"node", "gateway"}) String kind,
    @Schema(
            value =
                "`rejected`: the last reload has rejected the file. `unknown`: the server has not responded",
            values = {"ok", "rejected", "unknown"})
        String state,
    @Schema("The reason, unless the state is `ok`") @Nullable String error,
    @Schema("The settings in force, with defaults. Secrets are masked")
        List<ProcessConfiguration.Entry> settings,
    @Schema(
            "The keys for which another server of this kind has another value. Names and addresses of the server itself are left out")
        List<String> differing,
    @Schema("What this reload has changed, or would change in a dry run")
        List<SettingChange> applied,
    @Schema("The changes in the file that only a restart applies, as of the last reload")
        List<SettingChange> needsRestart) {
  public ServerSettings {
    settings = Lists.copyOrEmpty(settings);
    differing = Lists.copyOrEmpty(differing);
    applied = Lists.copyOrEmpty(applied);
    needsRestart = Lists.copyOrEmpty(needsRestart);
  }

  /** A key whose value in the file is not the running one. */
  public record SettingChange(
      String key,
      @Schema("Absent: not set") @Nullable String before,
      @Schema("Absent: not set") @Nullable String after) {}
}
