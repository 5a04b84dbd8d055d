package io.quorate.storage.data.apply.write;

import io.quorate.internal.v1.MovePhase;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.storage.data.apply.state.ErasureState;
import io.quorate.storage.data.apply.state.MoveState;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.PurgeMark;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Records the purges that wait for one of the {@link ErasureRounds}. It writes nothing until those
 * are enabled, since replicas of earlier releases would diverge. Rows are written at the revision
 * of the given position. On the apply thread.
 */
public record PurgeTable(MvccStore store, KeyWriter writer) {
  private static final byte[] REMOVED_TENANTS = CatalogKeys.bytes(CatalogKeys.REMOVED_TENANTS);

  /**
   * Whether an operation is a purge to record. A compaction to a given revision, as Kubernetes
   * sends it regularly, is not. A former owner can't tell the two apart, but accepts them only
   * until all that it has is compacted.
   */
  public boolean records(Operation.Revise operation, Outcome outcome) {
    return operation.action() == Operation.Revise.Action.COMPACT
        && outcome instanceof Outcome.Revised
        && (operation.revision() == 0 || operation.epoch() == ReadOperation.FORMER_OWNER)
        && state().isPresent();
  }

  /** Whether a tenant may have data in this group's files. All groups remove a purged tenant. */
  public boolean mayHave(int tenantId) {
    byte[] ownership = StoreKeys.removalKey(tenantId);
    return !store.latestKeys(ownership, KeyPrefix.end(ownership), 1).isEmpty()
        || !writer.moves().of(tenantId).isDone()
        || find(tenantId).isPresent();
  }

  /** Records that a tenant has given up its history up to a revision. */
  public void purged(int tenantId, long compactTo, Position now) {
    add(new PurgeRow(tenantId, now.revision(), now.stampMs(), compactTo, true));
  }

  /** Records that a tenant has given up the earlier values of some keys. */
  public void purgedKeys(int tenantId, byte[] names, Position now) {
    marks().add(new PurgeMark(Keyspaces.ofTenant(tenantId), names, now.revision()));
    purged(tenantId, find(tenantId).map(PurgeRow::compactTo).orElse(0L), now);
  }

  PurgeMarkTable marks() {
    return new PurgeMarkTable(store, writer);
  }

  /** Records the steps in which the catalog drops a tenant's records. */
  public void catalogChanged(Command.CatalogUpdate update, Position now) {
    if (update.mutations().stream()
        .anyMatch(
            change -> Arrays.mismatch(REMOVED_TENANTS, change.key()) == REMOVED_TENANTS.length)) {
      purged(StoreKeys.OWN_TENANT, now.revision(), now);
    }
  }

  /**
   * Records a step of a move. A purge at a former owner extends to the rows that it drops
   * afterwards. Any move also leaves copies that no purge may reach: the source's rows, those of an
   * aborted target, and imported responses. They are erased when the history window has passed.
   */
  public void moved(MoveState before, Position now) {
    if (before.isDone()) {
      return;
    }
    int tenantId = before.tenantId();
    Optional<PurgeRow> row = find(tenantId);
    long compactTo = row.map(PurgeRow::compactTo).orElse(0L);
    MoveState after = writer.moves().of(tenantId);
    boolean drops =
        before.phase() == MovePhase.MOVE_PHASE_DROPPING
            || after.phase() == MovePhase.MOVE_PHASE_DROPPING;
    boolean hasDroppedPurgedKeys =
        drops && after.isDone() && marks().repeat(tenantId, before.revision(), now.revision());
    if (drops && compactTo >= before.revision()) {
      purged(tenantId, now.revision(), now);
    } else if (after.isDone()) {
      add(
          new PurgeRow(
              tenantId,
              now.revision(),
              now.stampMs(),
              compactTo,
              hasDroppedPurgedKeys || row.filter(PurgeRow::isUrgent).isPresent()));
    }
  }

  private void add(PurgeRow row) {
    state()
        .ifPresent(state -> {
          put(row, row.revision());
          put(state.dueBy(row.dueAt()), row.revision());
        });
  }

  Optional<ErasureState> state() {
    return ErasureState.of(writer.present(ErasureState.storeKey()));
  }

  private Optional<PurgeRow> find(int tenantId) {
    return Optional.ofNullable(writer.present(PurgeRow.storeKey(tenantId)))
        .map(stored -> PurgeRow.read(tenantId, stored));
  }

  /** All rows, of which a tenant has at most one. */
  List<PurgeRow> rows() {
    List<PurgeRow> rows = new ArrayList<>();
    StoreKeys.forEachOwn(
        store,
        StoreKeys.PURGES,
        row ->
            rows.add(PurgeRow.read(StoreKeys.tenantOf(StoreKeys.keyOf(row.key())), row.version())));
    return rows;
  }

  void put(PurgeRow row, long revision) {
    writer.put(PurgeRow.storeKey(row.tenantId()), row.value(), revision);
  }

  void put(ErasureState state, long revision) {
    writer.put(ErasureState.storeKey(), state.value(), revision);
  }
}
