package io.quorate.cli.etcd.migrate;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.cli.output.Units;
import io.quorate.etcd.v3.KeyValue;
import io.quorate.proto.op.LeaseIds;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * The source's keys that have a lease, without their values, and the leases that the tenant has so
 * far. Not thread-safe.
 */
final class LeaseIndex {
  /** What a key takes besides its own bytes, together with the lists of the switch. */
  private static final int ENTRY_BYTES = 200;

  /** A key with the id of its lease in the source. */
  record Leased(ByteString key, long lease, long createRevision, int valueBytes) {}

  private final Map<ByteString, Leased> keys = new HashMap<>();

  /** The leases that the tenant has, with the time at which each was then due in the source. */
  private final Map<Long, Long> dueNanos = new HashMap<>();

  private long bytes;

  /** The id of a lease in the tenant. Quorate's ids have one bit less than etcd's. */
  static long idInTenant(long lease) {
    return LeaseIds.anywhere(lease);
  }

  /** The memory that a key with a lease takes. */
  static long size(ByteString key) {
    return (long) key.size() + ENTRY_BYTES;
  }

  static void requireFit(long totalBytes) {
    if (totalBytes > Runtime.getRuntime().maxMemory() / 2) {
      throw CliException.error(
          "the keys with a lease need %s or more, which must fit into half of the heap; raise -Xmx in QUORATE_CLI_OPTS"
              .formatted(Units.bytes(totalBytes)));
    }
  }

  /** Notes a key's current state, and returns its lease in the tenant; 0 if it has none yet. */
  long put(KeyValue row) {
    remove(row.getKey());
    if (row.getLease() == 0) {
      return 0;
    }
    bytes += size(row.getKey());
    requireFit(bytes);
    keys.put(
        row.getKey(),
        new Leased(row.getKey(), row.getLease(), row.getCreateRevision(), row.getValue().size()));
    return dueNanos.containsKey(row.getLease()) ? idInTenant(row.getLease()) : 0;
  }

  void remove(ByteString key) {
    if (keys.remove(key) != null) {
      bytes -= size(key);
    }
  }

  Collection<Leased> all() {
    return keys.values();
  }

  /** The granted leases by their ids in the source. The caller changes this map. */
  Map<Long, Long> granted() {
    return dueNanos;
  }
}
