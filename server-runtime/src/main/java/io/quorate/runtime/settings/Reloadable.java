package io.quorate.runtime.settings;

import java.util.Map;

/** The typed configuration of a server, of which a reload changes a part. */
public interface Reloadable<T> {
  /** The effective settings by key, with masked secrets. */
  Map<String, String> settings();

  /**
   * Returns this configuration with the {@link Setting#isReloadable reloadable} values of another.
   *
   * @param settings the result's {@link #settings}
   * @throws io.quorate.proto.config.ConfigException if those values are unsafe without the others
   */
  T reloadedFrom(T next, Map<String, String> settings);
}
