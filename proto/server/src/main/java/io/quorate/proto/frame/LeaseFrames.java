package io.quorate.proto.frame;

import static io.quorate.proto.frame.TenantFrames.shard;
import static io.quorate.proto.frame.TenantFrames.tenant;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.op.LeaseKey;
import io.quorate.proto.op.LeaseState;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;

/** Encoding of lease reads and their results in {@link ReadFrames}, after the kind byte. */
final class LeaseFrames {
  private LeaseFrames() {}

  static void write(ReadOperation.Lease lease, ByteWriter out) {
    out.varint(lease.tenantId()).varint(lease.shard()).varint(lease.epoch());
    out.varint(lease.leaseId()).varint(lease.keys());
    out.varint(lease.after().shard()).bytes(lease.after().key());
  }

  static ReadOperation lease(ByteReader in) {
    return new ReadOperation.Lease(
        tenant(in),
        shard(in),
        in.varint(),
        in.varint(),
        in.boundedVarint("keys", Limits.MAX_LEASE_PAGE),
        key(in));
  }

  static void write(ReadOperation.Leases leases, ByteWriter out) {
    out.varint(leases.tenantId()).varint(leases.shard()).varint(leases.epoch());
    out.varint(leases.afterLeaseId()).varint(leases.limit());
  }

  static ReadOperation leases(ByteReader in) {
    return new ReadOperation.Leases(
        tenant(in),
        shard(in),
        in.varint(),
        in.varint(),
        in.boundedVarint("limit", Limits.MAX_LEASE_PAGE));
  }

  static void write(ReadResult.LeaseFound found, ByteWriter out) {
    state(found.lease(), out);
    out.u8(found.more() ? 1 : 0);
    out.list(found.keys(), (key, to) -> to.varint(key.shard()).bytes(key.key()));
  }

  static ReadResult found(ByteReader in) {
    LeaseState lease = state(in);
    boolean more = in.flag();
    return new ReadResult.LeaseFound(
        lease, in.list("keys of a lease", Limits.MAX_LEASE_PAGE, LeaseFrames::key), more);
  }

  static void write(ReadResult.LeasePage page, ByteWriter out) {
    out.u8(page.more() ? 1 : 0).list(page.leases(), LeaseFrames::state);
  }

  static ReadResult page(ByteReader in) {
    boolean more = in.flag();
    return new ReadResult.LeasePage(
        in.list("leases", Limits.MAX_LEASE_PAGE, LeaseFrames::state), more);
  }

  private static void state(LeaseState lease, ByteWriter out) {
    out.varint(lease.leaseId()).varint(lease.ttlMs()).varint(lease.remainingMs());
  }

  private static LeaseState state(ByteReader in) {
    return new LeaseState(in.varint(), in.varint(), in.varint());
  }

  private static LeaseKey key(ByteReader in) {
    return new LeaseKey(shard(in), in.bytes("key", Limits.MAX_KEY_BYTES));
  }
}
