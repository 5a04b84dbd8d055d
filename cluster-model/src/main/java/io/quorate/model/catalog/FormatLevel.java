package io.quorate.model.catalog;

import io.quorate.internal.v1.CatalogView;
import io.quorate.proto.error.ErrorCode;

/**
 * The levels of log commands, files and calls between nodes. A replica stops at a command that it
 * does not know, so a feature waits until the catalog says that all nodes have its level. The
 * releases without levels have level 0.
 */
public enum FormatLevel {
  /** Raised revisions, time marks, and consistent cuts. */
  RECOVERY(3),

  /** Incremental snapshots, bulk ingestion, and compaction of one tenant's history. */
  LARGE_DATA(4),
  /** Values above 1 MiB, ranges and nesting in transactions, and the revisions of tenants. */
  ETCD_API(5),

  /**
   * Sliding sessions, continued reads, proven and reserved client CAs, and the setting {@code etcd}
   * of tenants.
   */
  ETCD_ACCESS(6),
  /**
   * Revert jobs, replicated holds on the history, blocks that keep later deletions, and reads of a
   * key's versions.
   */
  UNDO(7),

  /**
   * Definitions of tenants, conditional changes of issuers, sessions of single sign-on, and the
   * autopilot.
   */
  SELF_SERVICE(8),

  /** Moves of shards between groups, and the removal of groups. */
  MOVES(9),

  /** Lost shards that do not serve, reverts across moves, and the autopilot's stored memory. */
  MOVE_CONTINUITY(10),

  /**
   * Changes of single grants, disabled users of issuers, sessions in further tenants, and cluster
   * restores with the catalog of their time.
   */
  ACCESS_CONTROL(11),

  /**
   * Transactions over several shards and groups, and comparisons of counters and of whole ranges.
   */
  TRANSACTIONS(12),
  /** The time and the author of each change, and versions that outlast the history window. */
  AUTHORS(13),

  /**
   * Backup schedules of groups, restores of a group's backup that follow its shards, limits on
   * deletions, and the erasure of purged data.
   */
  LONG_RUNNING(14),

  /**
   * Request ids that outlast their responses, conditional changes of rights, rejoining nodes,
   * changes of a TTL without the value, parallel commits, registered machines, and leader zones.
   */
  OPERATIONS(15),

  /** Shared client CAs, and many roles in one tenant. */
  FLEET(16),

  /**
   * Records of deleted users, reports of the servers' leases on the catalog, pauses of any tenant,
   * large deletions as jobs, leases in backups, compactions for clients only, leases that outlast a
   * suspension, and tags on frames of writes.
   */
  SAFE_DEFAULTS(17);

  /** The highest level that this version understands. */
  public static final FormatLevel SUPPORTED = SAFE_DEFAULTS;

  private final int number;

  FormatLevel(int number) {
    this.number = number;
  }

  /** The level as the catalog and the nodes' reports store it. */
  public int number() {
    return number;
  }

  /** Whether all nodes of the cluster understand this level. */
  public boolean isActiveIn(CatalogView view) {
    return view.getCluster().getFormatLevel() >= number;
  }

  /** Rejects a feature of this level, with CONFLICT, until the level is active. */
  public void require(CatalogView view, String feature) {
    if (!isActiveIn(view)) {
      throw ErrorCode.CONFLICT.error(
          "%s needs format level %s; upgrade all storage nodes, and check `quorate cluster info`"
              .formatted(feature, number));
    }
  }
}
