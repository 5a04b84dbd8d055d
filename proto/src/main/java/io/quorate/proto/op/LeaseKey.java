package io.quorate.proto.op;

/** A key that is attached to a lease. Ordered by shard, then by key. */
public record LeaseKey(int shard, byte[] key) {
  /** Sorts before all keys, since no key is empty. */
  public static final LeaseKey FIRST = new LeaseKey(0, new byte[0]);
}
