package io.quorate.storage.data.apply;

import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.apply.state.StoreHandle;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.apply.state.UsageShare;
import io.quorate.storage.data.mvcc.Position;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state visible to readers. Acquiring the handle keeps its store open.
 *
 * @param moving the usage of tenants with an unfinished move. The store's counts run ahead of the
 *     publication, so they would include rows that are being staged.
 */
record PublishedState(
    StoreHandle handle,
    Position position,
    Ownership ownership,
    OpenTransactions transactions,
    Map<Integer, Usage> moving,
    long nextExpiryMs,
    @Nullable Checkpoint lastCheckpoint,
    @Nullable TimeMark lastTimeMark) {
  /** Captures an applier's state; on the apply thread. */
  static PublishedState of(StoreHandle handle, Applier applier) {
    return new PublishedState(
        handle,
        applier.position(),
        applier.ownership(),
        applier.transactions(),
        applier.ownership().usageOfMoving(handle.usage()),
        applier.nextExpiryMs(),
        applier.lastCheckpoint(),
        applier.lastTimeMark());
  }

  UsageShare share(int tenantId) {
    Usage usage = moving.get(tenantId);
    return new UsageShare(
        usage == null ? handle.usage().of(tenantId) : usage, ownership.handoverEpoch(tenantId));
  }

  SortedMap<Integer, Usage> usageByTenant() {
    SortedMap<Integer, Usage> stored = handle.usage().byTenant();
    if (moving.isEmpty()) {
      return stored;
    }
    SortedMap<Integer, Usage> counted = new TreeMap<>(stored);
    counted.putAll(moving);
    counted.values().removeIf(Usage.NONE::equals);
    return counted;
  }
}
