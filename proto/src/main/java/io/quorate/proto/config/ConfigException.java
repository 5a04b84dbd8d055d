package io.quorate.proto.config;

/** Invalid configuration. The message names the key and says what is expected. */
public final class ConfigException extends IllegalArgumentException {
  public ConfigException(String message) {
    super(message);
  }

  public ConfigException(String message, Throwable cause) {
    super(message, cause);
  }
}
