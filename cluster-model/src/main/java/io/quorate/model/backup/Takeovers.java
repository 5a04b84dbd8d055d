package io.quorate.model.backup;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Takeover;
import io.quorate.proto.time.Timestamps;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The rules of takeovers that nodes, gateways and {@code quorate init} share. Pure. */
public final class Takeovers {
  /** How often each node looks for a takeover and for liveness requests in the backup store. */
  public static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  /** After this time, a replaced cluster that can use the store has archived its last write. */
  public static final Duration WINDOW = Duration.ofSeconds(15);

  /** A cluster that has not replied to a liveness request for so long has stopped. */
  public static final Duration SILENCE = Duration.ofSeconds(35);

  /** The pattern of a cluster's id, which is safe in a file's name. */
  public static final String CLUSTER_ID = "[0-9a-z-]{1,64}";

  /** The directory of the backup store with these records. The dot keeps it apart from backups. */
  public static final String DIRECTORY = "quorate.clusters";

  private Takeovers() {}

  /** The first takeover in the catalog that no administrator has undone. */
  public static Optional<Takeover> active(CatalogView view) {
    return view.getCluster().getTakeoversList().stream()
        .filter(takeover -> !takeover.getUndone())
        .findFirst();
  }

  public static boolean isSame(Takeover one, Takeover other) {
    return one.getClusterId().equals(other.getClusterId())
        && one.getSuccessorId().equals(other.getSuccessorId())
        && one.getAtMs() == other.getAtMs();
  }

  public static String describe(Takeover takeover) {
    return "the rebuilt cluster %s has replaced this one at %s"
        .formatted(takeover.getSuccessorId(), Timestamps.of(takeover.getAtMs()));
  }

  /**
   * The given clusters, and all that takeovers connect with them in either direction. They all
   * accept the same API keys.
   *
   * @param successors by cluster id, the clusters that have taken over from it
   */
  public static Set<String> lineage(
      Collection<String> clusterIds, Map<String, List<String>> successors) {
    Set<String> lineage = new TreeSet<>(clusterIds);
    for (int known = 0; known < lineage.size(); ) {
      known = lineage.size();
      successors.forEach((replaced, later) -> {
        if (lineage.contains(replaced) || later.stream().anyMatch(lineage::contains)) {
          lineage.add(replaced);
          lineage.addAll(later);
        }
      });
    }
    return lineage;
  }
}
