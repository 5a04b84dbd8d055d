package io.quorate.runtime.settings;

import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * A storage node or a gateway that runs in its caller's JVM until that exits. {@code quorate
 * test-server} finds the implementations with {@link java.util.ServiceLoader}, because the CLI is
 * also distributed without the servers.
 */
public interface EmbeddedServer {
  /** The kinds of servers. */
  enum Kind {
    NODE,
    GATEWAY
  }

  Kind kind();

  /**
   * Starts the server, and blocks until it listens.
   *
   * @param variables override the file's settings; the process's own environment is not read
   * @return a thread-safe check of whether the server is ready
   */
  BooleanSupplier start(Path configFile, Map<String, String> variables);
}
