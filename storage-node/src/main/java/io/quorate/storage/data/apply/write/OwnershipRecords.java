package io.quorate.storage.data.apply.write;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.TenantIdSet;
import io.quorate.storage.data.command.Command.AssignShards;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The stored form of shard ownership, one record per shard under the internal tenant 0:
 *
 * <pre>
 * key   = tenant:i32 shard:i32
 * value = format:u8=1 owned:u8 epoch:i64
 * </pre>
 *
 * A single tombstone replaces the records of a tenant that was removed from the group:
 *
 * <pre>
 * key   = tenant:i32
 * value = format:u8=1 done:u8
 * </pre>
 */
public final class OwnershipRecords {
  private OwnershipRecords() {}

  static byte[] key(int tenantId, int shard) {
    ByteWriter key = new ByteWriter(16).i32(tenantId).i32(shard);
    return StoreKeys.of(StoreKeys.OWN_TENANT, StoreKeys.OWNERSHIP, key.toByteArray());
  }

  static byte[] value(long epoch, boolean owned) {
    return new ByteWriter(16).u8(1).u8(owned ? 1 : 0).i64(epoch).toByteArray();
  }

  static byte[] removalValue(boolean done) {
    return new ByteWriter(2).u8(1).u8(done ? 1 : 0).toByteArray();
  }

  /** Writes an assignment, and returns the new ownership; empty if it changes no shard. */
  public static Optional<Ownership> write(
      KeyWriter writer, Ownership before, AssignShards assign, long revision) {
    boolean hasChanged = false;
    for (int shard = assign.firstShard(); shard <= assign.lastShard(); shard++) {
      if (before.isChangedBy(assign, shard)) {
        writer.put(key(assign.tenantId(), shard), value(assign.epoch(), assign.owned()), revision);
        hasChanged = true;
      }
    }
    return hasChanged ? Optional.of(before.with(assign)) : Optional.empty();
  }

  /** Loads the ownership from a store's records, without the moves; on the apply thread. */
  public static Ownership read(MvccStore store) {
    Loader loader = new Loader();
    StoreKeys.forEachOwn(store, StoreKeys.OWNERSHIP, loader::add);
    return loader.finish();
  }

  /** Takes the records in ascending order, and keeps no object for a finished removal. */
  private static final class Loader {
    private final Map<Integer, long[]> epochs = new HashMap<>();
    private final TenantIdSet.Builder removed = new TenantIdSet.Builder();

    /** Descending, so that a tenant's highest shard comes first and sizes its array. */
    private final Deque<AssignShards> shards = new ArrayDeque<>();

    void add(KeyVersion record) {
      ByteReader key = new ByteReader(StoreKeys.keyOf(record.key()));
      ByteReader value = new ByteReader(record.version().value());
      int tenantId = key.i32();
      int format = value.u8();
      if (format != 1) {
        throw new IllegalStateException(
            "ownership record of format " + format + ", tenant " + tenantId);
      }
      if (key.remaining() > 0) {
        int shard = key.i32();
        boolean owned = value.flag();
        shards.addFirst(new AssignShards(tenantId, shard, shard, value.i64(), owned));
      } else if (value.flag()) {
        removed.add(tenantId);
      } else {
        epochs.put(tenantId, Ownership.removing());
      }
      key.end();
      value.end();
    }

    Ownership finish() {
      for (AssignShards assign : shards) {
        int shard = assign.firstShard();
        epochs.computeIfAbsent(assign.tenantId(), id -> new long[shard + 1])[shard] =
            Ownership.signedEpoch(assign);
      }
      return new Ownership(epochs, removed.build(), Map.of());
    }
  }
}
