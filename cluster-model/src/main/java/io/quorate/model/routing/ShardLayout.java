package io.quorate.model.routing;

import io.quorate.internal.v1.Handover;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.ReadOperation;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which groups had the shards of a key range between two moves. Scans, watches and reads of past
 * revisions, at gateways and at nodes, use it to follow a shard's history through its owners.
 *
 * <p>Revisions alone identify a layout, so tokens need no epoch: a move's target rejects the older
 * layout from {@code target_revision} on, and serves the newer one only from there. Immutable.
 */
public final class ShardLayout {
  /**
   * A handover with its shards.
   *
   * @param source null if the history before it can't be read
   */
  record PastMove(Handover handover, @Nullable GroupRoute source, BitSet shards) {}

  private final TenantRoute tenant;
  private final int onlyShard;
  private final List<PastMove> moves;
  private final int passed;
  private final List<TenantRoute.GroupShards> groups;

  /**
   * @param onlyShard negative for all shards
   * @param moves of these shards, the oldest first
   * @param passed how many of them precede this layout
   */
  ShardLayout(TenantRoute tenant, int onlyShard, List<PastMove> moves, int passed) {
    this.tenant = tenant;
    this.onlyShard = onlyShard;
    this.moves = moves;
    this.passed = passed;
    this.groups = tenant.groupsBefore(onlyShard, moves.subList(passed, moves.size()));
  }

  /** In the order of their ids. */
  public List<TenantRoute.GroupShards> groups() {
    return groups;
  }

  public List<String> groupIds() {
    return groups.stream().map(TenantRoute.GroupShards::groupId).toList();
  }

  /** Whether no later move is known. */
  public boolean isCurrent() {
    return passed == moves.size();
  }

  /** The epoch that reads by this layout carry. */
  public long epoch() {
    return isCurrent() ? tenant.epoch() : ReadOperation.FORMER_OWNER;
  }

  /** The move that led to this layout; the default instance if none did. */
  public Handover begunBy() {
    return passed == 0 ? Handover.getDefaultInstance() : moves.get(passed - 1).handover();
  }

  /** The move that ended this layout; the default instance if it is current. */
  public Handover endedBy() {
    return isCurrent() ? Handover.getDefaultInstance() : moves.get(passed).handover();
  }

  public ShardLayout next() {
    return new ShardLayout(tenant, onlyShard, moves, passed + 1);
  }

  public boolean hasPrevious() {
    return passed > 0 && moves.get(passed - 1).source() != null;
  }

  /**
   * The layout before {@link #begunBy}.
   *
   * @throws QuorateException REVISION_COMPACTED if it is no longer known, or its group is removed
   */
  public ShardLayout previous() {
    if (!hasPrevious()) {
      throw historyIsGone();
    }
    return new ShardLayout(tenant, onlyShard, moves, passed - 1);
  }

  private QuorateException historyIsGone() {
    return ErrorCode.REVISION_COMPACTED.error(
        "the history from before the keys moved to group %s can't be read, as after the removal of their former group; read the current keys again"
            .formatted(begunBy().getTarget()));
  }

  /** The layout, this one or an earlier one, to which the revisions of a scan or watch belong. */
  public ShardLayout at(Map<String, Long> revisions) {
    return back(move -> revisions.getOrDefault(move.getTarget(), 0L) < move.getTargetRevision());
  }

  /** The layout at a revision of keys that are in one group. Their revisions rise across moves. */
  public ShardLayout atRevision(long revision) {
    ShardLayout found = back(move -> Long.compareUnsigned(revision, move.getTargetRevision()) < 0);
    for (ShardLayout later = found; later.passed < passed; later = later.next()) {
      if (later.groups.size() > 1) {
        throw ErrorCode.REVISION_COMPACTED.error(
            "these keys have been in several groups since that revision, and each group counts its own; use a position or resume token, or read the current keys again");
      }
    }
    return found;
  }

  /** The lowest revision for which {@link #atRevision} finds a layout. */
  public long oldestRevision() {
    ShardLayout layout = this;
    while (layout.hasPrevious() && layout.previous().groups.size() == 1) {
      layout = layout.previous();
    }
    return layout.begunBy().getTargetRevision();
  }

  /** The layout at a Unix time. */
  public ShardLayout atTime(long timeMs) {
    return back(move -> timeMs < move.getAtMs());
  }

  private ShardLayout back(Predicate<Handover> isLater) {
    ShardLayout layout = this;
    while (layout.passed > 0 && isLater.test(layout.begunBy())) {
      layout = layout.previous();
    }
    return layout;
  }

  /** The last revision at which a group had its shards of this layout. */
  public long lastRevision(String groupId) {
    for (PastMove later : moves.subList(passed, moves.size())) {
      if (later.handover().getSource().equals(groupId)) {
        return later.handover().getSourceRevision();
      } else if (later.handover().getTarget().equals(groupId)) {
        return later.handover().getTargetRevision() - 1;
      }
    }
    return Long.MAX_VALUE;
  }

  /**
   * A revision of a group, raised to where it last gave shards away. A transaction within that
   * group may have written both those shards and the ones that it has kept.
   */
  public long afterMoves(String groupId, long revision) {
    return moves.subList(0, passed).stream()
        .map(PastMove::handover)
        .filter(move -> move.getSource().equals(groupId))
        .mapToLong(Handover::getSourceRevision)
        .reduce(revision, Math::max);
  }

  /** The highest commit number that every position of this layout includes. */
  public long lastMovedCommit() {
    return moves.subList(0, passed).stream()
        .mapToLong(move -> move.handover().getLastCommit())
        .max()
        .orElse(0);
  }

  /** The nearest revision at which a group had its shards of this layout. */
  public long clamp(String groupId, long revision) {
    long first = 0;
    for (PastMove earlier : moves.subList(0, passed)) {
      if (earlier.handover().getTarget().equals(groupId)) {
        first = earlier.handover().getTargetRevision();
      }
    }
    return Math.min(Math.max(first, revision), lastRevision(groupId));
  }
}
