package io.quorate.gateway.upstream;

import io.quorate.model.catalog.ClusterIds;

/**
 * The cluster that a gateway serves: that of its first catalog, for the lifetime of the process.
 * Its caches, routes and watches are valid only there. Thread-safe.
 */
public final class ClusterBinding {
  private volatile String stated = ClusterIds.NONE;

  /** To be called before any request can use the cluster's catalog. */
  public void bind(String clusterId) {
    stated = ClusterIds.stated(clusterId);
  }

  String stated() {
    return stated;
  }
}
