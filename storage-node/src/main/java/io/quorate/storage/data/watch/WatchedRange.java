package io.quorate.storage.data.watch;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.ReadOperation;
import io.quorate.storage.data.apply.state.StoreKeys;
import java.util.Arrays;

/**
 * A range of one tenant's keys in some shards, as it is indexed: one interval of {@code tenant:u32
 * key}, however many shards there are.
 *
 * @param end exclusive, never empty
 * @param shards ascending
 */
record WatchedRange(byte[] start, byte[] end, int[] shards) {
  static WatchedRange of(ReadOperation.Changes request) {
    int[] shards = request.shards().clone();
    Arrays.sort(shards);
    return of(request.tenantId(), request.start(), request.end(), shards);
  }

  static WatchedRange of(int tenantId, byte[] start, byte[] end, int[] shards) {
    byte[] tenant = new ByteWriter(4).i32(tenantId).toByteArray();
    return new WatchedRange(
        with(tenant, start), end.length == 0 ? KeyPrefix.end(tenant) : with(tenant, end), shards);
  }

  private static byte[] with(byte[] tenant, byte[] key) {
    byte[] both = Arrays.copyOf(tenant, tenant.length + key.length);
    System.arraycopy(key, 0, both, tenant.length, key.length);
    return both;
  }

  /** Converts a store key to its index form, without the shard. */
  static byte[] keyOf(byte[] storeKey) {
    byte[] key = new byte[storeKey.length - 2];
    System.arraycopy(storeKey, 0, key, 0, 4);
    System.arraycopy(storeKey, StoreKeys.PREFIX_BYTES, key, 4, storeKey.length - 6);
    return key;
  }

  boolean hasShardOf(byte[] storeKey) {
    return Arrays.binarySearch(shards, StoreKeys.shardOf(storeKey)) >= 0;
  }
}
