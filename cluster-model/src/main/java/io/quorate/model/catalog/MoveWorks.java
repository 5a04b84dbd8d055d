package io.quorate.model.catalog;

import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.MoveWorkOrBuilder;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.RevisionLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;

/** Queries on the jobs that move shards, and the effect of a move on routes. Pure. */
public final class MoveWorks {
  /** How many handovers of a shard a reader can follow back. */
  public static final int KEPT_HANDOVERS = 16;

  private static final int PLAN_ID_BYTES = 16;

  private MoveWorks() {}

  /**
   * The moves, without ids, that bring the shards of a job to its target. The tenant's routes are
   * in the order of their shards.
   */
  public static List<ShardMove> remaining(MoveWorkOrBuilder work, List<ShardRangeRecord> routes) {
    Deque<ShardMove.Builder> moves = new ArrayDeque<>();
    for (ShardRangeRecord route : routes) {
      int first = Math.max(route.getFirstShard(), work.getFirstShard());
      int last = Math.min(route.getLastShard(), work.getLastShard());
      if (first > last || route.getGroupId().equals(work.getTarget())) {
        continue;
      }
      ShardMove.Builder previous = moves.peekLast();
      if (previous != null
          && previous.getSource().equals(route.getGroupId())
          && previous.getLastShard() + 1 == first) {
        previous.setLastShard(last);
      } else {
        moves.add(
            ShardMove.newBuilder()
                .setTenantId(route.getTenantId())
                .setFirstShard(first)
                .setLastShard(last)
                .setSource(route.getGroupId())
                .setTarget(work.getTarget()));
      }
    }
    return moves.stream().map(ShardMove.Builder::build).toList();
  }

  /** The move that brought a route's shards to their group; the default instance if none did. */
  public static Handover lastHandover(ShardRangeRecord route) {
    return route.getHandoversCount() == 0
        ? Handover.getDefaultInstance()
        : route.getHandovers(route.getHandoversCount() - 1);
  }

  /**
   * Whether a route's shards may have keys that its group lacks, so that the group must not start
   * them empty. That holds after a move, and after a recovery of the group.
   */
  public static boolean needsCopy(ShardRangeRecord route, GroupRecord group) {
    return route.getEpoch() < group.getRecoveredEpoch()
        || (route.getHandoversCount() > 0 && !lastHandover(route).getLost());
  }

  /** The id of a plan: a hash of its moves, which have no ids. */
  public static String planId(List<ShardMove> moves) {
    ByteWriter all = new ByteWriter(64);
    moves.forEach(move -> all.bytes(move.toByteArray()));
    return HexFormat.of().formatHex(Sha256.of(all.toByteArray()), 0, PLAN_ID_BYTES);
  }

  /** Throws CONFLICT unless the moves are those of the plan that was confirmed, if any was. */
  public static void requirePlanned(String planId, List<ShardMove> moves) {
    if (!planId.isEmpty() && !planId.equals(planId(moves))) {
      throw ErrorCode.CONFLICT.error(
          "invalid plan_id: shards or groups have changed since the plan was shown, and nothing was done; repeat the command");
    }
  }

  /**
   * Whether a move gives the tenants of its target revisions that are too long for some clients.
   */
  public static boolean lengthensRevisions(GroupRecord source, GroupRecord target) {
    return source.getRevisionFloor() >= RevisionLimits.SHORT
        && target.getRevisionFloor() < RevisionLimits.SHORT;
  }

  public static int shards(ShardMove move) {
    return move.getLastShard() - move.getFirstShard() + 1;
  }

  /** A tenant's routes after some of its shards were handed over. */
  public static List<ShardRangeRecord> rerouted(
      List<ShardRangeRecord> routes, int firstShard, int lastShard, Handover handover) {
    List<ShardRangeRecord> result = new ArrayList<>();
    for (ShardRangeRecord route : routes) {
      append(result, route, 0, firstShard - 1);
      append(result, handedOver(route, handover), firstShard, lastShard);
      append(result, route, lastShard + 1, Shards.MAX_SHARDS);
    }
    return result;
  }

  private static ShardRangeRecord handedOver(ShardRangeRecord route, Handover handover) {
    ShardRangeRecord.Builder next =
        route.toBuilder()
            .setGroupId(handover.getTarget())
            .setEpoch(handover.getEpoch())
            .addHandovers(handover);
    if (next.getHandoversCount() > KEPT_HANDOVERS + 1) {
      // The oldest one that is left marks where the readable history begins.
      next.removeHandovers(0).getHandoversBuilder(0).clearSource();
    }
    return next.build();
  }

  /** Appends the part of a route that is within bounds, and joins it to an equal neighbour. */
  private static void append(
      List<ShardRangeRecord> routes, ShardRangeRecord route, int firstShard, int lastShard) {
    int first = Math.max(firstShard, route.getFirstShard());
    int last = Math.min(lastShard, route.getLastShard());
    if (first > last) {
      return;
    }
    ShardRangeRecord previous = routes.isEmpty() ? null : routes.get(routes.size() - 1);
    if (previous != null
        && previous.getGroupId().equals(route.getGroupId())
        && previous.getEpoch() == route.getEpoch()
        && previous.getHandoversList().equals(route.getHandoversList())) {
      first = routes.remove(routes.size() - 1).getFirstShard();
    }
    routes.add(route.toBuilder().setFirstShard(first).setLastShard(last).build());
  }
}
