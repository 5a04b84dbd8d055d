package io.quorate.storage.data.apply.state;

import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ShardInventory;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.sharing.SharedMap;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.ReadOperation;
import io.quorate.storage.data.command.Command.AssignShards;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which shards the group owns, and since which routing epoch. Immutable: changes are rare, and
 * every operation looks it up, on any thread.
 */
public final class Ownership {
  /** Progress of a tenant's removal from the group. A removal is irreversible. */
  public enum Removal {
    NONE,
    IN_FLIGHT,
    DONE
  }

  /** Replaces the epochs of a tenant that is being removed; compared by identity. */
  private static final long[] REMOVING = {};

  private static final long[] NO_SHARDS = {};

  // Per tenant and shard: 0 never assigned, n owned since epoch n, -n released at epoch n.
  private final Map<Integer, long[]> epochs;
  private final Map<Integer, MoveState> moves;
  private final Map<Integer, TenantPause> pauses;

  /** The tenants whose removal is done. They have no entry in {@link #epochs}. */
  private final TenantIdSet removed;

  /** Computed on first use, since each publication needs it. */
  private volatile @Nullable List<MoveState> unfinished;

  public Ownership(
      Map<Integer, long[]> epochs, TenantIdSet removed, Map<Integer, MoveState> moves) {
    this(epochs, removed, moves, Map.of());
  }

  private Ownership(
      Map<Integer, long[]> epochs,
      TenantIdSet removed,
      Map<Integer, MoveState> moves,
      Map<Integer, TenantPause> pauses) {
    this.pauses = pauses;
    this.removed = removed;
    this.epochs = epochs;
    this.moves = moves;
  }

  /**
   * Whether the group serves a request for the shard that was routed at {@code epoch}. It does not
   * while a move pauses the tenant, or if shards of the tenant have come or gone since.
   */
  public boolean owns(int tenantId, int shard, long epoch) {
    long since = epochOf(tenantId, shard);
    MoveState move = move(tenantId);
    return since > 0 && epoch >= since && epoch >= move.fence().minEpoch() && !move.isPaused();
  }

  /**
   * Whether the group serves a read of the shard, as its owner or from the history of its time as
   * the owner.
   */
  public boolean serves(ReadOperation read, int shard) {
    if (pause(read.tenantId()).blocks(read)) {
      return false;
    }
    return read.epoch() == ReadOperation.FORMER_OWNER
        ? epochOf(read.tenantId(), shard) != 0
        : owns(read.tenantId(), shard, read.epoch());
  }

  /**
   * The epoch since which the group has the shard, even if it is paused; 0 if it does not have it.
   */
  public long since(int tenantId, int shard) {
    return Math.max(0, epochOf(tenantId, shard));
  }

  /** Whether the group has each of these shards, even if some are paused. */
  public boolean hasAll(int tenantId, BitSet shards) {
    return shards.stream().allMatch(shard -> since(tenantId, shard) != 0);
  }

  /** Whether the group applies a write. A former owner still compacts the history that it has. */
  public boolean accepts(Operation write) {
    boolean isOfHistory =
        write.epoch() == ReadOperation.FORMER_OWNER
            && write instanceof Operation.Revise revise
            && (revise.action() == Operation.Revise.Action.COMPACT
                || revise.action() == Operation.Revise.Action.COMPACT_FOR_CLIENTS
                || revise.action() == Operation.Revise.Action.PURGE);
    return isOfHistory
        ? epochOf(write.tenantId(), write.shard()) != 0
        : owns(write.tenantId(), write.shard(), write.epoch());
  }

  /** Whether the group serves a request for all of some shards, as {@link #owns} says. */
  public boolean ownsAll(int tenantId, BitSet shards, long epoch) {
    return shards.stream().allMatch(shard -> owns(tenantId, shard, epoch));
  }

  /** Whether a transaction over several groups may begin its part in some shards. */
  public boolean admitsPart(int tenantId, BitSet shards, long epoch) {
    return ownsAll(tenantId, shards, epoch) && !pause(tenantId).isActive();
  }

  /**
   * Whether the group lacks keys that a route says it has. Only a recovery causes that, until the
   * routes are repaired.
   */
  public boolean contradicts(ShardRangeRecord route, GroupRecord group) {
    return hasReleased(route) || (MoveWorks.needsCopy(route, group) && lacks(route));
  }

  /** Whether the group has given some of a route's shards away since the route was written. */
  public boolean hasReleased(ShardRangeRecord route) {
    return IntStream.rangeClosed(route.getFirstShard(), route.getLastShard())
        .anyMatch(shard -> -epochOf(route.getTenantId(), shard) > route.getEpoch());
  }

  /** Whether the group neither owns some of a route's shards, nor has a verified copy of them. */
  public boolean lacks(ShardRangeRecord route) {
    MoveState move = move(route.getTenantId());
    return IntStream.rangeClosed(route.getFirstShard(), route.getLastShard())
        .anyMatch(shard ->
            since(route.getTenantId(), shard) == 0 && !(move.isPaused() && move.hides(shard)));
  }

  /** The epoch of the last move that has brought or taken shards of the tenant; 0 if none has. */
  public long handoverEpoch(int tenantId) {
    return move(tenantId).fence().minEpoch();
  }

  /** The {@link #handoverEpoch} of each tenant that has one. */
  public Map<Integer, Long> handoverEpochs() {
    Map<Integer, Long> all = new HashMap<>();
    moves.forEach((tenantId, move) -> all.put(tenantId, move.fence().minEpoch()));
    all.values().removeIf(epoch -> epoch == 0);
    return all;
  }

  /** Whether any move of the tenant has begun in this group. */
  public boolean hasMoved(int tenantId) {
    return moves.containsKey(tenantId);
  }

  /** Whether an unfinished move stages or deletes the shard's rows. */
  public boolean hides(int tenantId, int shard) {
    return move(tenantId).hides(shard);
  }

  /**
   * The revision before which one of some shards was in another group; 0 if none was moved here.
   */
  public long adoptedAt(int tenantId, int... shards) {
    MoveState.Fence fence = move(tenantId).fence();
    long revision = 0;
    for (int shard : shards) {
      revision = Math.max(revision, fence.adoptedAt(shard));
    }
    return revision;
  }

  /** Lists the owned and the released shards, and the unfinished moves. */
  public ShardInventory inventory() {
    ShardInventory.Builder inventory = ShardInventory.newBuilder();
    new TreeMap<>(epochs)
        .forEach((tenantId, shards) -> {
          int first = 0;
          for (int end = 1; end <= shards.length; end++) {
            if (end == shards.length || shards[end] != shards[first]) {
              if (shards[first] != 0) {
                inventory
                    .addOwnedBuilder()
                    .setTenantId(tenantId)
                    .setFirstShard(first)
                    .setLastShard(end - 1)
                    .setEpoch(Math.abs(shards[first]))
                    .setReleased(shards[first] < 0)
                    .setAdoptedRevision(adoptedAt(tenantId, first));
              }
              first = end;
            }
          }
        });
    unfinishedMoves().forEach(move -> inventory.addMoves(move.status()));
    return inventory.build();
  }

  List<MoveState> unfinishedMoves() {
    List<MoveState> known = unfinished;
    if (known == null) {
      known = moves.values().stream().filter(move -> !move.isDone()).toList();
      unfinished = known;
    }
    return known;
  }

  /** What the tenants with an unfinished move have in the shards that the group owns. */
  public Map<Integer, Usage> usageOfMoving(UsageCounts stored) {
    return unfinishedMoves().isEmpty()
        ? Map.of()
        : unfinishedMoves().stream()
            .collect(
                Collectors.toMap(
                    MoveState::tenantId, move -> move.counted(stored.of(move.tenantId()))));
  }

  public MoveState move(int tenantId) {
    MoveState move = moves.isEmpty() ? null : moves.get(tenantId);
    return move == null ? MoveState.NONE : move;
  }

  /** The shards of a tenant that the group has. */
  public IntStream shards(int tenantId) {
    return IntStream.range(0, epochs.getOrDefault(tenantId, NO_SHARDS).length)
        .filter(shard -> epochOf(tenantId, shard) > 0);
  }

  public Ownership withMoves(Map<Integer, MoveState> others) {
    return new Ownership(epochs, removed, others, pauses);
  }

  public Ownership withPauses(Map<Integer, TenantPause> others) {
    return new Ownership(epochs, removed, moves, others);
  }

  /** A tenant's last pause for a restore or a revert. */
  public TenantPause pause(int tenantId) {
    TenantPause pause = pauses.isEmpty() ? null : pauses.get(tenantId);
    return pause == null ? TenantPause.NONE : pause;
  }

  /** The last pause of each tenant that has had one, in no order. */
  public Stream<TenantPause> pauses() {
    return pauses.values().stream();
  }

  public boolean hasActivePause() {
    return pauses().anyMatch(TenantPause::isActive);
  }

  /** Whether the assignment has a newer epoch than the shard, and the tenant is not removed. */
  public boolean isChangedBy(AssignShards assign, int shard) {
    return removal(assign.tenantId()) == Removal.NONE
        && assign.epoch() > Math.abs(epochOf(assign.tenantId(), shard));
  }

  /** A copy with the assignment applied; shards with the same or a newer epoch are unchanged. */
  public Ownership with(AssignShards assign) {
    long[] before = epochs.get(assign.tenantId());
    int length = Math.max(before == null ? 0 : before.length, assign.lastShard() + 1);
    long[] after = before == null ? new long[length] : Arrays.copyOf(before, length);
    for (int shard = assign.firstShard(); shard <= assign.lastShard(); shard++) {
      if (isChangedBy(assign, shard)) {
        after[shard] = signedEpoch(assign);
      }
    }
    return replace(assign.tenantId(), after);
  }

  @SuppressWarnings("ReferenceEquality") // The constant is a sentinel.
  public Removal removal(int tenantId) {
    long[] shards = epochs.get(tenantId);
    if (shards == REMOVING) {
      return Removal.IN_FLIGHT;
    }
    return shards == null && removed.contains(tenantId) ? Removal.DONE : Removal.NONE;
  }

  /** A copy in which the tenant is permanently removed and has no shards. */
  public Ownership without(int tenantId, boolean done) {
    return done
        ? new Ownership(
            SharedMap.copyOf(epochs).with(List.of(tenantId), Map.of()),
            removed.with(tenantId),
            moves,
            pauses)
        : replace(tenantId, REMOVING);
  }

  /** The number of entries that take heap. */
  int entries() {
    return epochs.size() + removed.runs();
  }

  private Ownership replace(int tenantId, long[] shards) {
    return new Ownership(
        SharedMap.copyOf(epochs).with(List.of(), Map.of(tenantId, shards)), removed, moves, pauses);
  }

  /** The element of {@link #epochs} for a shard after that assignment. */
  public static long signedEpoch(AssignShards assign) {
    return assign.owned() ? assign.epoch() : -assign.epoch();
  }

  /** The value in {@link #epochs} for a tenant that is being removed. */
  public static long[] removing() {
    return REMOVING;
  }

  private long epochOf(int tenantId, int shard) {
    long[] shards = epochs.get(tenantId);
    return shards == null || shard < 0 || shard >= shards.length ? 0 : shards[shard];
  }
}
