package io.quorate.cli.prefix;

import java.util.Map;

/** The states of a prefix, of which a slow consumer gets only the latest. For one thread. */
public interface StateSource {
  /** Waits for a moment; returns whether there is a new state. */
  boolean awaitChange() throws InterruptedException;

  /**
   * Returns the latest values by their relative keys.
   *
   * @throws CliException if this state must not be used
   */
  Map<String, byte[]> latest();
}
