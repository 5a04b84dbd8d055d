package io.quorate.runtime.link;

import io.vertx.core.net.SocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Says which nodes a server must call through another node. Implementations are thread-safe. */
public interface Relays {
  /**
   * In a request, the {@code host:port} of the node to forward it to. The relay repeats it in that
   * node's response.
   */
  String HEADER = "quorate-relay-to";

  /** Calls all nodes directly. */
  Relays NONE = node -> null;

  /** The node that relays calls to a node; null if they go directly. */
  @Nullable SocketAddress relayTo(SocketAddress node);

  /** Reports that a direct connection to a node could not be opened. */
  default void connectFailed(SocketAddress node) {}

  /** By node id, the relay of each node that runs, and that this server can't reach directly. */
  default Map<String, String> brokenLinks() {
    return Map.of();
  }
}
