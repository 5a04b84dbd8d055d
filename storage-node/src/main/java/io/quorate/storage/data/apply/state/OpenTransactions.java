package io.quorate.storage.data.apply.state;

import io.quorate.internal.v1.TxnParticipant;
import io.quorate.internal.v1.TxnRecord;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The transactions over several groups that are unfinished in this group: the intents that it holds
 * as a participant, and the commit records that it holds as a tenant's home group. Immutable; a
 * change yields a new instance.
 *
 * @param intents by tenant; no list is empty
 * @param records by tenant, in the order of their commit numbers; no list is empty
 */
public record OpenTransactions(
    Map<Integer, List<Intent>> intents, Map<Integer, List<TxnRecord>> records) {
  public static final OpenTransactions NONE = new OpenTransactions(Map.of(), Map.of());

  /**
   * A prepared part without its steps, which stay in the store.
   *
   * @param epoch of the routes that named the home group
   * @param leases that must not end before it is resolved
   * @param stampMs the group's time at which it was prepared
   * @param bytes the size of its stored form
   */
  public record Intent(
      long id,
      long revision,
      String home,
      long epoch,
      KeyLocks locks,
      List<Long> leases,
      long stampMs,
      int bytes) {}

  public List<Intent> intentsOf(int tenantId) {
    return intents.isEmpty() ? List.of() : intents.getOrDefault(tenantId, List.of());
  }

  public List<TxnRecord> recordsOf(int tenantId) {
    return records.isEmpty() ? List.of() : records.getOrDefault(tenantId, List.of());
  }

  public @Nullable Intent intent(int tenantId, long id) {
    for (Intent intent : intentsOf(tenantId)) {
      if (intent.id() == id) {
        return intent;
      }
    }
    return null;
  }

  public boolean hasIntents(int tenantId) {
    return !intentsOf(tenantId).isEmpty();
  }

  /** Whether a tenant has an intent or a record here. */
  public boolean has(int tenantId) {
    return hasIntents(tenantId) || !recordsOf(tenantId).isEmpty();
  }

  /**
   * By tenant, the oldest committed transaction that may be applied in only some groups of a cut.
   * One that has a group outside the cut does not count, because its tenant can't use the cut
   * anyway.
   *
   * @param tenantId 0 for all tenants
   */
  public Map<Integer, TxnRecord> oldestRecordsWithin(int tenantId, List<String> groups) {
    Map<Integer, TxnRecord> oldest = new TreeMap<>();
    for (int candidate : tenantId == 0 ? records.keySet() : Set.of(tenantId)) {
      recordsOf(candidate).stream()
          .filter(
              record ->
                  record.getParticipantsList().stream()
                      .map(TxnParticipant::getGroupId)
                      .allMatch(groups::contains))
          .findFirst()
          .ifPresent(record -> oldest.put(candidate, record));
    }
    return oldest;
  }

  /** Whether an intent conflicts with some locks. */
  public boolean blocks(int tenantId, KeyLocks locks) {
    for (Intent intent : intentsOf(tenantId)) {
      if (intent.locks().conflictsWith(locks)) {
        return true;
      }
    }
    return false;
  }

  /** Whether an intent reads or writes a key. */
  public boolean isLocked(byte[] storeKey) {
    for (Intent intent : intentsOf(StoreKeys.tenantOf(storeKey))) {
      if (intent.locks().all().contains(StoreKeys.keyOf(storeKey))) {
        return true;
      }
    }
    return false;
  }

  /** The size of the stored intents and records, which bounds their size on the heap. */
  public long bytes() {
    if (intents.isEmpty() && records.isEmpty()) {
      return 0;
    }
    return intents.values().stream().flatMap(List::stream).mapToLong(Intent::bytes).sum()
        + records.values().stream()
            .flatMap(List::stream)
            .mapToLong(TxnRecord::getSerializedSize)
            .sum();
  }

  /** The age of the oldest intent at a time of the group; 0 without intents. */
  public long oldestIntentMs(long nowMs) {
    return intents.values().stream()
        .flatMap(List::stream)
        .mapToLong(intent -> nowMs - intent.stampMs())
        .reduce(0, Math::max);
  }

  public OpenTransactions withIntents(int tenantId, List<Intent> ofTenant) {
    return new OpenTransactions(with(intents, tenantId, ofTenant), records);
  }

  public OpenTransactions withRecords(int tenantId, List<TxnRecord> ofTenant) {
    return new OpenTransactions(intents, with(records, tenantId, ofTenant));
  }

  private static <T> Map<Integer, List<T>> with(
      Map<Integer, List<T>> all, int tenantId, List<T> ofTenant) {
    Map<Integer, List<T>> changed = new TreeMap<>(all);
    if (ofTenant.isEmpty()) {
      changed.remove(tenantId);
    } else {
      changed.put(tenantId, List.copyOf(ofTenant));
    }
    return Collections.unmodifiableMap(changed);
  }
}
