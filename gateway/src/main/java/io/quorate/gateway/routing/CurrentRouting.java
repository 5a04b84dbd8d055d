package io.quorate.gateway.routing;

import io.quorate.model.routing.RoutingTable;

/** The newest routing table. Thread-safe. */
public interface CurrentRouting {
  /**
   * The table of the newest catalog.
   *
   * @throws io.quorate.proto.error.QuorateException UNAVAILABLE before the first catalog arrived
   */
  RoutingTable table();

  /** Reports a stale epoch, which triggers a catalog refresh. */
  void suspectStale();
}
