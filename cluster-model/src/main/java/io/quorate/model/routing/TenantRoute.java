package io.quorate.model.routing;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The mapping of one tenant's shards to groups. Immutable. */
public final class TenantRoute {
  /**
   * The shard whose group decides the tenant's transactions over several groups: its home group.
   */
  public static final int HOME_SHARD = 0;

  private final int tenantId;
  private final long epoch;
  private final @Nullable GroupRoute[] groupOfShard;
  private final List<GroupShards> groups;
  private final List<ShardLayout.PastMove> moves;

  /**
   * The tenant's shards in one group.
   *
   * @param shards ascending
   */
  public record GroupShards(GroupRoute group, int[] shards) {
    public String groupId() {
      return group.groupId();
    }
  }

  /** Shards that a group had up to a revision. */
  public record FormerOwner(GroupShards shards, long lastRevision) {}

  /**
   * Creates the route and takes ownership of the array.
   *
   * @param epoch the newest epoch among the tenant's shard ranges
   * @param groupOfShard indexed by shard; null where the catalog names no group
   */
  TenantRoute(
      int tenantId,
      long epoch,
      @Nullable GroupRoute[] groupOfShard,
      List<ShardLayout.PastMove> moves) {
    this.moves = moves;
    this.tenantId = tenantId;
    this.epoch = epoch;
    this.groupOfShard = groupOfShard;
    this.groups = byGroup(groupOfShard);
  }

  public int shards() {
    return groupOfShard.length;
  }

  /** The routing epoch, which changes exactly when one of this tenant's shards changes groups. */
  public long epoch() {
    return epoch;
  }

  public int shardOf(byte[] key) {
    return Shards.shardOf(key, groupOfShard.length);
  }

  public GroupRoute groupOf(int shard) {
    GroupRoute group = groupOfShard[shard];
    if (group == null) {
      throw unrouted(shard);
    }
    return group;
  }

  /** Whether a write is a transaction whose keys are in several groups. */
  public boolean spansGroups(Operation write) {
    if (groups.size() == 1 || !(write.plain() instanceof Operation.TransactShards several)) {
      return false;
    }
    GroupRoute first = groupOf(several.shard());
    return several.shards().stream()
        .anyMatch(shard -> !groupOf(shard).groupId().equals(first.groupId()));
  }

  /**
   * All groups that hold shards of the tenant, in the order of their ids.
   *
   * @throws QuorateException UNAVAILABLE when a shard has no group: a scan would miss its keys
   */
  public List<GroupShards> groups() {
    for (int shard = 0; shard < groupOfShard.length; shard++) {
      if (groupOfShard[shard] == null) {
        throw unrouted(shard);
      }
    }
    return groups;
  }

  /**
   * Returns the groups and shards that may hold keys of a range: all of them, unless the bounds
   * confine the range to one shard.
   *
   * @param end exclusive; empty: no end
   */
  public ShardLayout layout(byte[] start, byte[] end) {
    return layout(Shards.shardOfRange(start, end, groupOfShard.length));
  }

  /** The current layout of one shard, or of all for a negative number. */
  public ShardLayout layout(int shard) {
    List<ShardLayout.PastMove> relevant =
        shard < 0 || moves.isEmpty()
            ? moves
            : moves.stream().filter(move -> move.shards().get(shard)).toList();
    return new ShardLayout(this, shard, relevant, relevant.size());
  }

  public boolean hasMoved() {
    return !moves.isEmpty();
  }

  /** The sources of the moves whose history can be read, the newest first. */
  public List<FormerOwner> formerOwners() {
    List<FormerOwner> owners = new ArrayList<>();
    for (ShardLayout.PastMove move : moves) {
      GroupRoute source = move.source();
      if (source != null) {
        GroupShards shards = new GroupShards(source, move.shards().stream().toArray());
        owners.add(0, new FormerOwner(shards, move.handover().getSourceRevision()));
      }
    }
    return owners;
  }

  /** The groups of one shard, or of all, before their last moves. */
  List<GroupShards> groupsBefore(int shard, List<ShardLayout.PastMove> last) {
    if (shard >= 0) {
      GroupRoute owner =
          last.isEmpty() ? groupOf(shard) : Objects.requireNonNull(last.get(0).source());
      return List.of(new GroupShards(owner, new int[] {shard}));
    } else if (last.isEmpty()) {
      return groups();
    }
    @Nullable GroupRoute[] owners = groupOfShard.clone();
    for (int i = last.size() - 1; i >= 0; i--) {
      ShardLayout.PastMove move = last.get(i);
      move.shards().stream().forEach(moved -> owners[moved] = move.source());
    }
    return byGroup(owners);
  }

  private QuorateException unrouted(int shard) {
    return ErrorCode.UNAVAILABLE.error(
        "shard " + shard + " of tenant " + tenantId + " has no group yet");
  }

  private static List<GroupShards> byGroup(@Nullable GroupRoute[] groupOfShard) {
    Map<GroupRoute, IntStream.Builder> shardsOf = new LinkedHashMap<>();
    for (int shard = 0; shard < groupOfShard.length; shard++) {
      GroupRoute group = groupOfShard[shard];
      if (group != null) {
        shardsOf.computeIfAbsent(group, first -> IntStream.builder()).add(shard);
      }
    }
    return shardsOf.entrySet().stream()
        .map(entry -> new GroupShards(entry.getKey(), entry.getValue().build().toArray()))
        .sorted((a, b) -> a.groupId().compareTo(b.groupId()))
        .toList();
  }
}
