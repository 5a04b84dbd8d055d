package io.quorate.storage.cluster.rpc;

import io.quorate.model.catalog.ClusterIds;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an authenticated server belongs to this node's cluster. Credentials don't show
 * that, because a cluster that is installed again often has the same ones. Thread-safe.
 *
 * @param clusterId empty until the node has seen a catalog; it never changes afterwards
 * @param waitingFor why an empty node has not founded a cluster
 */
public record ClusterAdmission(Supplier<String> clusterId, Supplier<Optional<String>> waitingFor) {

  /**
   * Returns why a call is rejected; empty if it is admitted.
   *
   * @param stated the value of {@link ClusterIds#HEADER}; null from releases up to 0.6.0
   */
  Optional<String> refusal(@Nullable String stated) {
    String own = clusterId.get();
    if (own.isEmpty()) {
      // A stream is checked only when it opens, and this node may yet join another cluster.
      return waitingFor
          .get()
          .or(() -> unless(ClusterIds.NONE.equals(stated), "this node has no catalog yet"));
    }
    if (stated == null) {
      return unless(
          !ClusterIds.isAlwaysStated(own),
          "this node's cluster was founded by a later version than the caller's; upgrade the caller");
    }
    return stated.equals(own) || stated.equals(ClusterIds.NONE)
        ? Optional.empty()
        : Optional.of(
            "this node belongs to cluster %s, and the caller to cluster %s".formatted(own, stated));
  }

  private static Optional<String> unless(boolean isAdmitted, String reason) {
    return isAdmitted ? Optional.empty() : Optional.of(reason);
  }
}
