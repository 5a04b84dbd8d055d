package io.quorate.runtime.settings;

import io.quorate.proto.config.ConfigException;

/** A string that must not appear in logs: {@code toString} masks it. */
public record Secret(String reveal) {
  public Secret {
    if (reveal.isBlank()) {
      throw new ConfigException("a secret must not be empty");
    }
  }

  @Override
  public String toString() {
    return "***";
  }
}
