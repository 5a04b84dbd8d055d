package io.quorate.proto.kv;

import io.quorate.proto.access.Authorizer;
import io.quorate.proto.access.Principal;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import java.util.List;
import java.util.stream.LongStream;

/** A validated operation on one key, by itself or in a batch. Arrays are not copied. */
public sealed interface KeyOperation {
  byte[] key();

  /**
   * Checks that the caller may perform this operation.
   *
   * @throws QuorateException PERMISSION_DENIED
   */
  default void requireRights(Principal caller) {
    if (this instanceof Get) {
      Authorizer.requireRead(caller, key());
    } else {
      Authorizer.requireWrite(caller, key());
    }
  }

  /** Returns the lease id that each operation attaches its key to; 0 for none. */
  static LongStream leaseIds(List<KeyOperation> operations) {
    return operations.stream()
        .mapToLong(operation -> operation instanceof Put put ? put.lifetime().leaseId() : 0);
  }

  record Get(byte[] key) implements KeyOperation {}

  /** A write, which its group applies under a condition. */
  sealed interface Write extends KeyOperation {
    /** Returns the operation for the log, addressed to the key's shard among the tenant's. */
    Operation route(int tenantId, int shards, long epoch);
  }

  record Put(byte[] key, byte[] value, Condition condition, Lifetime lifetime) implements Write {
    @Override
    public Operation route(int tenantId, int shards, long epoch) {
      int shard = Shards.shardOf(key, shards);
      return new Operation.Put(tenantId, shard, epoch, condition, key, value, lifetime);
    }
  }

  record Delete(byte[] key, Condition condition) implements Write {
    @Override
    public Operation route(int tenantId, int shards, long epoch) {
      return new Operation.Delete(tenantId, Shards.shardOf(key, shards), epoch, condition, key);
    }
  }
}
