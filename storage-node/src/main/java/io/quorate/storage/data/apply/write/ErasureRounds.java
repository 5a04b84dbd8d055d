package io.quorate.storage.data.apply.write;

import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Limits;
import io.quorate.storage.data.apply.state.ErasureState;
import io.quorate.storage.data.apply.state.HistoryHold;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.TenantRevision;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Version;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Applies one {@link Command.Erase}, which removes purged values from the group's state and
 * history. A step that does not fit changes nothing, so steps may be late or repeated.
 *
 * <p>Other tenants keep their history. The history that all tenants share has names of keys and
 * authors, so a purge gets a second round if the history window has not passed it at the first. On
 * the apply thread.
 */
public final class ErasureRounds {
  /** The group's own records that have tenants' keys or values, and whose history is not served. */
  private static final List<Integer> COPIES =
      List.of(
          StoreKeys.REQUESTS,
          StoreKeys.EXPIRATIONS,
          StoreKeys.LEASE_KEYS,
          CompactRevisions.KIND,
          StoreKeys.INTENTS,
          StoreKeys.COMMIT_RECORDS);

  private final PurgeTable purges;
  private final DeduplicationTable requests;
  private final Position before;
  private long revision;
  private long compactRevision;

  public ErasureRounds(PurgeTable purges, DeduplicationTable requests, Position before) {
    this.purges = purges;
    this.requests = requests;
    this.before = before;
    this.revision = before.revision();
    this.compactRevision = before.compactRevision();
  }

  public long revision() {
    return revision;
  }

  public long compactRevision() {
    return compactRevision;
  }

  public void apply(Command.Erase.Step step, Ownership ownership, List<HistoryHold> holds) {
    Optional<ErasureState> state = purges.state();
    switch (step) {
      case ENABLE -> {
        if (state.isEmpty()) {
          enable(ownership);
        }
      }
      case BEGIN ->
          state
              .filter(now -> !now.isInRound() && now.dueAt() <= compactRevision)
              .ifPresent(this::begin);
      case FINISH ->
          state
              .filter(ErasureState::isInRound)
              .filter(now -> HistoryHold.limit(holds, now.begunRevision()) == now.begunRevision())
              .ifPresent(this::finish);
    }
  }

  private void enable(Ownership ownership) {
    revision++;
    ErasureState state = ErasureState.INITIAL;
    for (Map.Entry<Integer, Long> earlier : earlierPurges(ownership).entrySet()) {
      long compactTo = earlier.getValue();
      PurgeRow row =
          new PurgeRow(earlier.getKey(), revision, before.stampMs(), compactTo, compactTo > 0);
      purges.put(row, revision);
      state = state.dueBy(row.dueAt());
    }
    purges.put(state, revision);
  }

  /** The tenants that were moved, compacted or removed, with the history that each has given up. */
  private SortedMap<Integer, Long> earlierPurges(Ownership ownership) {
    SortedMap<Integer, Long> found = new TreeMap<>();
    MvccStore store = purges.store();
    StoreKeys.forEachOwn(
        store,
        StoreKeys.MOVES,
        row -> found.put(StoreKeys.tenantOf(StoreKeys.keyOf(row.key())), 0L));
    StoreKeys.forEachOwn(
        store,
        StoreKeys.TENANT_REVISIONS,
        row -> {
          int tenantId = StoreKeys.tenantOf(StoreKeys.keyOf(row.key()));
          TenantRevision tenant = TenantRevision.read(row.version().value());
          if (tenant.compactRevision() > 0) {
            boolean isAll =
                tenant.compactRevision() == tenant.lastChange()
                    || ownership.shards(tenantId).findAny().isEmpty();
            found.put(tenantId, isAll ? before.revision() : tenant.compactRevision());
          }
        });
    StoreKeys.forEachOwn(
        store,
        StoreKeys.OWNERSHIP,
        row ->
            StoreKeys.removedTenantOf(row.key())
                .ifPresent(tenantId -> {
                  // Removed tenants can be very many. One stands for all whose history is gone.
                  long removedAt = row.version().modRevision();
                  if (removedAt > compactRevision
                      || found.values().stream().allMatch(upTo -> upTo == 0)) {
                    found.put(tenantId, removedAt);
                  }
                }));
    // The catalog keeps no lasting trace of a purged tenant.
    byte[] catalog = StoreKeys.ownKey(CatalogKeys.bytes(CatalogKeys.VIEW_START));
    if (!store.latestKeys(catalog, KeyPrefix.end(catalog), 1).isEmpty()) {
      found.put(StoreKeys.OWN_TENANT, revision);
    }
    return found;
  }

  private void begin(ErasureState state) {
    revision++;
    // A transaction that was open during a purge stores its response a little later.
    long expiredMs = before.stampMs() - Limits.DEDUPLICATION_RETENTION_MS;
    List<PurgeRow> due =
        purges.rows().stream().filter(row -> row.dueAt() <= compactRevision).toList();
    ReadErasure responses = requests.eraseReads(revision);
    for (PurgeRow row : due) {
      if (!responses.forget(row.tenantId(), Math.max(row.stampMs(), expiredMs))) {
        // The leader repeats this step until the round has begun.
        return;
      }
    }
    due.forEach(row -> purges.marks().dropCompacted(row.tenantId(), compactRevision, revision));
    purges.put(state.begun(revision, compactRevision), revision);
  }

  private void finish(ErasureState round) {
    revision++;
    long begun = round.begunRevision();
    ErasureState next = new ErasureState(ErasureState.NEVER, 0, 0, before.appliedIndex(), revision);
    for (PurgeRow row : purges.rows()) {
      boolean isCatalog = row.tenantId() == StoreKeys.OWN_TENANT;
      long compactTo = Math.min(row.compactTo(), begun);
      if (isCatalog) {
        compactRevision = Math.max(compactRevision, compactTo);
      } else {
        compact(Keyspaces.ofTenant(row.tenantId()), compactTo);
      }
      if (row.revision() <= (isCatalog ? begun : round.begunCompactRevision())) {
        purges.writer().delete(PurgeRow.storeKey(row.tenantId()), revision);
      } else if (row.isUrgent() && row.revision() <= begun) {
        purges.put(row.awaitingWindow(), revision);
        next = next.dueBy(row.revision());
      } else {
        next = next.dueBy(row.dueAt());
      }
    }
    COPIES.forEach(kind -> compact(Keyspaces.ofOwn(kind), begun));
    purges.put(next, revision);
  }

  private void compact(long keyspace, long upTo) {
    byte[] storeKey = CompactRevisions.recordKey(keyspace);
    Version stored = purges.writer().present(storeKey);
    if (upTo > compactRevision && (stored == null || upTo > CompactRevisions.revisionOf(stored))) {
      purges.writer().put(storeKey, CompactRevisions.recordValue(upTo), revision);
    }
  }
}
