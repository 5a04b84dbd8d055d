package io.quorate.storage.data.apply.write;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.apply.state.StoreKeys;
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
    // Descending, so that a tenant's highest shard comes first and sizes its array.
    Deque<KeyVersion> records = new ArrayDeque<>();
    StoreKeys.forEachOwn(store, StoreKeys.OWNERSHIP, records::addFirst);
    Map<Integer, long[]> epochs = new HashMap<>();
    for (KeyVersion record : records) {
      ByteReader key = new ByteReader(StoreKeys.keyOf(record.key()));
      ByteReader value = new ByteReader(record.version().value());
      int tenantId = key.i32();
      int format = value.u8();
      if (format != 1) {
        throw new IllegalStateException(
            "ownership record of format " + format + ", tenant " + tenantId);
      }

      if (key.remaining() == 0) {
        epochs.put(tenantId, Ownership.removed(value.flag()));
      } else {
        int shard = key.i32();
        boolean owned = value.flag();
        AssignShards assign = new AssignShards(tenantId, shard, shard, value.i64(), owned);
        epochs.computeIfAbsent(tenantId, id -> new long[shard + 1])[shard] =
            Ownership.signedEpoch(assign);
      }
      key.end();
      value.end();
    }
    return new Ownership(epochs, Map.of());
  }
}
