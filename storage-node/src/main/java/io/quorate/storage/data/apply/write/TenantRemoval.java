package io.quorate.storage.data.apply.write;

import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.key.Shards;
import io.quorate.storage.data.apply.state.AuthorNames;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore;
import java.util.List;

/**
 * Purges a tenant's data from a group, in steps of a bounded size. A small tombstone stays: tenant
 * ids are never reused, and a process with a stale catalog can't bring the tenant back. On the
 * apply thread.
 */
public record TenantRemoval(
    MvccStore store, KeyWriter writer, LeaseTable leases, DeduplicationTable requests) {

  /**
   * Runs the next removal step, at its own revision.
   *
   * @param limit the maximum number of deletions; the first step also deletes the ownership records
   */
  public Ownership step(int tenantId, int limit, Ownership ownership, long revision) {
    if (ownership.removal(tenantId) == Ownership.Removal.NONE) {
      var _ = deleteAll(StoreKeys.removalKey(tenantId), Shards.MAX_SHARDS, revision);
    }
    // Keys first: deleting them also deletes their index rows, which leaves the leases empty.
    int left = deleteKeys(StoreKeys.of(tenantId), limit, revision);
    left -= deleteAll(AuthorNames.rowsOf(tenantId), left, revision);
    left -= leases.endAll(tenantId, left, revision);
    left -= requests.removeTenant(tenantId, left, revision);
    int imported = DeduplicationTable.importedOf(tenantId);
    left -= requests.removeTenant(imported, left, revision);
    boolean isDone = left > 0 && !requests.has(tenantId) && !requests.has(imported);
    writer.put(StoreKeys.removalKey(tenantId), OwnershipRecords.removalValue(isDone), revision);
    return ownership.without(tenantId, isDone);
  }

  /** Returns what is left of the limit, which is nothing if the step must pause. */
  private int deleteKeys(byte[] prefix, int limit, long revision) {
    List<byte[]> keys = store.latestKeys(prefix, KeyPrefix.end(prefix), limit);
    for (byte[] storeKey : keys) {
      if (writer.deleted().mustPause()) {
        return 0;
      }
      writer.delete(storeKey, revision);
    }
    return limit - keys.size();
  }

  private int deleteAll(byte[] prefix, int limit, long revision) {
    List<byte[]> keys = store.latestKeys(prefix, KeyPrefix.end(prefix), limit);
    keys.forEach(storeKey -> writer.delete(storeKey, revision));
    return keys.size();
  }
}
