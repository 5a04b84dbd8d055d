package io.quorate.storage.control.job.move;

import io.quorate.internal.v1.Handover;
import io.quorate.storage.control.job.move.ShardCopies.Listing;
import java.util.Arrays;
import java.util.Optional;

/**
 * The table that decides where shards are routed after a recovery. Its columns are what the catalog
 * says, what the routed group says, what any group says, and the action. The first row that fits
 * applies. The routed group is a move's source if the catalog lacks the commit, and otherwise its
 * target. Pure.
 */
enum RouteRule {
  /** The catalog was rolled back, and must first skip the epochs that it has lost. */
  CATALOG_IS_BEHIND(Catalog.ANY, Routed.ANY, AnyGroup.IS_AHEAD, Action.KEEP),

  /** The catalog has lost a commit that the target has applied. */
  COMMIT_WAS_LOST(Catalog.ANY, Routed.ANY, AnyGroup.IS_LATER_OWNER, Action.TO_LATER_OWNER),

  /** A copy of lost shards has turned up, and their loss has not been accepted. */
  COPY_WAS_FOUND(Catalog.MARKED_AS_LOST, Routed.ANY, AnyGroup.OWNED_BEFORE_LOSS, Action.MARK_FOUND),

  /** The routed group may have the shards. */
  ROUTED_GROUP_IS_SILENT(Catalog.ANY, Routed.IS_SILENT, AnyGroup.ANY, Action.KEEP),

  /** The job's {@link MoveDriver} finds out whether the target still has its copy. */
  JOB_IS_RUNNING(Catalog.HANDING_OVER, Routed.ANY, AnyGroup.ANY, Action.KEEP),

  /** No other group can have keys of the shards. */
  SHARDS_ARE_NEW(Catalog.NEW_SHARDS, Routed.ANY, AnyGroup.ANY, Action.KEEP),

  /** The catalog has lost a commit, and its target may be the silent group. */
  NEW_OWNER_IS_UNKNOWN(Catalog.ANY, Routed.ANY, AnyGroup.RELEASED_AND_ONE_SILENT, Action.KEEP),

  /** The target has lost its copy, and a source still has the shards. */
  TARGET_WAS_SET_BACK(Catalog.ANY, Routed.ANY, AnyGroup.IS_FORMER_OWNER, Action.TO_FORMER_OWNER),

  /** A group that has released the shards rejects the tenant's requests of earlier epochs. */
  EPOCH_IS_OUTDATED(Catalog.ANY, Routed.OWNS, AnyGroup.HAS_RELEASED, Action.RENEW),

  /** The normal case. */
  ROUTE_IS_RIGHT(Catalog.ANY, Routed.OWNS, AnyGroup.ANY, Action.KEEP),

  /** The shards were on their way back, and a group ignores an epoch before its own release. */
  COPY_HAS_RETURNED(
      Catalog.ANY, Routed.HAS_VERIFIED_COPY, AnyGroup.HAS_RELEASED, Action.TO_VERIFIED_COPY),

  /** The target has lost only the commit, and {@link OrphanRule} lets it adopt its copy. */
  TARGET_IS_SEALED(Catalog.ANY, Routed.HAS_VERIFIED_COPY, AnyGroup.ANY, Action.KEEP),

  /** No group that has replied owns the shards. They don't serve until the silent one replies. */
  OWNER_IS_UNKNOWN(Catalog.ANY, Routed.ANY, AnyGroup.IS_SILENT, Action.KEEP),

  /** The catalog and the target have lost a commit that the source has applied. */
  ONLY_A_COPY_IS_LEFT(Catalog.ANY, Routed.ANY, AnyGroup.HAS_VERIFIED_COPY, Action.TO_VERIFIED_COPY),

  /** No group has a whole copy. */
  SHARDS_ARE_LOST(Catalog.ANY, Routed.ANY, AnyGroup.ANY, Action.MARK_LOST);

  private enum Catalog {
    ANY,
    MARKED_AS_LOST,
    HANDING_OVER,
    NEW_SHARDS;

    boolean says(ShardCopies copies, ClusterInventory cluster) {
      return switch (this) {
        case ANY -> true;
        case MARKED_AS_LOST -> cluster.areMarkedAsLost(copies);
        case HANDING_OVER -> cluster.areBeingHandedOver(copies);
        case NEW_SHARDS -> cluster.areNew(copies);
      };
    }
  }

  private enum Routed {
    ANY,
    IS_SILENT,
    OWNS,
    HAS_VERIFIED_COPY;

    boolean says(ShardCopies copies, ClusterInventory cluster) {
      return switch (this) {
        case ANY -> true;
        case IS_SILENT -> cluster.missing.contains(copies.route().getGroupId());
        case OWNS -> copies.areServed();
        case HAS_VERIFIED_COPY -> copies.routedCopy().isPresent();
      };
    }
  }

  private enum AnyGroup {
    ANY,
    IS_AHEAD,
    IS_LATER_OWNER,
    OWNED_BEFORE_LOSS,
    IS_FORMER_OWNER,
    HAS_RELEASED,
    IS_SILENT,
    RELEASED_AND_ONE_SILENT,
    HAS_VERIFIED_COPY;

    boolean says(ShardCopies copies, ClusterInventory cluster) {
      return switch (this) {
        case ANY -> true;
        case IS_AHEAD -> cluster.isAhead(copies);
        case IS_LATER_OWNER -> copies.laterOwner().isPresent();
        case OWNED_BEFORE_LOSS -> copies.ownerBeforeLoss().isPresent();
        case IS_FORMER_OWNER -> copies.formerOwner().isPresent();
        case HAS_RELEASED -> copies.haveLeft();
        case IS_SILENT -> !cluster.knowsAllGroups();
        case RELEASED_AND_ONE_SILENT -> copies.haveLeft() && !cluster.knowsAllGroups();
        case HAS_VERIFIED_COPY -> copies.bestCopy().filter(OrphanedMove::hasWholeCopy).isPresent();
      };
    }
  }

  private enum Action {
    KEEP,
    TO_LATER_OWNER,
    MARK_FOUND,
    TO_FORMER_OWNER,
    RENEW,
    TO_VERIFIED_COPY,
    MARK_LOST
  }

  private final Catalog catalog;
  private final Routed routed;
  private final AnyGroup anyGroup;
  private final Action action;

  RouteRule(Catalog catalog, Routed routed, AnyGroup anyGroup, Action action) {
    this.catalog = catalog;
    this.routed = routed;
    this.anyGroup = anyGroup;
    this.action = action;
  }

  static RouteRule of(ShardCopies copies, ClusterInventory cluster) {
    return Arrays.stream(values())
        .filter(row ->
            row.catalog.says(copies, cluster)
                && row.routed.says(copies, cluster)
                && row.anyGroup.says(copies, cluster))
        .findFirst()
        .orElseThrow();
  }

  /** The handover that corrects the route; empty if the route stays. */
  Optional<Handover.Builder> correction(ShardCopies copies, ClusterInventory cluster) {
    long newEpoch = cluster.view.getEpoch() + 1;
    // A group that is still silent must be able to win with a later epoch.
    long epoch = cluster.knowsAllGroups() ? newEpoch : copies.route().getEpoch() + 1;
    Optional<String> withCopy = copies.bestCopy().map(OrphanedMove::groupId);
    return switch (action) {
      case KEEP -> Optional.empty();
      // Only lost shards change their group without a move.
      case TO_LATER_OWNER ->
          copies.laterOwner().map(owner -> to(owner, owner.epoch()).setLost(owner.wasAssigned()));
      case MARK_FOUND -> copies.ownerBeforeLoss().map(owner -> to(owner, newEpoch).setFound(true));
      case TO_FORMER_OWNER -> copies.formerOwner().map(owner -> to(owner, epoch));
      case RENEW -> copies.routedOwner().map(owner -> to(owner, epoch));
      case TO_VERIFIED_COPY -> withCopy.map(groupId -> to(groupId, epoch));
      case MARK_LOST ->
          withCopy
              .or(() -> cluster.fallback(copies.route()))
              .map(groupId -> to(groupId, epoch).setLost(true));
    };
  }

  private static Handover.Builder to(Listing owner, long epoch) {
    return to(owner.groupId(), epoch).setTargetRevision(owner.shards().getAdoptedRevision());
  }

  private static Handover.Builder to(String groupId, long epoch) {
    return Handover.newBuilder().setEpoch(epoch).setTarget(groupId);
  }
}
