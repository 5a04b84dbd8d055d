package io.quorate.client.admin;

import java.util.List;

/** The effective configuration of a process, defaults included. */
public record ProcessConfiguration(
    @Schema("A node's id, or `gateway`") String source, List<Entry> settings) {
  public ProcessConfiguration {
    settings = Lists.copyOrEmpty(settings);
  }

  /** A key and its value. */
  public record Entry(String key, String value) {}
}
