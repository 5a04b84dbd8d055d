package io.quorate.storage.control.job.move;

import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.MoveDecision;
import io.quorate.internal.v1.MovePhase;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.model.catalog.MoveOutcome;
import io.quorate.model.catalog.MovePhases;
import io.quorate.model.catalog.MoveWorks;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The table that decides how a group ends its side of an {@link OrphanedMove}, once {@link
 * RouteRule} has no route left to correct. Its columns are what that group says, where the catalog
 * routes the move's shards, which groups must have replied, and the action. The first row that fits
 * applies. Pure.
 */
enum OrphanRule {
  /** The group has applied a decision already. */
  CLEAN_UP(Side.CLEANING, Routes.ANY, Known.ANY, Action.CLEAN),

  /** The catalog was rolled back, and must first skip the epochs that it has lost. */
  CATALOG_IS_BEHIND(Side.ANY, Routes.OUTDATED, Known.ANY, Action.WAIT),

  /** A copy that differs from its source is never used. */
  COPY_DIFFERS(Side.MISMATCHED, Routes.ANY, Known.ANY, Action.ABORT),

  /** The move was committed, or this is the only copy. */
  TARGET_ADOPTS(Side.SEALED, Routes.HERE_AND_CURRENT, Known.OTHER_SIDE, Action.ADOPT),

  /** A target adopts an incomplete copy only when the catalog keeps its shards from serving. */
  TARGET_KEEPS_THE_REST(Side.TARGET, Routes.HERE_AS_LOST, Known.OTHER_SIDE, Action.ADOPT),

  /** A silent group or a running job may still change the routes. */
  TARGET_WAITS(Side.TARGET, Routes.HERE, Known.ANY, Action.WAIT),

  /** The copy is not needed, whatever a silent group has. */
  COPY_IS_SPARE(Side.TARGET, Routes.SERVED, Known.OTHER_SIDE, Action.ABORT),

  /** Another group is to adopt the shards, or to start them. */
  COPY_WAS_NOT_CHOSEN(Side.TARGET, Routes.ANY, Known.ALL_GROUPS, Action.ABORT),

  /** The move was committed, and the new owner has the shards. */
  SOURCE_RELEASES(Side.SOURCE, Routes.REPLACED, Known.ANY, Action.RELEASE),

  /** The new owner serves an older copy, or has started the shards empty. */
  SOURCE_KEEPS_ITS_ROWS(Side.SOURCE, Routes.SERVED_ELSEWHERE, Known.OTHER_SIDE, Action.ABORT),

  /** The source keeps its rows, and stays frozen, until the new owner has the shards. */
  SOURCE_WAITS(Side.SOURCE, Routes.ELSEWHERE, Known.ANY, Action.WAIT),

  /** The move was not committed, or its shards are routed back. */
  SOURCE_RESUMES(Side.SOURCE, Routes.ANY, Known.OTHER_SIDE, Action.ABORT),

  /** A silent group may be the other side, and may have applied a commit. */
  OTHER_SIDE_IS_UNKNOWN(Side.ANY, Routes.ANY, Known.ANY, Action.WAIT);

  private enum Side {
    ANY,
    SOURCE,
    TARGET,
    SEALED,
    MISMATCHED,
    CLEANING;

    boolean is(OrphanedMove orphan) {
      return switch (this) {
        case ANY -> true;
        case SOURCE -> MovePhases.isSource(orphan.phase());
        case TARGET -> MovePhases.isStaging(orphan.phase());
        case SEALED -> orphan.hasWholeCopy();
        case MISMATCHED -> orphan.phase() == MovePhase.MOVE_PHASE_MISMATCHED;
        case CLEANING -> MovePhases.isCleaning(orphan.phase());
      };
    }
  }

  /**
   * Each value but {@code OUTDATED} and {@code HERE_AND_CURRENT} is about all shards of the move.
   */
  private enum Routes {
    ANY,
    OUTDATED,
    HERE,
    HERE_AND_CURRENT,
    HERE_AS_LOST,
    ELSEWHERE,
    SERVED,
    SERVED_ELSEWHERE,
    REPLACED;

    boolean are(List<ShardCopies> moved, String groupId, ClusterInventory cluster) {
      boolean here =
          !moved.isEmpty() && moved.stream().allMatch(copies -> copies.areRoutedTo(groupId));
      boolean elsewhere =
          !moved.isEmpty() && moved.stream().noneMatch(copies -> copies.areRoutedTo(groupId));
      boolean served = moved.stream().allMatch(ShardCopies::areServed);
      return switch (this) {
        case ANY -> true;
        case OUTDATED -> moved.stream().anyMatch(cluster::isAhead);
        case HERE -> here;
        case HERE_AND_CURRENT -> areHereOrFurther(moved, groupId);
        case HERE_AS_LOST ->
            here
                && moved.stream()
                    .allMatch(copies -> MoveWorks.lastHandover(copies.route()).getLost());
        case ELSEWHERE -> elsewhere;
        case SERVED -> served;
        case SERVED_ELSEWHERE -> served && elsewhere;
        case REPLACED -> elsewhere && moved.stream().allMatch(ShardCopies::areOtherCopiesSpare);
      };
    }

    /** Later moves may have taken some shards further. The group adopts all, and releases those. */
    private static boolean areHereOrFurther(List<ShardCopies> moved, String groupId) {
      OptionalLong epoch =
          moved.stream()
              .filter(copies -> copies.areRoutedTo(groupId))
              .mapToLong(copies -> copies.route().getEpoch())
              .max();
      return epoch.isPresent()
          && moved.stream()
              .allMatch(copies ->
                  copies.areRoutedTo(groupId)
                      ? !copies.haveLeft()
                      : copies.areOtherCopiesSpare()
                          && copies.routedOwner().orElseThrow().epoch() > epoch.getAsLong());
    }
  }

  private enum Known {
    ANY,
    OTHER_SIDE,
    ALL_GROUPS;

    boolean is(OrphanedMove orphan, ClusterInventory cluster) {
      return switch (this) {
        case ANY -> true;
        case OTHER_SIDE -> cluster.knowsAllGroups() || cluster.otherSide(orphan).isPresent();
        case ALL_GROUPS -> cluster.knowsAllGroups();
      };
    }
  }

  private enum Action {
    WAIT,
    CLEAN,
    ADOPT,
    RELEASE,
    ABORT
  }

  private final Side side;
  private final Routes routes;
  private final Known known;
  private final Action action;

  OrphanRule(Side side, Routes routes, Known known, Action action) {
    this.side = side;
    this.routes = routes;
    this.known = known;
    this.action = action;
  }

  static OrphanRule of(OrphanedMove orphan, ClusterInventory cluster) {
    List<ShardCopies> moved = cluster.shardsOf(orphan);
    return Arrays.stream(values())
        .filter(row ->
            row.side.is(orphan)
                && row.routes.are(moved, orphan.groupId(), cluster)
                && row.known.is(orphan, cluster))
        .findFirst()
        .orElseThrow();
  }

  /** The group's next step; empty while it waits. */
  Optional<MoveCommand.Builder> command(OrphanedMove orphan, ClusterInventory cluster) {
    MoveCommand.Builder command = MoveCommand.newBuilder().setMove(orphan.move());
    return switch (action) {
      case WAIT -> Optional.empty();
      case CLEAN -> Optional.of(command.setClean(true));
      case ADOPT -> Optional.of(command.setResolveTarget(forced(cluster.shardsOf(orphan))));
      case RELEASE -> Optional.of(command.setResolveSource(forced(cluster.shardsOf(orphan))));
      case ABORT ->
          Optional.of(
              MoveCodec.abortEitherSide(
                  command,
                  orphan.phase() == MovePhase.MOVE_PHASE_FROZEN
                      ? cluster.floorOfTarget(orphan)
                      : 0));
    };
  }

  /** The decision that hands shards over at the oldest epoch of their routes. */
  static MoveDecision forced(List<ShardCopies> moved) {
    long epoch = moved.stream().mapToLong(copies -> copies.route().getEpoch()).min().orElseThrow();
    return MoveCodec.encode(new MoveOutcome.Forced(epoch, MoveCodec.UNKNOWN_COPY));
  }
}
