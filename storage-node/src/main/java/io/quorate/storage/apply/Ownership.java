package io.quorate.storage.apply;

import io.quorate.proto.catalog.SharedMap;
import io.quorate.storage.command.Command.AssignShards;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Which shards the group owns, and since which routing epoch. Immutable: changes are rare, and
 * every operation looks it up, on any thread.
 */
public record Ownership(Map<Integer, long[]> epochs) {
  /** Progress of a tenant's removal from the group. A removal is irreversible. */
  public enum Removal {
    NONE,
    IN_FLIGHT,
    DONE
  }

  /** Sentinels that replace the epochs of a removed tenant; compared by identity. */
  private static final long[] REMOVING = {};

  private static final long[] REMOVED = {};

  // Per tenant and shard: 0 never assigned, n owned since epoch n, -n released at epoch n.

  /** Whether the group owns the shard, and already owned it at {@code epoch}. */
  public boolean owns(int tenantId, int shard, long epoch) {
    long since = epochOf(tenantId, shard);
    return since > 0 && epoch >= since;
  }

  /** Whether the assignment has a newer epoch than the shard, and the tenant is not removed. */
  boolean isChangedBy(AssignShards assign, int shard) {
    return removal(assign.tenantId()) == Removal.NONE
        && assign.epoch() > Math.abs(epochOf(assign.tenantId(), shard));
  }

  /** A copy with the assignment applied; shards with the same or a newer epoch are unchanged. */
  Ownership with(AssignShards assign) {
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

  public Removal removal(int tenantId) {
    long[] shards = epochs.get(tenantId);
    return shards == REMOVED ? Removal.DONE : shards == REMOVING ? Removal.IN_FLIGHT : Removal.NONE;
  }

  /** A copy in which the tenant is permanently removed and has no shards. */
  Ownership without(int tenantId, boolean done) {
    return replace(tenantId, removed(done));
  }

  private Ownership replace(int tenantId, long[] shards) {
    return new Ownership(SharedMap.copyOf(epochs).with(List.of(), Map.of(tenantId, shards)));
  }

  /** The element of {@link #epochs} for a shard after that assignment. */
  static long signedEpoch(AssignShards assign) {
    return assign.owned() ? assign.epoch() : -assign.epoch();
  }

  /** The value in {@link #epochs} for a removed tenant. */
  static long[] removed(boolean done) {
    return done ? REMOVED : REMOVING;
  }

  private long epochOf(int tenantId, int shard) {
    long[] shards = epochs.get(tenantId);
    return shards == null || shard < 0 || shard >= shards.length ? 0 : shards[shard];
  }
}
