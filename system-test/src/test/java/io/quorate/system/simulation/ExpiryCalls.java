package io.quorate.system.simulation;

import io.quorate.model.kv.KeyOperation;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.ReadResult;

/**
 * A client's operations on keys with TTLs and on leases. These keys are not part of the history,
 * whose checkers know no expiration. Only the reference model checks them, and all of them are gone
 * at the end of a run, unless their TTL was removed.
 */
final class ExpiryCalls {
  static final String PREFIX = "e";
  private static final int KEYS = 6;
  private static final int LEASES = 3;

  private final SimulatedClient client;
  private final World world;

  ExpiryCalls(SimulatedClient client) {
    this.client = client;
    this.world = client.world();
  }

  void start() {
    switch (world.below(8)) {
      case 0, 1, 2 -> put();
      case 3 -> lease(false);
      case 4, 5, 6 -> lease(true);
      default -> read();
    }
  }

  private String key() {
    return PREFIX + world.below(KEYS);
  }

  private long ttlMs() {
    return world.between(1_000, 3_000);
  }

  private long leaseId(int shard) {
    long number = 1L + world.below(LEASES);
    return world.chance(300) ? LeaseIds.ofShard(shard, number << 20) : number;
  }

  Lifetime lifetime(String key) {
    int shard = SimulatedKeys.placeOf(client.tenantId(), key).shard();
    return switch (world.below(3)) {
      case 0 -> Lifetime.ofTtl(ttlMs());
      case 1 -> Lifetime.ofLease(leaseId(shard));
      default -> new Lifetime(ttlMs(), leaseId(shard));
    };
  }

  private void put() {
    String key = key();
    Lifetime lifetime = lifetime(key);
    byte[] value = SimulatedKeys.bytes(client.value());
    client.call(
        "put that ends",
        (gateway, deadline) ->
            gateway
                .dispatcher()
                .write(
                    client.origin(),
                    new KeyOperation.Put(
                        SimulatedKeys.bytes(key),
                        value,
                        world.chance(200) ? Condition.ABSENT : Condition.ALWAYS,
                        lifetime),
                    deadline),
        answer -> {});
  }

  /** A grant often comes too late to be the first: then it is refused. */
  private void lease(boolean isLater) {
    int shard = world.below(Catalog.SHARDS);
    int tenantId = client.tenantId();
    long leaseId = leaseId(shard);
    Operation.OfLease operation =
        isLater && world.chance(600)
            ? new Operation.KeepLease(tenantId, shard, 0, leaseId)
            : isLater && world.chance(400)
                ? new Operation.RevokeLease(tenantId, shard, 0, leaseId)
                : new Operation.GrantLease(tenantId, shard, 0, leaseId, ttlMs());
    client.call(
        "lease",
        (gateway, deadline) -> gateway.dispatcher().write(client.origin(), operation, deadline),
        answer -> {});
  }

  private void read() {
    String key = key();
    client.call(
        "get of what ends",
        (gateway, deadline) ->
            gateway
                .dispatcher()
                .get(client.tenantId(), SimulatedKeys.bytes(key), 0, false, false, deadline),
        answer -> {
          if (answer instanceof ReadResult.Found found) {
            client.requireOwn(ReferenceState.text(found.entry().value()));
          }
        });
  }
}
