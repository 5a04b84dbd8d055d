package io.quorate.storage.background.backup.restore;

import io.quorate.model.kv.RevertEffect;
import io.quorate.proto.op.Condition;
import io.quorate.storage.background.backup.rows.WriteBatch.Destination;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.Version;
import java.util.Comparator;

/**
 * The leased keys that a restore into a new tenant writes last, when it knows the restored state.
 * These are the keys whose lease the backup lacks, and those that may be in the queue of one of
 * etcd's locks or elections. A queue is ordered by creation, but a backup by key. Blocks; not
 * thread-safe.
 */
final class DeferredKeys {
  /** More keys than fit into this much memory are ordered in several runs. */
  private static final int MAX_BYTES = 32 << 20;

  private final BackupReader reader;
  private final RestoreTargets targets;
  private final RestoredLeases leases;
  private final SortedChanges keys = new SortedChanges();

  DeferredKeys(BackupReader reader, RestoreTargets targets, RestoredLeases leases) {
    this.reader = reader;
    this.targets = targets;
    this.leases = leases;
  }

  void add(byte[] storeKey, Version version) {
    keys.add(
        storeKey,
        leases.ttlMs(storeKey, version.leaseId()) == 0 ? version.withoutValue() : version);
    if (keys.bytes() >= MAX_BYTES) {
      write();
    }
  }

  /** Drops a key that has changed again. */
  void remove(byte[] storeKey) {
    keys.remove(storeKey);
  }

  /**
   * Writes the keys in the order of their creation, and counts those without a lease as skipped.
   */
  void write() {
    reader.batch.inOrder(() ->
        keys.byKey().entrySet().stream()
            .sorted(Comparator.comparingLong(key -> key.getValue().createRevision()))
            .forEachOrdered(key -> write(key.getKey(), key.getValue())));
    keys.clear();
  }

  private void write(byte[] storeKey, Version version) {
    byte[] key = StoreKeys.keyOf(storeKey);
    Destination place = targets.place(storeKey, key).orElseThrow();
    long ttlMs = leases.ttlMs(storeKey, version.leaseId());
    if (ttlMs == 0) {
      reader.tally.add(key, RevertEffect.SKIP);
    } else if (leases.has(storeKey, place, version.leaseId())) {
      leases.grant(storeKey, place, version.leaseId());
      reader.write(place, key, version, Condition.ALWAYS);
    } else {
      // The lease belongs to a shard, and the new tenant has another number of shards.
      reader.batch.put(
          place,
          key,
          new Version(1, 1, 1, 0, 0, 0, version.stamp(), version.value()),
          ttlMs,
          Condition.ALWAYS);
    }
  }
}
