package io.quorate.storage.control.admin.transaction;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.RaiseFormatLevelRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import java.util.List;
import java.util.Optional;

/**
 * Raises the cluster's {@link FormatLevel} to what all its nodes understand, and keeps out nodes
 * that understand less. Pure.
 */
public final class FormatLevels {
  private FormatLevels() {}

  /**
   * The change that raises the level; empty while a node holds it back. A node must have reported
   * to the current leader, since it may have returned to an earlier version after its record was
   * written.
   *
   * @param reported the nodes' own records, from their reports
   */
  public static Optional<CatalogChange.Builder> next(CatalogView view, List<NodeRecord> reported) {
    int level =
        view.getNodesList().stream()
            .mapToInt(node -> Math.min(node.getFormatLevel(), reportedLevel(node, reported)))
            .min()
            .orElse(0);
    return level <= view.getCluster().getFormatLevel()
        ? Optional.empty()
        : Optional.of(
            CatalogChange.newBuilder()
                .setRaiseFormatLevel(RaiseFormatLevelRequest.newBuilder().setLevel(level)));
  }

  private static int reportedLevel(NodeRecord node, List<NodeRecord> reported) {
    return reported.stream()
        .filter(self -> self.getNodeId().equals(node.getNodeId()))
        .filter(self -> self.getIncarnation().equals(node.getIncarnation()))
        .mapToInt(NodeRecord::getFormatLevel)
        .findFirst()
        .orElse(0);
  }

  /** Checks the nodes again, since one may have joined after the change was requested. */
  public static void raise(int level, CatalogTransaction catalog) {
    catalog.describe("cluster.raise_format_level", "cluster");
    ClusterRecord cluster = catalog.cluster();
    catalog.detail("from", Integer.toString(cluster.getFormatLevel()));
    catalog.detail("to", Integer.toString(level));
    for (NodeRecord listed : catalog.nodes()) {
      // Read by name for a guard: a node's record changes without an audit line.
      NodeRecord node =
          catalog.require(CatalogKeys.node(listed.getNodeId()), NodeRecord.parser(), "node");
      if (node.getFormatLevel() < level) {
        throw conflict(
            "node %s understands only format level %s: upgrade it, or remove it"
                .formatted(node.getNodeId(), node.getFormatLevel()));
      }
    }
    if (level > cluster.getFormatLevel()) {
      ClusterRecord.Builder raised = cluster.toBuilder().setFormatLevel(level);
      if (level >= FormatLevel.LONG_RUNNING.number()
          && !isActive(FormatLevel.LONG_RUNNING, catalog)) {
        raised.setVersionLossesFromMs(catalog.nowMs());
      }
      if (level >= FormatLevel.FLEET.number() && !isActive(FormatLevel.FLEET, catalog)) {
        raised.getBackupStoreBuilder().setHasUnlistedFiles(true);
      }
      catalog.put(CatalogKeys.CLUSTER, raised.build());
    }
  }

  public static boolean isActive(FormatLevel level, CatalogTransaction catalog) {
    return catalog.cluster().getFormatLevel() >= level.number();
  }

  /** Rejects a feature, with CONFLICT, until its level is active. */
  public static void require(FormatLevel level, String feature, CatalogTransaction catalog) {
    level.require(CatalogView.newBuilder().setCluster(catalog.cluster()).build(), feature);
  }

  /** The code is one that nodes of all versions log as a final rejection. */
  public static void requireMayJoin(NodeRecord node, CatalogTransaction catalog) {
    int level = catalog.cluster().getFormatLevel();
    if (node.getFormatLevel() < level) {
      throw ErrorCode.JOIN_TOKEN_INVALID.error(
          ("%s can't join: its version understands only format level %s, and the cluster has level"
                  + " %s; install the version that the other nodes run")
              .formatted(node.getNodeId(), node.getFormatLevel(), level));
    }
  }
}
