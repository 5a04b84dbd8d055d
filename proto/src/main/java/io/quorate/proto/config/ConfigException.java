package io.quorate.proto.config;

import org.jspecify.annotations.Nullable;

/** Invalid configuration. The message names the key and says what is expected. */
public final class ConfigException extends IllegalArgumentException {
  private final boolean isTransient;

  public ConfigException(String message) {
    this(message, null, false);
  }

  /** Wraps a cause, and is transient if the cause is. */
  public ConfigException(String message, Throwable cause) {
    this(message, cause, cause instanceof ConfigException inner && inner.isTransient);
  }

  private ConfigException(String message, @Nullable Throwable cause, boolean isTransient) {
    super(message, cause);
    this.isTransient = isTransient;
  }

  /** Reports that a file, command or address that a setting names can't be used at the moment. */
  public static ConfigException unavailable(String message, @Nullable Throwable cause) {
    return new ConfigException(message, cause, true);
  }

  /** Whether a later start with the same configuration can succeed. */
  public boolean isTransient() {
    return isTransient;
  }
}
