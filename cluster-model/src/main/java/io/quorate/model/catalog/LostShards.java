package io.quorate.model.catalog;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadRoutes;
import java.util.Arrays;
import java.util.BitSet;
import java.util.StringJoiner;

/**
 * The shards of a tenant whose keys a recovery has lost. They don't serve until a restore in place
 * has brought the keys back, or an operator has accepted the loss. Pure.
 */
public final class LostShards {
  private LostShards() {}

  /** Whether the tenant has any. */
  public static boolean isDamaged(TenantRecord tenant) {
    return !tenant.getLostShards().isEmpty();
  }

  public static boolean contains(TenantRecord tenant, int shard) {
    ByteString bits = tenant.getLostShards();
    return shard >= 0
        && shard / Byte.SIZE < bits.size()
        && (bits.byteAt(shard / Byte.SIZE) & (1 << (shard % Byte.SIZE))) != 0;
  }

  /** Whether a read of the tenant needs one of them. */
  public static boolean areNeeded(TenantRecord tenant, ReadOperation read) {
    return isDamaged(tenant)
        && !(read.plain() instanceof ReadOperation.OfLeases)
        && Arrays.stream(ReadRoutes.shards(read)).anyMatch(shard -> contains(tenant, shard));
  }

  /** Whether a write of the tenant needs one of them. */
  public static boolean areNeeded(TenantRecord tenant, Operation write) {
    if (!isDamaged(tenant)) {
      return false;
    }
    return write.plain() instanceof Operation.TransactShards several
        ? several.shards().stream().anyMatch(shard -> contains(tenant, shard))
        : contains(tenant, write.shard()) && !isOfWholeGroup(write) && !hasNoEffect(write);
  }

  /** With such writes, a request to all groups reads and creates its deduplication records. */
  private static boolean hasNoEffect(Operation write) {
    if (write.plain() instanceof Operation.DeleteRange range) {
      return range.end().length > 0 && Arrays.equals(range.start(), range.end());
    }
    return write.plain() instanceof Operation.KeepLease renewal
        && renewal.leaseId() == LeaseIds.none(renewal.shard());
  }

  /** A lease of all shards only names one to address the group, and holds keys of intact ones. */
  private static boolean isOfWholeGroup(Operation write) {
    return write.plain() instanceof Operation.OfLease lease && !LeaseIds.isOfShard(lease.leaseId());
  }

  /** The tenant with a range of shards marked as lost, or no longer. */
  public static TenantRecord with(
      TenantRecord tenant, int firstShard, int lastShard, boolean areLost) {
    BitSet shards = of(tenant);
    shards.set(firstShard, lastShard + 1, areLost);
    return tenant.toBuilder().setLostShards(ByteString.copyFrom(shards.toByteArray())).build();
  }

  /** The tenant's lost shards, such as {@code 0-3,7}. */
  public static String text(TenantRecord tenant) {
    return text(of(tenant));
  }

  public static String text(BitSet shards) {
    StringJoiner ranges = new StringJoiner(",");
    int first = shards.nextSetBit(0);
    while (first >= 0) {
      int end = shards.nextClearBit(first);
      ranges.add(end == first + 1 ? Integer.toString(first) : first + "-" + (end - 1));
      first = shards.nextSetBit(end);
    }
    return ranges.toString();
  }

  /** Reads what {@link #text(BitSet)} has written. */
  public static BitSet parse(String text) {
    BitSet shards = new BitSet();
    if (!text.isEmpty()) {
      for (String range : text.split(",", -1)) {
        String[] ends = range.split("-", 2);
        shards.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
      }
    }
    return shards;
  }

  /** Whether the tenant has both lost and intact shards. */
  public static boolean areSome(TenantRecord tenant) {
    return isDamaged(tenant) && of(tenant).cardinality() < tenant.getShards();
  }

  /** Says how the shards of a damaged tenant can serve again. */
  public static String remedy(String tenant) {
    return "Restore a backup that is older than the recovery: in place if all shards are lost, and otherwise into a new tenant. Then let any lost shards serve, and copy their keys back: quorate tenant accept-loss "
        + tenant;
  }

  private static BitSet of(TenantRecord tenant) {
    return BitSet.valueOf(tenant.getLostShards().asReadOnlyByteBuffer());
  }
}
