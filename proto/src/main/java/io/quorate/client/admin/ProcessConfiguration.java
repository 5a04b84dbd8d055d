package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The effective configuration of a process, defaults included. */
public record ProcessConfiguration(
    @Schema("A node's id, or `gateway`") String source, List<Entry> settings) {
  public ProcessConfiguration {
    settings = Lists.copyOrEmpty(settings);
  }

  /**
   * A key and its value. Only {@link ServerSettings} has the other members, and only {@code text}
   * for a server of an earlier release.
   */
  public record Entry(
      String key,
      @Schema("Durations are in milliseconds, and sizes in bytes") String value,
      @Schema(
              "The value with its unit, such as `90d`. This and the next members are only in the list of settings")
          @Nullable String text,
      @Schema("The default, with its unit; absent for a setting without a default")
          @Nullable String defaultText,
      @Schema("Whether the value is not the default") @Nullable Boolean changed,
      @Schema("Whether a reload applies a new value; otherwise it needs a restart")
          @Nullable Boolean reloadable,
      @Nullable String meaning) {
    public Entry(String key, String value) {
      this(key, value, null, null, null, null, null);
    }
  }
}
