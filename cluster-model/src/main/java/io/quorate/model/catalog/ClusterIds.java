package io.quorate.model.catalog;

import java.util.UUID;

/**
 * The ids of clusters, which servers state in each internal call.
 *
 * <p>Releases up to 0.6.0 state no id, and found clusters whose ids are UUIDs of version 4. Later
 * releases use version 8. The id thus tells a node, before it has a catalog, whether a server of
 * such a release can belong to its cluster.
 */
public final class ClusterIds {
  /** In a request, the caller's cluster. In a rejection, the node's cluster. */
  public static final String HEADER = "quorate-cluster-id";

  /** Stated by a process that has no catalog, and so has nothing from another cluster. */
  public static final String NONE = "none";

  private static final int VERSION_AT = 14;
  private static final char VERSION = '8';

  private ClusterIds() {}

  /** The id of a new cluster. */
  public static String random() {
    StringBuilder id = new StringBuilder(UUID.randomUUID().toString());
    id.setCharAt(VERSION_AT, VERSION);
    return id.toString();
  }

  /** Whether all servers that the cluster has ever had state its id. */
  public static boolean isAlwaysStated(String clusterId) {
    return clusterId.length() > VERSION_AT && clusterId.charAt(VERSION_AT) == VERSION;
  }

  /** The value of {@link #HEADER} for a process whose cluster id may still be empty. */
  public static String stated(String clusterId) {
    return clusterId.isEmpty() ? NONE : clusterId;
  }
}
